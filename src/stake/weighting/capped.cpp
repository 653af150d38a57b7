// SPDX-License-Identifier: Apache-2.0
#include "stakemine/config/description.hpp"
#include "stakemine/stake/weighting.hpp"

#include "core/decimal_share.hpp"
#include "stake/wide.hpp"

#include <algorithm>

namespace stakemine::stake {

const config::ObjectDescription& CappedWeighting::Options::description() {
  static const auto described =
      config::Description<Options>("capped_weighting", "The stake, limited to a share of the total stake.")
          .field("maximum_share", &Options::maximum_share, "Stake above this share of the total stake does not count.",
                 {.dimension = config::Dimension::share, .range = {.minimum = 0, .maximum = 1, .open_minimum = true}});
  return described;
}

void CappedWeighting::do_weigh(std::span<const std::uint64_t> stakes, std::span<std::uint64_t> weights) const {
  const Uint128 total = sum_of(stakes);  // The stakes of a network add up to less than 2^64.
  const Uint128 part = total >> 64 == 0 ? DecimalShare{options_.maximum_share}.of(static_cast<std::uint64_t>(total))
                                        : floor_of_share(options_.maximum_share, total);
  const Uint128 cap = std::max<Uint128>(1, part);
  std::transform(stakes.begin(), stakes.end(), weights.begin(),
                 [&](std::uint64_t stake) { return cap < stake ? static_cast<std::uint64_t>(cap) : stake; });
}

}  // namespace stakemine::stake

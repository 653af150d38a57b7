// SPDX-License-Identifier: Apache-2.0
#include "stake/capped_stakes.hpp"

#include "stake/weighting/capped_share.hpp"

#include <algorithm>
#include <utility>

namespace stakemine::stake {

CappedStakes::CappedStakes(const Weighting* weighting, std::span<const std::uint64_t> stakes) : stakes_(stakes) {
  const CappedShareWeighting* const cap = as_capped_share(weighting);
  if (cap != nullptr) cut({stakes.begin(), stakes.end()}, cap->maximum_share());
}

CappedStakes::CappedStakes(const Weighting* weighting, std::span<const std::uint64_t> stakes,
                           std::span<const MinerIndex> among)
    : stakes_(stakes) {
  const CappedShareWeighting* const cap = as_capped_share(weighting);
  if (cap == nullptr) return;
  std::vector<double> sharing_stakes;
  sharing_stakes.reserve(among.size());
  for (const MinerIndex miner : among) sharing_stakes.push_back(static_cast<double>(stakes[miner]));
  cut(std::move(sharing_stakes), cap->maximum_share());
}

void CappedStakes::cut(std::vector<double> sharing_stakes, double maximum_share) {
  if (sharing_stakes.empty()) return;
  const double largest = std::ranges::max(sharing_stakes);
  cap_shares(sharing_stakes, maximum_share);
  const double limit = std::ranges::max(sharing_stakes);
  if (limit == largest) return;
  const auto limit_units = static_cast<std::uint64_t>(limit);
  cut_.reserve(stakes_.size());
  for (const std::uint64_t stake : stakes_) cut_.push_back(std::min(stake, limit_units));
}

}  // namespace stakemine::stake

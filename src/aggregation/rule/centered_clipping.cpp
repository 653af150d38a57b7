// SPDX-License-Identifier: Apache-2.0
#include "stakemine/config/description.hpp"

#include "aggregation/difference_sum.hpp"
#include "aggregation/rule/location_rules.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include <fmt/core.h>

namespace stakemine::aggregation {

const config::ObjectDescription& CenteredClipping::Options::description() {
  static const auto described =
      config::Description<Options>("centered_clipping", "Moves a centre by the updates' clipped differences from it.")
          .field("radius", &Options::radius,
                 "Largest distance from the centre that counts; longer differences are shortened to it.",
                 {.range = config::above(0)})
          .field("iterations", &Options::iterations, "Number of times that the centre moves.",
                 {.range = config::between(1, 1e6)})
          .field("center", &Options::center,
                 "Starting point, with as many numbers as an update. If absent or null: the last round's result (0 in "
                 "the first round).",
                 {.null_is_absent = true});
  return described;
}

void CenteredClipping::do_aggregate(const Checked& updates, Memory& memory, Aggregate& out) const {
  const std::vector<double>& begin = options_.center ? *options_.center : memory.numbers;
  if (!begin.empty() || options_.center) {
    if (begin.size() != out.result.size()) {
      out.refusal = fmt::format("center: has {} numbers, but the rows have {}", begin.size(), out.result.size());
      return;
    }
    std::ranges::copy(begin, out.result.begin());
  }
  DifferenceSum differences(updates);
  // Share of each row's difference that is left after clipping, in the last iteration.
  std::vector<double> clip_factors(updates.weights.size());
  for (std::uint32_t iteration = 0; iteration < options_.iterations; ++iteration) {
    const auto sum = differences.sum(out.result, [&](std::size_t place, double distance) {
      const std::size_t row = updates.live[place];
      const double weight = updates.weights[row];
      clip_factors[row] = distance > options_.radius ? options_.radius / distance : 1.0;
      return distance > options_.radius ? weight * (options_.radius / distance) : weight;
    });
    for (std::size_t column = 0; column < sum.size(); ++column)
      out.result[column] += sum[column] / updates.total_weight;
  }
  if (!options_.center) memory.numbers = out.result;
  if (updates.diagnostics == Diagnostics::used_shares) out.used_shares = std::move(clip_factors);
}

}  // namespace stakemine::aggregation

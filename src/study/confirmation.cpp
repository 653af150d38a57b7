// SPDX-License-Identifier: Apache-2.0
#include "study/confirmation.hpp"

#include "stakemine/statistics/statistics.hpp"

#include <algorithm>
#include <cmath>

namespace stakemine::study {

Evidence evidence_of(std::span<const double> margins) {
  const auto is_finite = [](double margin) { return std::isfinite(margin); };
  if (margins.empty() || !std::ranges::all_of(margins, is_finite) || statistics::mean(margins) < 0)
    return Evidence::refuted;
  const auto interval = statistics::student_interval(margins);
  return interval && interval->low < 0 ? Evidence::undecided : Evidence::held;
}

Evidence confirm(SeedRange seeds, std::uint64_t most_seeds, const std::function<Evidence(SeedRange)>& test,
                 const std::function<bool()>& retreat) {
  for (const std::uint64_t fewest = seeds.count;;) {
    const Evidence evidence = test(seeds);
    if (evidence == Evidence::undecided && seeds.count < most_seeds) {
      seeds.count = std::min(2 * seeds.count, most_seeds);
      continue;
    }
    if (evidence == Evidence::held || evidence == Evidence::missing || !retreat || !retreat()) return evidence;
    seeds = {seeds.end(), fewest};
  }
}

}  // namespace stakemine::study

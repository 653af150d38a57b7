// SPDX-License-Identifier: Apache-2.0
#include "study/confirmation.hpp"

#include "stakemine/experiment/config.hpp"
#include "stakemine/network/outage.hpp"
#include "stakemine/network/slowdowns.hpp"
#include "stakemine/statistics/statistics.hpp"

#include <algorithm>
#include <cmath>
#include <vector>

namespace stakemine::study {

Evidence evidence_of(std::span<const double> margins) {
  const auto is_finite = [](double margin) { return std::isfinite(margin); };
  if (margins.empty() || !std::ranges::all_of(margins, is_finite) || statistics::mean(margins) < 0)
    return Evidence::refuted;
  const auto interval = statistics::student_interval(margins);
  return interval && interval->low < 0 ? Evidence::undecided : Evidence::held;
}

Evidence evidence_despite_rare_losses(std::span<const double> margins, std::optional<double> worst_miss) {
  if (const Evidence evidence = evidence_of(margins); evidence != Evidence::held) return evidence;
  const auto [least, most] = std::ranges::minmax(margins);
  if (!worst_miss || most == 0)
    return least < most || margins.size() >= kSeedsWithoutLoss ? Evidence::held : Evidence::undecided;
  std::vector<double> with_miss{margins.begin(), margins.end()};
  with_miss.push_back(*worst_miss);
  return std::max(Evidence::undecided, evidence_of(with_miss));
}

bool has_rare_faults(const experiment::ExperimentConfig& config) {
  const network::FaultsConfig& faults = config.faults;
  const auto is_drawn = [](const auto& outages) {
    return !outages.process.template is<network::WindowOutage>() &&
           !outages.process.template is<network::TraceOutages>();
  };
  const auto straggles = [](const auto& group) { return group.slowdown.template is<network::ShareOfRounds>(); };
  return faults.concern_messages() || std::ranges::any_of(faults.churn, is_drawn) ||
         std::ranges::any_of(faults.partitions, is_drawn) || std::ranges::any_of(faults.hub_outage, is_drawn) ||
         std::ranges::any_of(config.miners, straggles);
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

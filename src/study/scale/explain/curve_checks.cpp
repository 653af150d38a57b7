// SPDX-License-Identifier: Apache-2.0
#include "study/scale/explain/curve_checks.hpp"

#include "study/judge/score.hpp"

#include <algorithm>

namespace stakemine::study {
namespace {

// Returns the size with the most useful work per second. This figure ranks sizes under both strong and weak scaling.
std::uint64_t best_size(const ScaleStudy& study, Probes& probes) {
  const auto throughput = [&](std::uint64_t nodes) {
    const std::vector<Probe> runs = probes.run_seeds(nodes, study.repetitions(nodes));
    const double work = mean_of_runs(runs, &Probe::work);
    return work > 0 ? work / mean_of_runs(runs, &Probe::round_s) : 0;
  };
  return std::ranges::max(study.sizes(), {}, throughput);
}

}  // namespace

std::map<std::uint64_t, std::shared_ptr<const LongRun>> repeat_sizes(const ScaleStudy& study, Probes& probes) {
  std::map<std::uint64_t, std::shared_ptr<const LongRun>> found;
  if (target_of(study)) return found;  // A run with a target ends there.
  const auto repeat = [&](std::uint64_t nodes) { found[nodes] = probes.long_run(nodes, study.repetitions(nodes)); };
  for_each_together(std::array{study.sizes().back(), best_size(study, probes)}, repeat);
  const auto differs = [](const auto& entry) {
    const std::shared_ptr<const LongRun>& longer = entry.second;
    return longer != nullptr && longer->misleads();
  };
  if (std::ranges::any_of(found, differs)) for_each_together(study.sizes(), repeat);
  return found;
}

}  // namespace stakemine::study

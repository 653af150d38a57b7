// SPDX-License-Identifier: Apache-2.0
#include "study/scale/evaluate/screening.hpp"

#include "stakemine/core/assert.hpp"

#include "study/batch/together.hpp"

#include <algorithm>

namespace stakemine::study {

const AppliedDesign& Screening::applied(const ScaleDesign& design) {
  SettingMenu* const settings = menu(design.nodes);
  STAKEMINE_ASSERT(settings != nullptr, "only a size with a result has designs");
  return settings->apply(design);
}

Screened Screening::with_times(const ScaleDesign& design, std::vector<Probe> runs, const ScaleDesign& start) {
  if (runs.empty()) return {design};
  const double effective_time = scorer_.effective_time(runs);
  const double required_gain = menu(design.nodes)->required_gain(design, start);
  return {design, std::move(runs), effective_time, effective_time * required_gain};
}

Screened Screening::screen(const ScaleDesign& design, const ScaleDesign& start) {
  return with_times(design, short_runs(design), start);
}

std::vector<ScreenedNeighbour> Screening::screen_neighbours(const Screened& from, const ScaleDesign& start,
                                                            RoleRange roles, double min_gain) {
  SettingMenu* const settings = menu(from.design.nodes);
  if (settings == nullptr) return {};

  // Select the neighbours. One with rounds longer than `max_round_s` cannot gain enough, even if it loses nothing.
  const double max_round_s = scorer_.time_without_loss(from.runs) / min_gain;
  const double miners = mean_of_runs(from.runs, &Probe::participants);
  std::vector<Neighbour> neighbours;
  for (Neighbour& neighbour : settings->neighbours(from.design)) {
    const DesignRole role = settings->apply(neighbour.design).role;
    const bool has_wanted_role = roles.first <= role && role <= roles.last;
    // A ring passes its data on once for each other miner. For other neighbours, this bound is 0.
    const double min_round_s = neighbour.min_s_per_miner * (miners - 1);
    const bool is_slow_ring = min_round_s > max_round_s;
    if (has_wanted_role && !is_slow_ring) neighbours.push_back(std::move(neighbour));
  }
  neighbours = worth_screening(from, start, std::move(neighbours));

  // Screen them, and sort those with a result.
  std::vector<Screened> results =
      map_together(neighbours, [&](const Neighbour& neighbour) { return screen(neighbour.design, start); });
  std::vector<ScreenedNeighbour> tried;
  for (std::size_t index = 0; index < results.size(); ++index)
    if (!results[index].runs.empty()) tried.push_back({std::move(neighbours[index]), std::move(results[index])});
  std::ranges::stable_sort(tried, {}, [](const ScreenedNeighbour& entry) { return entry.result.penalised_time; });
  return tried;
}

double Screening::min_effective_time(std::uint64_t nodes) {
  if (scorer_.has_target()) return 0;  // Settings may also change the number of rounds to a target.
  const Screened written = screen({nodes});
  if (!written.is_usable()) return 0;
  return written.effective_time / scorer_.max_gain(written.runs);
}

}  // namespace stakemine::study

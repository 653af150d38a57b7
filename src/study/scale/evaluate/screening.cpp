// SPDX-License-Identifier: Apache-2.0
#include "study/scale/evaluate/screening.hpp"

#include "stakemine/core/assert.hpp"

#include "study/batch/together.hpp"
#include "study/scale/changes/setting_values.hpp"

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
  const DesignRole role = role_of(design, runs);
  return {design, std::move(runs), effective_time, effective_time * required_gain, role};
}

DesignRole Screening::role_of(const ScaleDesign& design, std::span<const Probe> runs) {
  const AppliedDesign& values = applied(design);
  if (values.change.empty() || values.role >= DesignRole::trade_off) return values.role;
  return drops_results(design.nodes, runs) ? DesignRole::trade_off : values.role;
}

bool Screening::drops_results(std::uint64_t nodes, std::span<const Probe> runs) {
  constexpr double kTolerance = 0.99;
  if (!has_single_chunks(study_.base())) return false;
  // Divide the bytes as written by all chunks, so that backups and retries do not count as results that the job needs.
  const double needed_bytes = mean_of_runs(short_runs({nodes}), &Probe::bytes_of_chunk);
  const auto delivers_less = [&](const Probe& run) {
    return run.bytes_of_shard.value_or(INFINITY) < kTolerance * needed_bytes;
  };
  return std::ranges::any_of(runs, delivers_less);
}

Screened Screening::screen(const ScaleDesign& design, const ScaleDesign& start) {
  return with_times(design, short_runs(design), start);
}

std::vector<Neighbour> Screening::neighbours_that_may_gain(const Screened& from, RoleRange roles, double min_gain) {
  SettingMenu* const settings = menu(from.design.nodes);
  if (settings == nullptr) return {};
  // Only its runs may show that a design is a trade-off.
  const RoleRange possible{has_single_chunks(study_.base()) ? DesignRole::setting : roles.first, roles.last};

  // A neighbour with rounds longer than `max_round_s` cannot gain enough, even if it loses nothing.
  const double max_round_s = scorer_.time_without_loss(from.runs) / min_gain;
  const double miners = mean_of_runs(from.runs, &Probe::participants);
  std::vector<Neighbour> neighbours;
  for (Neighbour& neighbour : settings->neighbours(from.design)) {
    // A ring passes its data on once for each other miner. For other neighbours, this bound is 0.
    const double min_round_s = neighbour.min_s_per_miner * (miners - 1);
    const bool is_slow_ring = min_round_s > max_round_s;
    if (possible.contains(settings->apply(neighbour.design).role) && !is_slow_ring)
      neighbours.push_back(std::move(neighbour));
  }
  // Begin with those that are known to have a wanted role, because the budget may not reach all.
  std::ranges::stable_partition(
      neighbours, [&](const Neighbour& neighbour) { return roles.contains(settings->apply(neighbour.design).role); });
  return neighbours;
}

std::vector<ScreenedNeighbour> Screening::screen_neighbours(const Screened& from, const ScaleDesign& start,
                                                            RoleRange roles, Account& account, double min_gain) {
  constexpr std::size_t kBatch = 8;  // It must not depend on the threads, since the result would.
  const std::vector<Neighbour> all = neighbours_that_may_gain(from, roles, min_gain);
  std::vector<ScreenedNeighbour> tried;
  for (std::size_t first = 0; first < all.size() && !account.is_spent(); first += kBatch) {
    const std::span<const Neighbour> batch = std::span{all}.subspan(first, std::min(kBatch, all.size() - first));
    std::vector<Neighbour> neighbours = worth_screening(from, start, {batch.begin(), batch.end()}, account);
    std::vector<Screened> results =
        map_together(neighbours, [&](const Neighbour& neighbour) { return screen(neighbour.design, start); });
    for (std::size_t index = 0; index < results.size(); ++index) {
      account.charge(results[index].runs);
      if (results[index].runs.empty() || !roles.contains(results[index].role)) continue;
      tried.push_back({std::move(neighbours[index]), std::move(results[index])});
    }
  }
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

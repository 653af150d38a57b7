// SPDX-License-Identifier: Apache-2.0
/// Measures the useful work of a finished run, and whether its warm-up has decided its time.
#pragma once

#include "stakemine/experiment/result.hpp"

namespace stakemine::study {

/// Asynchronous miners begin together. If they wait for a shared link for over kNotableLinkWait of the time, they drift
/// apart only slowly. A run then needs kTurnsOnSharedLink updates from each miner, a tenth of which the warm-up may
/// cost.
inline constexpr double kNotableLinkWait = 0.05, kTurnsOnSharedLink = 100;

/// Counts the assigned and the useful work of a run.
struct RunWork {
  double useful = 0, assigned = 0, rounds = 0, lost_share = 0;  ///< the first two count shards
  bool is_decided_by_start = false;
  /// [metrics] or empty: the lost share of the region that each metric is about.
  std::vector<std::optional<double>> lost_in_region{};
  double useful_flop = 0, useful_flop_rate = 0;  ///< 0 before 0.7.0
  double lost_work_share = 0;                    ///< 0 if it is unknown; a journal has it among the key figures
  double missed_ratings = 0;                     ///< the same

  /// 0 if no useful shard took any work.
  [[nodiscard]] double flop_per_shard() const { return useful > 0 ? useful_flop / useful : 0; }
};

/// Whether more rounds would change the time of a round: the first one sends much more and takes longer than any other,
/// or an asynchronous run has too few turns of each miner, or is still getting faster on a shared link.
[[nodiscard]] bool is_decided_by_start(const experiment::RunResult& result);

/// Leaves `is_decided_by_start` and `lost_in_region` unset. Before 0.6.0, all accepted shards count as useful.
[[nodiscard]] RunWork work_of(const experiment::Summary& summary);

/// Such as "regions/asia"; empty if the figure is about no region.
[[nodiscard]] std::string region_of_figure(const std::string& path);
/// Returns the lost share of the region that this figure is about; absent if the summary has no such region.
[[nodiscard]] std::optional<double> lost_in_region_of(const std::string& path, const experiment::Summary& summary);

}  // namespace stakemine::study

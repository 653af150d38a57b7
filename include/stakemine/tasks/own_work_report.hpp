// SPDX-License-Identifier: Apache-2.0
/// What the summary of a run says about a user's own work (stakemine/shard_work.hpp).
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace stakemine::tasks {

class ShardCode;

/// A figure that the work sets in `on_work_round`.
struct WorkMetric {
  std::string name;
  double last = 0;
};

struct OwnWorkReport {
  std::uint64_t shards = 0;          ///< of one round
  std::uint64_t missing_shards = 0;  ///< that the merged results lack, over all rounds
  std::uint64_t empty_shards = 0;    ///< those of them for which an empty result was accepted
  std::uint64_t incomplete_rounds = 0;
  std::uint64_t first_incomplete_round = 0;  ///< 0 if there is none
  double shard_work_flop = 0;
  bool shard_work_is_assumed = false;
  /// Wall clock only: the real time for a shard, and the work that a miner of median speed does in that time.
  std::optional<double> measured_shard_s{}, measured_shard_work_flop{};
  bool has_costs = false;  ///< whether the simulated times come from a profile
  /// The coordinator's time for `merge` and `apply` in a round: from the profile, or measured under the wall clock.
  std::optional<double> merge_s{};
  /// Wall clock only: how much longer the slowest range of a round took than it would with equal shards.
  std::optional<double> measured_imbalance_s{};
  std::vector<WorkMetric> metrics{};
};

}  // namespace stakemine::tasks

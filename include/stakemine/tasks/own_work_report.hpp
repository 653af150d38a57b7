// SPDX-License-Identifier: Apache-2.0
/// What the summary of a run says about a user's own work (stakemine/shard_work.hpp).
#pragma once

#include <cstdint>
#include <optional>

namespace stakemine::tasks {

class ShardCode;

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
};

}  // namespace stakemine::tasks

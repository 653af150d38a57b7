// SPDX-License-Identifier: Apache-2.0
/// Describes what some miners did in the slowest round: timeline.json.
#pragma once

#include "stakemine/core/archive.hpp"
#include "stakemine/core/ids.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace stakemine::experiment {

/// A miner's times in the round that the report page shows, in seconds since the round began. Absent if it did not get
/// that far.
struct TimelineRow {
  MinerIndex miner = 0;
  std::optional<double> began_s, done_s, arrived_s;
  std::optional<double> paused_s{};  ///< while it had work to compute; absent without a pause

  void serialize(Archive& archive) { archive(miner, began_s, done_s, arrived_s, paused_s); }
};

/// One miner's activities in a whole round. Each list has an entry for each bar. Times count from the round's start.
struct Lane {
  MinerIndex miner = 0;
  double stake_share = 0;   ///< at the beginning of the run
  bool is_awaited = false;  ///< whether the round waited for this miner
  bool is_partial = false;  ///< whether the round was too large to keep this miner's earlier assignments

  std::vector<std::string> activity{};  ///< such as "work"; docs/network/slow-rounds.md lists them
  std::vector<double> from_s{}, until_s{};
  std::vector<double> busy{};                ///< the share of that time, and with `per_core` of the cores, in use
  std::vector<std::uint64_t> parts{};        ///< the number of merged bars that begin in this one
  std::vector<std::uint64_t> first_shard{};  ///< of the first part
  std::vector<std::uint64_t> shards{};       ///< of all parts

  void serialize(Archive& archive) {
    archive(miner, stake_share, is_awaited, is_partial, activity, from_s, until_s, busy, parts, first_shard, shards);
  }
};

/// The slowest round. All but `lanes` describe its first request. Under `dispatch`, there are no rows and no arrivals,
/// and the other members describe the whole round.
struct Timeline {
  Round round = 0;
  double duration_s = 0;
  std::vector<TimelineRow> rows;   ///< at most 40 evenly spaced miners, and those that the round waited for
  std::vector<double> arrivals_s;  ///< arrival times of at most 200 updates, evenly spaced among all, ascending
  std::uint64_t asked = 0, arrived = 0;
  std::vector<Lane> lanes{};  ///< at most 40, the largest stake first; empty without SimulateOptions::records_lanes
  /// Says whether the lanes show the share of busy cores. It follows from the config, so checkpoints do not save it.
  bool is_per_core = false;
  std::uint64_t awaited = 0;  ///< the miners that the round waited for, with or without a lane; 0 without lanes

  void serialize(Archive& archive) { archive(round, duration_s, rows, arrivals_s, asked, arrived, lanes, awaited); }
};

}  // namespace stakemine::experiment

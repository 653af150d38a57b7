// SPDX-License-Identifier: Apache-2.0
/// Holds the totals of waits.csv, and the causes behind them.
#pragma once

#include "stakemine/core/ids.hpp"
#include "stakemine/protocol/round_record.hpp"

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace stakemine::experiment {

/// Seconds for each of protocol::kWaitColumns.
using WaitTimes = std::array<double, protocol::kWaitColumns.size()>;

/// A miner's own part of the time of a cause.
struct AwaitedMiner {
  MinerIndex miner = 0;
  double time_s = 0;
};

/// One reason for waiting, in a round or in a whole run.
struct WaitCause {
  std::string name;  ///< such as "slow_miner"; docs/network/slow-rounds.md lists them
  double time_s = 0;
  double share = 0;        ///< of the time of the round or run
  bool has_miner = false;  ///< whether one miner alone is behind all of this time, by a fault or as a straggler
  MinerIndex miner = 0;
  std::string link{};  ///< of "shared_link", if one link is behind most of this time
  /// For "slow_miner" and "much_work" with one miner, these give its speed and work as multiples of the mean.
  /// If speeds follow stake, they are multiples of what its own stake promises.
  std::optional<double> relative_speed{}, relative_work{};
  std::string cut_off{};               ///< of "partition", if one is behind most of this time: its groups and places
  std::vector<AwaitedMiner> miners{};  ///< at most five, the longest first; empty if no miner is to blame
  std::uint64_t other_miners = 0;      ///< that have a part of this time, but are not listed
  double others_s = 0;                 ///< their time
};

/// The first of the longest rounds.
struct SlowestRound {
  Round round = 0;
  bool has_miner = false;
  MinerIndex miner = 0;  ///< that ended its collection
  WaitTimes times_s{};
  std::optional<double> others_s{};    ///< the mean duration of the other rounds; absent if there are none
  std::optional<WaitCause> cause{};    ///< that exceeds its mean in the other rounds most; absent if none does
  double fetch_s = 0, exchange_s = 0;  ///< parts of `upload_s`, as in protocol::RoundWaits
  double setup_s = 0;                  ///< a part of `download_s`
};

/// The shares of a run's time that are lost because some miners compute longer than others.
struct LoadImbalance {
  double mismatch = 0;  ///< exact shares of the work do not follow the speeds
  double rounding = 0;  ///< whole shards differ from the exact shares
};

/// In asynchronous mode, all but `slowest` divide the run's time in the proportions of whole assignments.
struct WaitReport {
  WaitTimes times_s{};  ///< over all rounds
  double absent_s = 0;  ///< the part of `queue_s` in which no miner could take work
  double hub_s = 0;     ///< the part of `shared_link_s` whose link is the coordinator's
  std::uint64_t deepest_queue = 0;
  std::vector<WaitCause> causes{};  ///< the longest first; their shares add up to 1
  SlowestRound slowest{};
  double retry_s = 0;  ///< the part of `compute_s` that was spent on shards whose earlier attempt had failed
  double fetch_s = 0, exchange_s = 0;  ///< parts of `upload_s`, as in protocol::RoundWaits
  double setup_s = 0;                  ///< a part of `download_s`
};

}  // namespace stakemine::experiment

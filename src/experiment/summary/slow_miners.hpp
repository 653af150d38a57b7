// SPDX-License-Identifier: Apache-2.0
/// Decides whether a miner is to blame for its computing or its transfers on the critical path. Some miner is the last
/// one even if all are equal, so a miner is blamed only if it differs from the mean by a quarter or more.
#pragma once

#include "stakemine/experiment/result.hpp"

#include "experiment/run/network_run.hpp"
#include "experiment/tally/wait_totals.hpp"
#include "network/tcp.hpp"

#include <optional>
#include <string_view>

namespace stakemine::experiment {

/// Whether the miner was the straggler of its rounds for most of its time.
[[nodiscard]] inline bool is_straggler(const MinerWaits& waits) {
  return 2 * waits.straggling_s > waits.time_s;
}

class SlowMiners {
 public:
  /// The arguments must outlive this. \param result with its miners, totals and traffic.
  SlowMiners(const Network& network, const NetworkRun& run, const RunResult& result);

  /// These two return the name of the cause, or an empty text if the miner is not to blame. O(1).
  [[nodiscard]] std::string_view cause_of_computing(MinerIndex miner, const MinerWaits& waits) const;
  [[nodiscard]] std::string_view cause_of_transfers(MinerIndex miner, const MinerWaits& waits) const;

  /// These two are as in WaitCause.
  [[nodiscard]] double relative_speed(MinerIndex miner) const;
  [[nodiscard]] double relative_work(MinerIndex miner, const MinerWaits& waits) const;

 private:
  [[nodiscard]] double own_stake(MinerIndex miner) const;
  /// If speeds follow stake, a large miner is neither fast nor overloaded. Returns a multiple of the mean speed.
  [[nodiscard]] double promised_speed(MinerIndex miner) const;
  [[nodiscard]] double times_mean_work(const MinerWaits& waits) const;
  /// Its work on the critical path, over its quota. Returns 1 if that does not tell what whole shards have added.
  [[nodiscard]] double times_exact_share(MinerIndex miner, const MinerWaits& waits) const;
  [[nodiscard]] bool is_slow_in_queue(MinerIndex miner, const MinerWaits& waits) const;
  /// Estimates how long a message of the mean size takes after its latency. Under TCP, that grows with the latency too.
  [[nodiscard]] double sending_s(double latency_s, double bandwidth_bps) const;
  [[nodiscard]] double round_trip_s(MinerIndex miner) const;

  const Network& network_;
  const Summary& summary_;
  const MinerTable& miners_;
  std::optional<network::TcpConfig> tcp_;
  double participations_;  // the miners with work, summed over the rounds
  double mean_work_flop_, message_bits_, mean_round_s_;
  bool has_rounding_, speeds_follow_stake_;
  struct Means {
    double compute_s = 0;  // of a participation
    double speed_flops = 0, own_stake = 0, round_trip_s = 0;
    double core_flops = 0;  // the speed of a core, in which each miner counts by the shards that it has computed
  } mean_;
};

}  // namespace stakemine::experiment

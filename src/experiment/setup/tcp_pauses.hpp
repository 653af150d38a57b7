// SPDX-License-Identifier: Apache-2.0
/// Tells the model of TCP how long the connections of a run pause.
///
/// With dynamic scheduling (`dispatch`), the model uses the computing time of each chunk. If only k of n miners are
/// drawn for each round, a miner waits n / k − 1 rounds on average before it is drawn again. The model adds the usual
/// duration of these rounds to the idle time.
#pragma once

#include "stakemine/network/tcp_config.hpp"
#include "stakemine/protocol/workload.hpp"

#include "experiment/run/network_run.hpp"

#include <optional>
#include <vector>

namespace stakemine::experiment {

/// A miner's connection pauses while the miner computes its usual work: the shards that it holds, or that its first
/// weight gives it, without random slowdowns. If work follows speed, the nominal speed counts. A validator's connection
/// pauses as long as the slowest miner's. If only some miners are drawn, each also pauses for its usual rest.
class TcpPauses {
 public:
  /// Does nothing if the network has no TCP. \param network must outlive this.
  TcpPauses(const Network& network, const protocol::Workload& workload);

  /// The result refers to this object.
  [[nodiscard]] network::TcpConnections connections() const {
    return {config_ ? &*config_ : nullptr, pause_s_, clients_, bytes_, servers_, rest_s_};
  }

 private:
  /// Estimates the time of a round, or in asynchronous mode that of one assignment.
  [[nodiscard]] double usual_turn_s(const Network& network) const;
  void add_rests(const Network& network, const protocol::Workload& workload);

  std::optional<network::TcpConfig> config_;
  std::vector<MinerIndex> miners_;  // those that are present at some time; empty without TCP
  std::uint64_t clients_;
  std::uint32_t servers_;
  network::UsualBytes bytes_;
  std::vector<double> pause_s_;
  double rest_s_ = 0;
};

}  // namespace stakemine::experiment

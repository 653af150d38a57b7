// SPDX-License-Identifier: Apache-2.0
/// The parts of a run that /protocol/message_time and /protocol/dispatch need.
#pragma once

#include "stakemine/experiment/config.hpp"

#include "experiment/run/faulty_network.hpp"
#include "protocol/protocol_run.hpp"
#include "protocol/transport/queued_transport.hpp"
#include "protocol/transport/virtual_carrier.hpp"

#include <optional>

namespace stakemine::experiment {

class CoordinatorMachine {
 public:
  /// Enters its parts in the setup. \param faulty must outlive this.
  CoordinatorMachine(const ExperimentConfig& config, FaultyNetwork& faulty, protocol::ProtocolSetup& setup);
  CoordinatorMachine(const CoordinatorMachine&) = delete;
  CoordinatorMachine& operator=(const CoordinatorMachine&) = delete;

  /// Returns the transport for the engine: `inner` behind the coordinator's queue, if there is one.
  [[nodiscard]] engine::Transport& connect(network::Network& links, engine::Transport& inner);

  void serialize(Archive& archive) {
    if (transport_) archive(*transport_);
  }
  /// Null if messages take no time.
  [[nodiscard]] protocol::QueueTimes* queue_times() const { return carrier_.queue_times; }

 private:
  protocol::VirtualCarrier carrier_;
  std::optional<protocol::QueueTimes> times_;
  std::optional<protocol::QueuedTransport> transport_;
};

}  // namespace stakemine::experiment

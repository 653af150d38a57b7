// SPDX-License-Identifier: Apache-2.0
/// Carries conversations (conversation.hpp) in virtual time. Nothing else happens during one, so it runs to its end in
/// one call on the coordinator's thread, over the same kinds of transports as other messages.
#pragma once

#include "stakemine/engine/actor.hpp"
#include "stakemine/protocol/faulty_transport.hpp"

#include "protocol/conversation.hpp"

namespace stakemine::protocol {

class QueuedTransport;
class QueueTimes;

/// Everything that this refers to must outlive the run.
struct VirtualCarrier {
  network::Network* links = nullptr;
  network::MessageFaults* messages = nullptr;    ///< null: there are no faults
  const network::Availability* nodes = nullptr;  ///< null: no node fails
  RequestFaults* tallies = nullptr;              ///< receives the counts of faults
  Duration message_time{};
  QueueTimes* queue_times = nullptr;  ///< may be null
  QueuedTransport* queue = nullptr;   ///< that of the engine's messages; null if they take no time

  /// Returns how long the conversation takes from context.now(), and adds its events to the digest. The links must be
  /// idle, and are idle afterwards. An overdue transfer keeps its share of them until the conversation ends.
  /// Cost: that of two single transfers for each errand.
  [[nodiscard]] Duration carry(Conversation& conversation, MetricRow& metrics, engine::Context& context) const;
};

}  // namespace stakemine::protocol

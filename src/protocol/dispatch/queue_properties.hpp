// SPDX-License-Identifier: Apache-2.0
/// The properties of each value of /protocol/dispatch/queue. Other code asks for a property, never for the value.
///
/// To add a queue, append a value to `QueueOrder`, describe it in dispatch_config.cpp, and give it a `case` here.
/// Implement the queue's rule: in `ChunkQueues` if it orders the chunks, or in `Scheduler::chunk` if it sets their
/// sizes. Add the queue to the random cases in `tests/system/round/round_cases.cpp`, which checks the invariants. Test
/// the queue's own rule as `tests/system/round/guided_test.py` does.
#pragma once

#include "stakemine/core/assert.hpp"
#include "stakemine/protocol/protocol_config.hpp"

namespace stakemine::protocol {

struct QueueProperties {
  bool is_shared = false;             ///< All miners take from one queue. Otherwise each has its own.
  bool sizes_chunks = false;          ///< A chunk's size follows its miner's weight, and not the key `chunk`.
  bool serves_largest_first = false;  ///< At the same moment, larger miners get their chunks first.
};

[[nodiscard]] inline QueueProperties properties_of(QueueOrder queue) {
  switch (queue) {
    case QueueOrder::by_stake:
      return {};
    case QueueOrder::shared:
      return {.is_shared = true};
    case QueueOrder::guided:
      return {.is_shared = true, .sizes_chunks = true, .serves_largest_first = true};
  }
  STAKEMINE_ASSERT(false, "all queues have properties");
}

/// Without `dispatch`, all properties are false.
[[nodiscard]] inline QueueProperties queue_of(const ProtocolConfig& protocol) {
  return protocol.dispatch ? properties_of(protocol.dispatch->queue) : QueueProperties{};
}

}  // namespace stakemine::protocol

// SPDX-License-Identifier: Apache-2.0
/// Saves the state between rounds, so that a killed run can be resumed.
#pragma once

#include "stakemine/core/ids.hpp"
#include "stakemine/engine/run_state.hpp"

namespace stakemine::protocol {

/// Called on the coordinator's thread.
class CheckpointSink {
 public:
  virtual ~CheckpointSink() = default;
  /// Whether to save a checkpoint now. Called after every round.
  [[nodiscard]] virtual bool is_due() const = 0;
  /// Called between two rounds, when no message is in flight.
  virtual void save(Round finished, const engine::RunState& state) = 0;
};

}  // namespace stakemine::protocol

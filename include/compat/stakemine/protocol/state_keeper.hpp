// SPDX-License-Identifier: Apache-2.0
/// Deprecated header of 0.1.0. Use stakemine/protocol/checkpoint_sink.hpp.
#pragma once

#include "stakemine/protocol/checkpoint_sink.hpp"

namespace stakemine::protocol {

class [[deprecated("use CheckpointSink")]] StateKeeper : public CheckpointSink {
 public:
  virtual void keep(Round finished, const engine::RunState& state) = 0;
  void save(Round finished, const engine::RunState& state) final { keep(finished, state); }
};

}  // namespace stakemine::protocol

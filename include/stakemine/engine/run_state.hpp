// SPDX-License-Identifier: Apache-2.0
/// Engine state between two events, when no scatter request is open.
#pragma once

#include "stakemine/core/archive.hpp"
#include "stakemine/core/time.hpp"
#include "stakemine/engine/message.hpp"
#include "stakemine/engine/totals.hpp"

#include <cstdint>
#include <vector>

namespace stakemine::engine {

/// Snapshot from which another run of the same program can resume (RuntimeOptions::begin). Together they give the same
/// results as one uninterrupted run.
struct RunState {
  VirtualTime time{};
  Totals totals;
  std::uint64_t cancelled = 0;           ///< messages cancelled so far (LateResponses), or lost by a Delay
  std::vector<std::uint64_t> sequences;  ///< last sequence number used, by actor
  /// Whether the state is from Context::after_window. No group is then started again.
  bool is_under_way = false;
  std::vector<Message> timers{};  ///< that are pending, in commit order
  VirtualTime stop_at = kNever;   ///< the end of the run, if an actor has asked for it

  void serialize(Archive& archive) { archive(time, totals, cancelled, sequences, is_under_way, timers, stop_at); }
};

}  // namespace stakemine::engine

// SPDX-License-Identifier: Apache-2.0
/// The hops on which the coordinator of a tree has waited for one miner.
#pragma once

#include "stakemine/core/time.hpp"

#include <cstdint>
#include <string>
#include <vector>

namespace stakemine::network {

/// One message between a parent and a child. A time that never came is kNever.
struct TreeLeg {
  VirtualTime due = kNever;       ///< the sender has it, and does not pause
  VirtualTime departed = kNever;  ///< from the sender's queue
  VirtualTime passed = kNever;    ///< the links
  VirtualTime handled = kNever;   ///< by the receiver's queue
  Duration alone{};               ///< what it needs from `departed` to `passed` without other transfers
  std::string link{};             ///< the fullest one
  bool follows_pause = false;     ///< of the aggregator that sends it
  bool is_lost = false;
};

struct TreeStep {
  TreeLeg down, up;
  VirtualTime stops = kNever;  ///< the parent waits no longer
  VirtualTime fails = kNever;  ///< the child, if it is an aggregator
};

struct TreePath {
  std::vector<TreeStep> steps;      ///< from the coordinator to the miner
  std::uint64_t deepest_queue = 0;  ///< the most responses that waited for the coordinator
};

}  // namespace stakemine::network

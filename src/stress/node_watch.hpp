// SPDX-License-Identifier: Apache-2.0
/// Watches the threads of the nodes in a recorded run, and can hold them up at random. Most steps of a node take only
/// microseconds, so that a wait would otherwise rarely end during one of them.
#pragma once

#include "stakemine/stress/verdicts.hpp"

#include "protocol/live/recording.hpp"

#include <thread>

namespace stakemine::stress {

struct NodePauses {
  std::uint64_t seed = 0;
  double chance = 0;  ///< at each step of a node
  double longest_s = 0;
};

class NodeWatch {
 public:
  /// Watches the recording's runs while it lives. \param recording, \param verdicts must outlive this.
  NodeWatch(protocol::Recording& recording, const NodePauses& pauses, Verdicts& verdicts);
  NodeWatch(const NodeWatch&) = delete;
  NodeWatch& operator=(const NodeWatch&) = delete;
  ~NodeWatch();

 private:
  protocol::Recording& recording_;
  std::thread::id coordinator_;
};

}  // namespace stakemine::stress

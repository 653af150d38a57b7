// SPDX-License-Identifier: Apache-2.0
#include "stress/node_watch.hpp"

#include "stress/load_state.hpp"

namespace stakemine::stress {

NodeWatch::NodeWatch(protocol::Recording& recording, const NodePauses& pauses, Verdicts& verdicts)
    : recording_(recording) {
  recording.on_start = [this] { coordinator_ = std::this_thread::get_id(); };
  recording.between_steps = [this, pauses, &verdicts](std::uint64_t errand, unsigned step) {
    if (std::this_thread::get_id() == coordinator_)
      verdicts.broken(Invariant::round_laws, "a node has worked on the coordinator's thread, which must keep the time");
    if (pauses.chance == 0) return;
    KeyedRandom random{pauses.seed, kStressDraws, step, errand};
    if (random.uniform() < pauses.chance)
      std::this_thread::sleep_for(duration_from_seconds(pauses.longest_s * random.uniform()));
  };
}

NodeWatch::~NodeWatch() {
  recording_.on_start = nullptr;
  recording_.between_steps = nullptr;
}

}  // namespace stakemine::stress

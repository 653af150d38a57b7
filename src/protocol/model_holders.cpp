// SPDX-License-Identifier: Apache-2.0
#include "protocol/model_holders.hpp"

#include <algorithm>
#include <utility>

namespace stakemine::protocol {

void ModelHolders::begin_round() {
  for (std::size_t miner = 0; miner < lacks_model_.size(); ++miner)
    lacks_model_[miner] = std::exchange(received_at_[miner], kNever) == kNever ? 1 : 0;
}

// An assignment contains the model once for each update that it asks for.
void ModelHolders::send_changes(const Workload& workload, const WorkPlan& plan, Assignments& assignments) const {
  const std::uint64_t whole_bytes = workload.assignment_bytes({});
  const std::uint64_t change_bytes = workload.model_change_bytes().value_or(whole_bytes);
  for (std::size_t i = 0; i < assignments.size(); ++i) {
    const std::size_t first = assignments.first_update_of(i), updates = assignments.end_of(i) - first;
    const MinerIndex miner = plan.miner[first];
    if (lacks_model_[miner] != 0 && received_at_[miner] == kNever) continue;
    assignments.bytes[i] = assignments.bytes[i] - updates * whole_bytes + updates * change_bytes;
  }
}

void ModelHolders::receive(MinerIndex miner, VirtualTime now) {
  received_at_[miner] = std::min(received_at_[miner], now);
}

void ModelHolders::end_request(VirtualTime now) {
  std::ranges::replace_if(
      received_at_, [now](VirtualTime time) { return time > now; }, kNever);
}

}  // namespace stakemine::protocol

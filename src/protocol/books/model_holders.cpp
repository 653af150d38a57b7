// SPDX-License-Identifier: Apache-2.0
#include "protocol/books/model_holders.hpp"

#include <algorithm>
#include <utility>

namespace stakemine::protocol {

void ModelHolders::begin_round(const Workload& workload) {
  const std::uint64_t whole_bytes = workload.assignment_bytes({});
  const std::uint64_t change_bytes = workload.model_change_bytes().value_or(whole_bytes);
  for (std::size_t miner = 0; miner < lacks_model_.size(); ++miner) {
    const std::uint64_t left = std::min(whole_bytes, std::exchange(left_bytes_[miner], kAll));
    lacks_model_[miner] = left > 0 ? 1 : 0;
    needed_bytes_[miner] = left > 0 ? std::min(whole_bytes, left + change_bytes) : change_bytes;
  }
}

void ModelHolders::send_changes(const Workload& workload, const WorkPlan& plan, Assignments& assignments) const {
  const std::uint64_t whole_bytes = workload.assignment_bytes({});
  const std::uint64_t change_bytes = workload.model_change_bytes().value_or(whole_bytes);
  for (std::size_t i = 0; i < assignments.size(); ++i) {
    const std::size_t first = assignments.first_update_of(i), models = assignments.models_of(i);
    const MinerIndex miner = plan.miner[first];
    const std::uint64_t model_bytes = left_bytes_[miner] == 0 ? change_bytes : needed_bytes_[miner];
    assignments.bytes[i] = assignments.bytes[i] - models * whole_bytes + models * model_bytes;
  }
}

void ModelHolders::receive(MinerIndex miner, std::uint64_t bytes) {
  left_bytes_[miner] = std::min(left_bytes_[miner], needed_bytes_[miner] - std::min(bytes, needed_bytes_[miner]));
}

}  // namespace stakemine::protocol

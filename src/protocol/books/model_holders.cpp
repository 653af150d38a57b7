// SPDX-License-Identifier: Apache-2.0
#include "protocol/books/model_holders.hpp"

#include <algorithm>
#include <utility>

namespace stakemine::protocol {

void ModelHolders::begin_round(const Workload& workload) {
  const std::uint64_t whole_bytes = workload.assignment_bytes({});  // Without shards, it has only the model.
  const std::uint64_t change_bytes = workload.model_change_bytes().value_or(whole_bytes);
  for (std::size_t miner = 0; miner < lacks_model_.size(); ++miner) {
    // A miner that lacks a part of the previous model needs that part too, but never more than the whole model.
    const std::uint64_t lacking_bytes = std::min(whole_bytes, left_bytes_[miner]);
    const bool lacks_part = lacking_bytes > 0;
    left_bytes_[miner] = kAll;  // Nothing of this round's model has arrived yet.
    lacks_model_[miner] = lacks_part ? 1 : 0;
    needed_bytes_[miner] = lacks_part ? std::min(whole_bytes, lacking_bytes + change_bytes) : change_bytes;
  }
}

void ModelHolders::send_changes(const Workload& workload, const WorkPlan& plan, Assignments& assignments) const {
  const std::uint64_t whole_bytes = workload.assignment_bytes({});  // Without shards, it has only the model.
  const std::uint64_t change_bytes = workload.model_change_bytes().value_or(whole_bytes);
  for (std::size_t i = 0; i < assignments.size(); ++i) {
    const MinerIndex miner = plan.miner[assignments.first_update_of(i)];
    const std::size_t models = assignments.models_of(i);  // It may carry one model for each of its updates.
    // Each assignment carries at least the change, even if an earlier one of this round has brought the model.
    const bool has_caught_up = left_bytes_[miner] == 0;
    const std::uint64_t model_bytes = has_caught_up ? change_bytes : needed_bytes_[miner];
    assignments.bytes[i] = assignments.bytes[i] - models * whole_bytes + models * model_bytes;
  }
}

void ModelHolders::receive(MinerIndex miner, std::uint64_t bytes) {
  const std::uint64_t received = std::min(bytes, needed_bytes_[miner]);
  const std::uint64_t left = needed_bytes_[miner] - received;
  left_bytes_[miner] = std::min(left_bytes_[miner], left);  // An earlier download of this round may have come further.
}

}  // namespace stakemine::protocol

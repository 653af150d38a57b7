// SPDX-License-Identifier: Apache-2.0
/// Builds a request in which a miner may have several updates.
#pragma once

#include "protocol/messages.hpp"
#include "protocol/redundancy.hpp"

#include <cstdint>

namespace stakemine::protocol {

/// Says how often an assignment with several updates carries the model.
enum class ModelCopies : std::uint8_t { one, for_each_update };

/// Appends an update of this miner and these shards to the plan. It joins the last assignment if that has the same
/// miner, and else starts a new one. All updates of a request must have the same `copies`.
inline void append_update(const LostWork& work, ModelCopies copies, const Workload& workload, const Assigner& assigner,
                          WorkPlan& plan, Assignments& assignments) {
  if (assignments.size() == 0) {
    // This is the first assignment. `first_updates` lists where each one begins in the plan, and where the last ends.
    assignments.first_updates = {plan.size()};
    assignments.shares_model = copies == ModelCopies::one;
  }
  const std::uint64_t bytes = workload.assignment_bytes(work.shards);
  const bool joins_last_assignment = assignments.size() > 0 && assignments.actor.back() == actor_of(work.miner);
  if (joins_last_assignment) {
    // If the updates share the model, count its bytes only once. They are those of an assignment without shards.
    const std::uint64_t shared_bytes = assignments.shares_model ? workload.assignment_bytes({}) : 0;
    assignments.bytes.back() += bytes - shared_bytes;
  } else {
    assignments.add(work.miner, bytes);
    assignments.first_updates.emplace_back();
  }
  plan.add(work.miner, work.shards, assigner.weight_of(work.miner, work.shards));
  assignments.first_updates.back() = plan.size();  // The last assignment ends after this update.
}

}  // namespace stakemine::protocol

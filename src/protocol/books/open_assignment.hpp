// SPDX-License-Identifier: Apache-2.0
/// The assignments on which miners work. When one has ended, the AssignmentJudge decides its outcome.
#pragma once

#include "stakemine/core/archive.hpp"
#include "stakemine/protocol/work_plan.hpp"

#include "protocol/books/node_faults.hpp"
#include "protocol/books/work_book.hpp"
#include "protocol/messages.hpp"
#include "protocol/round_stage.hpp"

#include <cstddef>
#include <vector>

namespace stakemine::protocol {

/// Holds the times and the effort that Miner::work() has found for an assignment.
struct OpenAssignment {
  WorkTimes times;
  Effort effort;

  void serialize(Archive& archive) { archive(times, effort); }
};

/// Returns the updates of the plan that assignment `target` asks for.
[[nodiscard]] inline IndexRange updates_of(const Assignments& assignments, std::size_t target) {
  return {assignments.first_update_of(target), assignments.end_of(target)};
}

/// A request for updates. The coordinator fills it in, and then each miner records its own work.
struct WorkRequest : Request {
  VirtualTime sent{};
  /// [assignments] Empty if all will count and nobody needs their times. Their effort then goes straight to the book.
  std::vector<OpenAssignment> work;
  WorkBook* book = nullptr;

  [[nodiscard]] bool is_overdue(VirtualTime time) const { return timeout && time >= later(sent, *timeout); }
  /// Whether the first responses end the request, because they make a quorum or meet the request's `condition`.
  [[nodiscard]] bool takes_first_updates() const {
    const bool has_quorum = required > 0 && required < targets.size();
    return condition != nullptr || has_quorum;
  }

  struct Messages {
    VirtualTime arrives{};  ///< the assignment
    VirtualTime departs{};  ///< the response; kNever if there is none
  };
  /// Records a miner's work. It may run in parallel for different targets.
  void record(Assignments& assignments, std::size_t target, const OpenAssignment& open, const Messages& messages) {
    // Write only to the arrays that are in use. The others are empty.
    if (!assignments.began.empty()) assignments.began[target] = messages.arrives;
    if (!work.empty()) work[target] = open;
    if (messages.departs == kNever) return;
    if (!assignments.done.empty()) assignments.done[target] = messages.departs;
    if (work.empty()) book->count_effort(miner_of(assignments.actor[target]), open.effort, /*share_done=*/1);
  }
};

}  // namespace stakemine::protocol

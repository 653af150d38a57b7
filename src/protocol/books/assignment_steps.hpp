// SPDX-License-Identifier: Apache-2.0
/// Divides the record of an assignment or of a sum into steps. The page's lanes and the trace both draw these.
#pragma once

#include "stakemine/protocol/round_record.hpp"

#include <algorithm>

namespace stakemine::protocol {

/// The steps follow each other. A step that was not reached is empty.
struct AssignmentSteps {
  using Period = network::Outage;

  Period download, computing, upload;
  Period timeout;  ///< the coordinator waits for a result that can no longer come
};

/// It is fastest if a miner's records come in the order of their sending. \param outages may be null.
[[nodiscard]] inline AssignmentSteps steps_of(const AssignmentRecord& record, network::Availability* outages) {
  // Find the time from which the result could no longer come.
  const bool is_missing = record.arrived == kNever;
  VirtualTime failed = record.ended;
  if (is_missing && record.outcome == WorkOutcome::down && outages != nullptr) {
    outages->forget_before(record.miner, record.sent);  // This only speeds up the search.
    failed = std::min(failed, outages->fails_at(record.miner, record.sent));
  }
  if (is_missing && record.outcome == WorkOutcome::lost) {
    // The lost message is the assignment if the miner never began. Otherwise it is the result.
    const VirtualTime lost_at = record.began == kNever ? record.sent : record.done;
    failed = std::min(failed, lost_at);
  }
  // Limit each time to the one after it, so that the steps that were not reached are empty.
  const VirtualTime stopped = std::min(failed, record.arrived);
  const VirtualTime done = std::min(record.done, stopped);
  const VirtualTime began = std::min(record.began, done);
  return {.download = {std::min(record.sent, began), began},
          .computing = {began, done},
          .upload = {done, stopped},
          .timeout = {failed, record.ended}};
}

}  // namespace stakemine::protocol

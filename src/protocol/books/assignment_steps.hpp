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
  VirtualTime failed = record.ended;
  if (record.arrived == kNever && record.outcome == WorkOutcome::down && outages != nullptr) {
    outages->forget_before(record.miner, record.sent);
    failed = std::min(failed, outages->fails_at(record.miner, record.sent));
  }
  if (record.arrived == kNever && record.outcome == WorkOutcome::lost)
    failed = std::min(failed, record.began == kNever ? record.sent : record.done);
  const VirtualTime stopped = std::min(failed, record.arrived);
  const VirtualTime done = std::min(record.done, stopped), began = std::min(record.began, done);
  return {.download = {std::min(record.sent, began), began},
          .computing = {began, done},
          .upload = {done, stopped},
          .timeout = {failed, record.ended}};
}

}  // namespace stakemine::protocol

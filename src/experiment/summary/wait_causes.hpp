// SPDX-License-Identifier: Apache-2.0
/// Names the causes behind the times that the rounds of a run waited.
///
/// The list `causes` has an entry for each kind of waiting. An entry lists the miners that are to blame, each with its
/// own time on the critical path. Their faults always count; slow_miners.hpp judges their computing and transfers.
///
/// An entry has a `miner` only if that miner has all of its time. If the wait is for computing or for a transfer, the
/// miner must also be a *straggler*. A straggler's update arrives after all other updates, with a gap of at least a
/// fifth of the round's duration. In a ring, a miner is a straggler if its link lengthens the round by at least a fifth
/// of the round's duration. If miners send their updates directly to the coordinator, and several updates are missing
/// at the deadline, the path follows one of them. That miner is listed, but it is not the entry's `miner`.
#pragma once

#include "stakemine/experiment/result.hpp"

#include "experiment/run/network_run.hpp"
#include "experiment/run/round_times.hpp"

#include <optional>

namespace stakemine::experiment {

/// Absent without a round. \param result with its miners, totals and traffic.
[[nodiscard]] std::optional<WaitReport> report_waits(const RoundTimes& times, const Network& network,
                                                     const NetworkRun& run, const RunResult& result);

}  // namespace stakemine::experiment

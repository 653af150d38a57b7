// SPDX-License-Identifier: Apache-2.0
/// Gets the assignments of a stored run: from its history.csv, or by simulating it again.
#pragma once

#include "stakemine/experiment/config.hpp"
#include "stakemine/protocol/round_record.hpp"
#include "stakemine/report/stored_run.hpp"

#include <functional>
#include <string>

namespace stakemine::report {

/// \throws UserError if an input file of the run has changed since.
[[nodiscard]] experiment::ExperimentConfig repeatable_config(const StoredRun& run);

/// Gives the observer the assignments of at least the rounds up to `last`. \param notify learns that a simulation
/// begins. \throws UserError if the run has no history and cannot be repeated with the same digest.
void replay_history(const StoredRun& run, Round last, protocol::HistoryObserver& observer,
                    const std::function<void(const std::string&)>& notify);

}  // namespace stakemine::report

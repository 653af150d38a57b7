// SPDX-License-Identifier: Apache-2.0
/// Answers /task/compare: tests the model of a run against those that are trained alone and pooled.
#pragma once

#include "experiment/run/network_run.hpp"

namespace stakemine::experiment {

[[nodiscard]] bool compares_joining(const ExperimentConfig& config);

/// \param network its task has loaded the data. \throws UserError if the config has "compare", but this run cannot
/// answer it.
void check_joining(const Network& network, const Ranks& ranks);

/// Adds the comparison to the summary and to the table of miners, if the config asks for it and the run was not
/// interrupted. \throws Interrupted
void report_joining(const Network& network, RunResult& run, const SimulateOptions& options);

}  // namespace stakemine::experiment

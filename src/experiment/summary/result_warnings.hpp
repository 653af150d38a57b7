// SPDX-License-Identifier: Apache-2.0
/// The one table of warnings about a run. Every command that simulates a network prints them.
#pragma once

#include "stakemine/experiment/judgement.hpp"
#include "stakemine/experiment/result.hpp"

#include <string>
#include <vector>

namespace stakemine::experiment {

/// Returns RunResult::inputs, and then the warnings: those that follow from the results, and Summary::warnings. Each
/// is a sentence without its full stop. They follow from stored figures, so the runs of all releases have them.
[[nodiscard]] std::vector<RunNote> notes_of(const RunResult& result);

/// Says why a run is not usable; empty if it is. This is the first warning.
[[nodiscard]] std::string problem_of(const Summary& summary, const Judgement& judgement);

/// Whether the model may have learned, but the test rows are too few to show it, or all of one class.
[[nodiscard]] bool lacks_test_rows(const Judgement& judgement);

}  // namespace stakemine::experiment

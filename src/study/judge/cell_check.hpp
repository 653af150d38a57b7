// SPDX-License-Identifier: Apache-2.0
/// Chooses and confirms the best cell of a sweep with a goal.
#pragma once

#include "study/judge/design_check.hpp"

namespace stakemine::study {

/// Chooses the best design of the result, which has one for each cell.
void choose_cell(const Goal& goal, SearchResult& result);
/// Confirms that design if it meets the goal, and sets the outcome. It requires all runs of the sweep. If runs of the
/// check are missing, as in the journals from before 0.10.0, the doubts say so.
void check_cells_of_goal(const Sweep& sweep, const Goal& goal, SearchRuns& runs, SearchResult& result);

}  // namespace stakemine::study

// SPDX-License-Identifier: Apache-2.0
/// The search of `stakemine plan` for the best design of a sweep file. Its steps depend only on the file and on the
/// results of runs, so that it can be followed again from its journal.
///
///  1. It runs designs that are spread over all axes, and then those that promise most (design_guide.hpp). When little
///     is promised, it tries the neighbouring choices of the best design. A design gets the first seed, and all seeds
///     only if it may be the best.
///  2. It moves the best design along each range, down to steps of 1 % or a whole number. It then tries values
///     across each axis, and goes on from a better design.
///  3. It searches briefly with each limit a tenth looser and tighter.
///  4. The judge tests the best design. If that fails, the search steps back from the limit, or lengthens its time
///     limits.
///
/// The *criteria* of a design are its objective, followed by the figure of each requirement. Its *standing* orders it
/// among the others, and the lower one is better.
#pragma once

#include "study/judge/design_check.hpp"
#include "study/plan/design_runs.hpp"

namespace stakemine::study {

/// The result is unfinished if `runs` lacks a run that the search needs.
/// \param old_rules present for a journal from before 0.10.0, which is judged by the rules of its release.
[[nodiscard]] SearchResult search_designs(const Sweep& sweep, const Goal& goal, DesignRuns& runs,
                                          const std::optional<JudgeRules>& old_rules);

}  // namespace stakemine::study

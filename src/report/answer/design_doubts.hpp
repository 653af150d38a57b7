// SPDX-License-Identifier: Apache-2.0
/// Words what confirm() has found about the answer of a plan or of a sweep with a goal, and the rules that it has met.
#pragma once

#include "report/answer/designs.hpp"

namespace stakemine::report {

/// The verdict of a plan that has not ended, or whose runs are only listed.
[[nodiscard]] Clause verdict_without_answer(const DesignStudy& designs, std::string_view noun);
/// " in 95 % of the runs" if the goal asks for a share; else empty.
[[nodiscard]] std::string in_runs_words(const study::Goal& goal);

/// Counts the runs of the answer in which its conditions have held: those on new seeds, if it has needed any.
/// Requires a design that meets the goal.
[[nodiscard]] study::RunShare runs_of_answer(const DesignStudy& designs);

/// Requires a design that meets the goal.
void add_check_of_design(Findings& findings, const DesignStudy& designs);
void add_implied_conditions(Findings& findings, const DesignStudy& designs);
void add_warnings_of_design(Findings& findings, const DesignStudy& designs);
/// Says how near a study has come to its share of the runs. Requires SearchResult::is_share_refuted().
[[nodiscard]] Clause closest_to_share(const DesignStudy& designs);

}  // namespace stakemine::report

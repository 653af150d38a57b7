// SPDX-License-Identifier: Apache-2.0
/// Judges the single runs of a design by the requirements of a goal. Those on useful work compare the means of designs,
/// so they do not count here.
#pragma once

#include "study/judge/goal.hpp"

namespace stakemine::study {

/// Counts the runs that have worked and meet all requirements.
[[nodiscard]] RunShare runs_that_hold(const Goal& goal, const Design& design);
/// The same for one requirement.
[[nodiscard]] RunShare runs_that_hold(const Requirement& requirement, const Design& design);

/// Leaves out as many of the worst runs as Goal::in_runs tolerates, and returns the worst value of the others. All
/// requirements leave out the same runs. So these values meet their limits just if that share of the runs meets them
/// all. Under the seeds of a search, it leaves out one more. Absent if one of the others lacks a result.
[[nodiscard]] std::optional<double> worst_tolerated_value(const Goal& goal, const Design& design,
                                                          const Requirement& requirement);

/// Makes the last constraint of a sample that on Goal::in_runs. If the runs cannot tell whether the design has this
/// share, that constraint is inconclusive, and so is each that a run has missed.
void add_doubt_about_share(const Goal& goal, const Design& design, Sample& sample);

}  // namespace stakemine::study

// SPDX-License-Identifier: Apache-2.0
/// Reads the goal of a sweep file, and refuses figures that no run of it can have.
#pragma once

#include "stakemine/study/sweep.hpp"

#include "study/judge/goal.hpp"

#include <string>

namespace stakemine::report {

/// Says under which names the journal of a sweep has its metrics, and by which paths the table of figures knows them.
[[nodiscard]] study::StudyMetrics stored_metrics(const study::SweepConfig& sweep);

/// Requires a sweep that has a goal. \throws UserError if a figure is unknown or a condition is not legal.
[[nodiscard]] study::Goal read_goal(const study::Sweep& whole);
/// Reads a condition on a number of summary.json, such as "virtual_time_s <= 20 s". \param place names the text in
/// errors. \throws UserError
[[nodiscard]] config::Condition read_requirement(const std::string& text, const std::string& place);
/// Reads a share of the runs, such as "95%" or "0.95". \throws UserError
[[nodiscard]] double read_share_of_runs(const std::string& text, std::string_view place);

/// Does nothing without a goal. \throws UserError as read_goal(), and if no cell has one of the goal's figures.
void check_goal(const study::Sweep& sweep);

/// Says what a config lacks for this number of summary.json, with a remedy. Empty if its runs may have the number.
[[nodiscard]] std::string why_unavailable(const std::string& path, const experiment::ExperimentConfig& config);

}  // namespace stakemine::report

// SPDX-License-Identifier: Apache-2.0
/// Reads the goal of a sweep file, and refuses figures that no run of it can have.
#pragma once

#include "stakemine/study/sweep.hpp"

#include "study/judge/goal.hpp"

#include <string>

namespace stakemine::report {

/// The paths by which the table of figures knows the metrics.
[[nodiscard]] std::vector<std::string> metric_paths(const study::SweepConfig& sweep);

/// Requires a sweep that has a goal. \throws UserError if a figure is unknown or a condition is not legal.
[[nodiscard]] study::Goal read_goal(const study::Sweep& whole,
                                    study::RecordLayout::Kind kind = study::RecordLayout::Kind::sweep,
                                    study::RecordLayout::TraitsOf traits = experiment::traits_of);

/// What follows the number in a condition on a cost; else empty.
[[nodiscard]] std::string currency_in(const std::string& condition);
/// \throws UserError if the condition names another currency than the config.
void check_currency(const std::string& condition, const experiment::ExperimentConfig& config, const std::string& place);

/// Does nothing without a goal. \throws UserError as read_goal(), and if no cell has one of the goal's figures.
void check_goal(const study::Sweep& sweep);

/// Says what a config lacks for this number of summary.json, with a remedy. Empty if its runs may have the number.
[[nodiscard]] std::string why_unavailable(const std::string& path, const experiment::ExperimentConfig& config);

}  // namespace stakemine::report

// SPDX-License-Identifier: Apache-2.0
/// Lets studies name a metric of a user's own work by its short name. They store its path, which every program knows.
#pragma once

#include "stakemine/study/sweep.hpp"

#include <string>
#include <vector>

namespace stakemine::report {

/// Replaces each name that no built-in figure has, if the work may set metrics: that of the made configs, or else
/// that of the program.
[[nodiscard]] study::SweepConfig with_work_metrics(study::SweepConfig sweep, const study::CellMaker& make_cell = {});
/// The same for one condition, and the work of the program.
[[nodiscard]] std::string with_work_metric(const std::string& condition);

/// Whether none of them is a metric of the work, or a function that may read the work's state.
[[nodiscard]] bool are_only_times(const std::vector<study::MetricConfig>& metrics);

}  // namespace stakemine::report

// SPDX-License-Identifier: Apache-2.0
/// Lets studies name a metric of a user's own work by its short name. They store its path, which every program knows.
#pragma once

#include "stakemine/report/plan_job.hpp"
#include "stakemine/study/sweep.hpp"

#include <string>
#include <vector>

namespace stakemine::report {

/// Both replace each name that no built-in figure has, if the work may set metrics: that of the made configs, or else
/// that of the program.
[[nodiscard]] study::SweepConfig with_work_metrics(study::SweepConfig sweep, const study::CellMaker& make_cell = {});
[[nodiscard]] PlanQuestion with_work_metrics(PlanQuestion question);
/// The same for one condition, and the work of the program.
[[nodiscard]] std::string with_work_metric(const std::string& condition);

/// Whether none of them is a metric of the work, or a function that may read the work's state.
[[nodiscard]] bool are_only_times(const std::vector<study::MetricConfig>& metrics);

}  // namespace stakemine::report

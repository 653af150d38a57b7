// SPDX-License-Identifier: Apache-2.0
/// Shows each listed size of `scale` with the best settings that were simulated there.
#pragma once

#include "stakemine/report/scale_report.hpp"

#include "report/answer/finding.hpp"
#include "study/judge/decision.hpp"

namespace stakemine::report {

/// Adds its table, unless the config as written is the best at every size.
void add_best_curve(const ScaleReport& report, Findings& findings);
/// Returns its columns for scale.csv; none without a decision.
[[nodiscard]] std::vector<CellColumn> columns_of_best_curve(const ScaleReport& report);

}  // namespace stakemine::report

// SPDX-License-Identifier: Apache-2.0
/// The result of `scale` for a service. It compares the listed sizes as written, and searches no settings.
#pragma once

#include "stakemine/report/scale_report.hpp"

#include "report/answer/finding.hpp"

#include <optional>
#include <string>

namespace stakemine::report {

/// Returns the smallest size whose p95 is within 5 % of the best. A size takes part only if none of its runs is
/// overloaded or loses 5 % of its requests. The design's `time_s` is that p95.
[[nodiscard]] std::optional<study::DecidedDesign> decide_on_service(const ScaleReport& report);

/// Returns the table of the sizes, with the notes of their runs.
[[nodiscard]] Findings service_curve_findings(const ScaleReport& report);
/// \param folder has decision.json.
void add_service_decision(const ScaleReport& report, const std::string& folder, Findings& findings);

}  // namespace stakemine::report

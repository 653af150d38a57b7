// SPDX-License-Identifier: Apache-2.0
/// Words the result of the race of `scale` (study/judge/decision.hpp). It chooses nothing.
#pragma once

#include "stakemine/report/scale_report.hpp"

#include "report/answer/change_names.hpp"
#include "report/answer/finding.hpp"

namespace stakemine::report {

[[nodiscard]] Naming naming_of(const ScaleReport& report);

// The next functions add nothing without a decision. Their commands name `folder`. If that is empty, they are meant for
// the study's own folder, so that stored findings do not depend on its place.

void add_decision(const ScaleReport& report, const std::string& folder, Findings& findings);
/// Adds the lines with a trade-off and with more hardware, and what could not be tried.
void add_further_lines(const ScaleReport& report, const std::string& folder, Findings& findings);

}  // namespace stakemine::report

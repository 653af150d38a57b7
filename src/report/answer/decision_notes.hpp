// SPDX-License-Identifier: Apache-2.0
/// Words the notes below a line of the answer of `scale`: the doubts about its promise, and its side effects.
#pragma once

#include "stakemine/report/scale_report.hpp"

#include "report/answer/finding.hpp"
#include "study/judge/decision.hpp"

#include <vector>

namespace stakemine::report {

/// Returns whole sentences, and an empty clause for each note that does not apply. \param line of the report's
/// decision.
[[nodiscard]] std::vector<Clause> notes_on_line(const ScaleReport& report, const study::DecisionLine& line);
/// Does the same for the first line, which must exist, and adds the notes on the whole study.
[[nodiscard]] std::vector<Clause> notes_on_decision(const ScaleReport& report, const study::Decision& decision);

}  // namespace stakemine::report

// SPDX-License-Identifier: Apache-2.0
/// The content of findings.json: the findings that are shown, and a record for each released topic that they lack.
/// So a change of the layout cannot remove a topic. These records have the rank that the topic was released with.
#pragma once

#include "report/answer/findings_of.hpp"

namespace stakemine::report {

struct DesignStudy;

[[nodiscard]] Findings stored_findings(const experiment::RunResult& result);
[[nodiscard]] Findings stored_findings(const PlanReport& report);
[[nodiscard]] Findings stored_findings(const DesignStudy& designs);
[[nodiscard]] Findings stored_findings(const ScaleReport& report);
[[nodiscard]] Findings stored_findings(const SweepReport& report);
[[nodiscard]] Findings stored_findings(const StressReport& report);

/// Several kinds of study have these topics if one of their runs shows the problem.
void keep_untimed_messages(std::span<const experiment::RunNote> notes, Findings& findings);
void keep_forgery(std::span<const experiment::KeyFigure> figures, Findings& findings);

}  // namespace stakemine::report

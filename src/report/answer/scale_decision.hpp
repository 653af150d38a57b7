// SPDX-License-Identifier: Apache-2.0
/// Words the result of the race of `scale` (study/judge/decision.hpp). It chooses nothing.
#pragma once

#include "stakemine/report/scale_report.hpp"

#include "report/answer/change_names.hpp"
#include "report/answer/finding.hpp"

#include <string>
#include <vector>

namespace stakemine::report {

[[nodiscard]] Naming naming_of(const ScaleReport& report);

/// Adds the decision, the lines with a trade-off and with more hardware, and what could not be tried. An interrupted
/// search has only its best design so far. The commands name `folder`. If that is empty, they are meant for the study's
/// own folder, so that stored findings do not depend on its place.
void add_decided_lines(const ScaleReport& report, const std::string& folder, Findings& findings);

/// Holds a large figure of the page.
struct DecisionCard {
  std::string name, value, note;
};
/// Returns the size, the time and the gain of the decision, which must exist. Weak scaling adds the throughput.
[[nodiscard]] std::vector<DecisionCard> cards_of_decision(const ScaleReport& report);

}  // namespace stakemine::report

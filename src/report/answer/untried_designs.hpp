// SPDX-License-Identifier: Apache-2.0
/// Names the sizes and changes for which the search of `scale` lacked the budget or the memory.
#pragma once

#include "report/answer/change_names.hpp"
#include "report/answer/finding.hpp"
#include "study/judge/decision.hpp"

namespace stakemine::report {

void add_untried(const study::Decision& decision, Naming naming, Findings& findings);

}  // namespace stakemine::report

// SPDX-License-Identifier: Apache-2.0
/// What a scaling study says about the coordinator's time for messages.
#pragma once

#include "stakemine/report/scale_report.hpp"

#include "report/answer/finding.hpp"

namespace stakemine::report {

/// Names the size beyond which more nodes make a fixed amount of work slower, or says that messages took no time.
void find_coordinator(const ScaleReport& report, Findings& findings);

}  // namespace stakemine::report

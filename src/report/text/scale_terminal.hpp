// SPDX-License-Identifier: Apache-2.0
/// What `stakemine scale` prints: first the curve, and then the advice. Four sizes fit into 24 lines.
#pragma once

#include "stakemine/report/scale_report.hpp"

#include <string>
#include <vector>

namespace stakemine::report {

/// The answer about the sizes, and their table. It needs only the trials of the grid.
[[nodiscard]] std::string curve_text(const ScaleReport& report);
/// At most three changes, as far as they fit below the curve. It begins with an empty line, unless it is empty.
[[nodiscard]] std::string advice_text(const ScaleReport& report);
/// All changes and limits, and the cost of the simulator.
[[nodiscard]] std::string details_text(const ScaleReport& report);

/// Compares the real time of the largest size on each number of threads with that on the fewest.
[[nodiscard]] std::vector<std::string> thread_sentences(const ScaleReport& report);

}  // namespace stakemine::report

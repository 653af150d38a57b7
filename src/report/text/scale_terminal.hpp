// SPDX-License-Identifier: Apache-2.0
/// `stakemine scale` prints first the curve, and then the advice.
#pragma once

#include "stakemine/report/scale_report.hpp"

#include "report/answer/finding.hpp"
#include "study/scale/evaluate/progress.hpp"

#include <cstdint>
#include <string>
#include <vector>

namespace stakemine::report {

enum class CommandLanguage : std::uint8_t { shell, python };

/// The table of the sizes, and with several numbers of threads their real times. It needs only the trials of the grid.
[[nodiscard]] std::string curve_text(const ScaleReport& report);
/// Returns what longer runs have found, the bottleneck and the decision, after an empty line. It may be empty.
/// \param folder of the study, for the commands.
[[nodiscard]] std::string advice_text(const ScaleReport& report, const std::string& folder, CommandLanguage language);
/// Names the stage of the search, and its best design so far. It is short, so that a bar fits beside it.
[[nodiscard]] std::string progress_text(const study::SearchProgress& progress);
/// The row of a size and a number of threads in the table of details_text().
[[nodiscard]] std::vector<Clause> simulator_row(const ScaleReport& report, std::uint64_t cell);
/// What these two leave out, and the cost of the simulator.
[[nodiscard]] std::string details_text(const ScaleReport& report);

}  // namespace stakemine::report

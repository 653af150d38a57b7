// SPDX-License-Identifier: Apache-2.0
/// The summary that a run prints at its end: about a dozen lines for a terminal.
#pragma once

#include "stakemine/experiment/result.hpp"
#include "stakemine/report/answer.hpp"

#include <filesystem>
#include <string>

namespace stakemine::report {

/// After which round, and why, a run ended because no further round was possible; else empty.
[[nodiscard]] std::string dead_end(const experiment::Summary& summary);

/// The answer as lines for a terminal. An empty line follows its text, and another its basis.
[[nodiscard]] std::string terminal_text(const Answer& answer);

/// Returns lines, each ending with a line feed: the answer, and then aligned the results, the cost of an attack and the
/// baselines, the distribution of work, stake and rewards, the aspects that the simulation does not model, the digest,
/// and the path of the report. \param run_directory empty if no files were written.
[[nodiscard]] std::string closing_summary(const experiment::RunResult& result,
                                          const std::filesystem::path& run_directory);

}  // namespace stakemine::report

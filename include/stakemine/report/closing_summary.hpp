// SPDX-License-Identifier: Apache-2.0
/// The summary that a run prints at its end, for a terminal.
#pragma once

#include "stakemine/experiment/result.hpp"

#include <cstdint>
#include <filesystem>
#include <string>

namespace stakemine::report {

/// After which round, and why, a run ended because no further round was possible; else empty.
[[nodiscard]] std::string dead_end(const experiment::Summary& summary);

/// The verdict of a result, with which its page begins. Without a verdict, it has the key figures in one line.
struct Answer {
  std::string text;   ///< names of config values are between backticks
  std::string basis;  ///< the warnings and footnotes of the result; may be empty
};

/// A text as lines for a terminal, each ending with a line feed.
[[nodiscard]] std::string wrapped_text(const std::string& text);

enum class Verbosity : std::uint8_t {
  brief,    ///< the lines that matter for this config
  verbose,  ///< all lines
};

/// Returns lines, each ending with a line feed: the key figures, the tables, the warnings, and then the rounds, the
/// digest, and the path of the report. \param run_directory empty if no files were written.
[[nodiscard]] std::string closing_summary(const experiment::RunResult& result,
                                          const std::filesystem::path& run_directory, Verbosity verbosity);
/// The verbose summary.
[[nodiscard]] std::string closing_summary(const experiment::RunResult& result,
                                          const std::filesystem::path& run_directory);

}  // namespace stakemine::report

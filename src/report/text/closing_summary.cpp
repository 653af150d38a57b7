// SPDX-License-Identifier: Apache-2.0
#include "stakemine/report/closing_summary.hpp"

#include "report/answer/findings_of.hpp"
#include "report/text/result_text.hpp"
#include "report/text/table.hpp"
#include "report/text/wording.hpp"

#include <fmt/core.h>

namespace stakemine::report {

using experiment::RunResult;
using experiment::Summary;

std::string dead_end(const Summary& summary) {
  if (summary.failure.empty()) return {};
  return fmt::format("ended after {} of {} rounds: {}", format_count(summary.rounds),
                     format_count(summary.rounds_configured), summary.failure);
}

std::string wrapped_text(const std::string& text) {
  return wrapped_lines("", text, 0);
}

std::string closing_summary(const RunResult& result, const std::filesystem::path& run_directory, Verbosity verbosity) {
  const Summary& summary = result.summary;
  Findings findings = findings_of(
      result, fmt::format("; took {} on {}", format_duration(summary.wall_time_s), plural(summary.threads, "thread")));
  findings.add("digest", FindingRank::line, fmt::format("{}, seed {}", summary.digest, summary.seed));
  return result_text(findings, verbosity) +
         (run_directory.empty() ? "" : path_line("report", (run_directory / "report.html").string()));
}

std::string closing_summary(const RunResult& result, const std::filesystem::path& run_directory) {
  return closing_summary(result, run_directory, Verbosity::verbose);
}

}  // namespace stakemine::report

// SPDX-License-Identifier: Apache-2.0
/// The answer of a result, with which its page begins: the verdict, or else the key figures in one line.
/// src/report/answer/ has one file for each kind of result.
#pragma once

#include "stakemine/report/scale_report.hpp"
#include "stakemine/report/stored_run.hpp"
#include "stakemine/report/stress_report.hpp"
#include "stakemine/report/sweep_report.hpp"

#include <string>
#include <vector>

namespace stakemine::report {

struct Answer {
  std::string text;   ///< names of config values are between backticks
  std::string basis;  ///< the warnings and footnotes of the result; may be empty
};

[[nodiscard]] Answer answer_of(const experiment::RunResult& result);
[[nodiscard]] Answer answer_of(const ScaleReport& report);
[[nodiscard]] Answer answer_of(const SweepReport& report);
[[nodiscard]] Answer answer_of(const StressReport& report);
/// Compares runs. \param names [runs] as in names_of().
[[nodiscard]] Answer answer_of(const std::vector<StoredRun>& runs, const std::vector<std::string>& names);

}  // namespace stakemine::report

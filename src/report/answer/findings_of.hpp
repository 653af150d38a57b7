// SPDX-License-Identifier: Apache-2.0
/// The findings of each kind of result. This folder has one file for each kind.
#pragma once

#include "report/answer/finding.hpp"

namespace stakemine::experiment {
struct RunResult;
}  // namespace stakemine::experiment

namespace stakemine::game {
struct Report;
}  // namespace stakemine::game

namespace stakemine::report {

struct ScaleReport;
struct StoredRun;
struct StressReport;
struct SweepReport;

/// \param real_time ends the row of the rounds. Stored findings depend on config and seed alone, and have none.
[[nodiscard]] Findings findings_of(const experiment::RunResult& result, const std::string& real_time = {});
[[nodiscard]] Findings findings_of(const ScaleReport& report);
[[nodiscard]] Findings findings_of(const SweepReport& report);
[[nodiscard]] Findings findings_of(const StressReport& report);
[[nodiscard]] Findings findings_of(const game::Report& report);
/// Compares runs. \param names [runs] as in names_of().
[[nodiscard]] Findings findings_of(const std::vector<StoredRun>& runs, const std::vector<std::string>& names);

}  // namespace stakemine::report

// SPDX-License-Identifier: Apache-2.0
/// The findings of each kind of result. answer_of() of answer.hpp selects its sentences from them.
#pragma once

#include "report/answer/finding.hpp"

namespace stakemine::experiment {
struct RunResult;
}  // namespace stakemine::experiment

namespace stakemine::report {

struct PlanReport;
struct ScaleReport;
struct SweepReport;

[[nodiscard]] Findings findings_of(const experiment::RunResult& result);
[[nodiscard]] Findings findings_of(const PlanReport& report);
[[nodiscard]] Findings findings_of(const ScaleReport& report);
[[nodiscard]] Findings findings_of(const SweepReport& report);

}  // namespace stakemine::report

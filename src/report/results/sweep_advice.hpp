// SPDX-License-Identifier: Apache-2.0
/// Turns the recommendation of a sweep into an advice that users can replay (advice.hpp).
#pragma once

#include "stakemine/report/sweep_report.hpp"

#include "report/store/advice.hpp"

#include <optional>
#include <string>
#include <vector>

namespace stakemine::report {

struct SweepAdvice {
  Advice advice;
  std::string base_text;  ///< the resolved config that `advice.base` names
};

/// Compares two runs of the sweep that differ only in the recommended axis. Returns nothing if the answer recommends
/// nothing.
[[nodiscard]] std::optional<SweepAdvice> advise(const SweepReport& report);

/// As make_sweep_report(), but without the bootstrap, which is slow and which no recommendation needs.
[[nodiscard]] SweepReport report_without_summaries(const study::Sweep& sweep, std::vector<std::string> metrics,
                                                   std::vector<study::TrialRecord> records);

}  // namespace stakemine::report

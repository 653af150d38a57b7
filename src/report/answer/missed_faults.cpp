// SPDX-License-Identifier: Apache-2.0
#include "report/answer/missed_faults.hpp"

#include "experiment/summary/warning_kinds.hpp"
#include "report/answer/scale_curve.hpp"

#include <fmt/core.h>

namespace stakemine::report {

// More rounds do not lengthen a run that stops at its target.
std::string before_fault(const ScaleReport& report, const study::FaultEvent& fault) {
  return fmt::format("before `{}` {} at {}{}", fault.pointer, fault.is_end ? "ends" : "begins",
                     decided_time(report, fault.time_s), report.target ? "" : "; use more `--rounds`");
}

void warn_of_missed_faults(const network::FaultsConfig& faults, ScaleReport& report) {
  for (study::TrialRecord& run : report.network.records) {
    if (!run.failure.empty()) continue;
    if (const auto fault = study::fault_event_after(faults, facts_of_scale_run(run).time_s))
      experiment::add_warning(run.notes, "missed_fault", "the runs end " + before_fault(report, *fault));
  }
}

}  // namespace stakemine::report

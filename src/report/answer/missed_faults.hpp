// SPDX-License-Identifier: Apache-2.0
/// Words the faults at fixed times that the runs of a scaling study are too short to show.
#pragma once

#include "stakemine/report/scale_report.hpp"

#include "study/judge/fixed_faults.hpp"

#include <string>

namespace stakemine::report {

/// Returns a text such as "before `/faults/partitions/0` begins at 45 s; use more `--rounds`".
[[nodiscard]] std::string before_fault(const ScaleReport& report, const study::FaultEvent& fault);

/// Adds a warning to each run of ScaleReport::network that ends before one of these faults.
void warn_of_missed_faults(const network::FaultsConfig& faults, ScaleReport& report);

}  // namespace stakemine::report

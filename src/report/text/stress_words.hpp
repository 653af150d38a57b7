// SPDX-License-Identifier: Apache-2.0
/// The words of `stakemine stress` about the bounds of mailboxes, repetitions, and what it has left out.
#pragma once

#include "stakemine/report/closing_summary.hpp"
#include "stakemine/report/stress_report.hpp"

#include <span>
#include <string>
#include <vector>

namespace stakemine::report {

/// The result for a terminal.
[[nodiscard]] std::string stress_text(const StressReport& report, Verbosity verbosity);
/// Such as "clean" or "BROKEN".
[[nodiscard]] const char* state_of_cell(const stress::StressCell& cell);
/// The cell whose mailboxes come nearest to their bounds, or exceed them most; null if no cell has measured them.
[[nodiscard]] const stress::StressCell* fullest_cell(const StressReport& report);
/// A sentence that says by how much cycles of actors or timers have exceeded a bound; empty if they have not.
[[nodiscard]] std::string describe_excess(const StressReport& report);
/// A sentence if the test has sent far more messages than it was asked for; else empty.
[[nodiscard]] std::string describe_surplus(const StressReport& report);
[[nodiscard]] stress::NetworkCoverage sum_of_coverage(const stress::NetworkCoverage& a,
                                                      const stress::NetworkCoverage& b);
/// What any cell has not checked, each once.
[[nodiscard]] std::vector<std::string> unchecked_parts(const StressReport& report);

/// The values of the repetitions; empty for a single test.
[[nodiscard]] std::vector<double> repeated_rates(const stress::StressCell& cell);
/// \param quantile an index of stress::kQuantiles.
[[nodiscard]] std::vector<double> repeated_latencies_s(const stress::StressCell& cell, std::size_t quantile);
/// Whether the 95 % intervals of the mean logarithms do not overlap. Absent unless both have two positive values.
[[nodiscard]] std::optional<bool> differ_beyond_spread(std::span<const double> a, std::span<const double> b);

}  // namespace stakemine::report

// SPDX-License-Identifier: Apache-2.0
/// The words of `stakemine stress` about the bounds of mailboxes, and about what it has left out.
#pragma once

#include "stakemine/report/stress_report.hpp"

#include <string>

namespace stakemine::report {

/// The cell whose mailboxes come nearest to their bounds, or exceed them most; null if no cell has measured them.
[[nodiscard]] const stress::StressCell* fullest_cell(const StressReport& report);
/// A sentence with the most messages that waited, and their bounds. \pre the cell has measured its mailboxes.
[[nodiscard]] std::string describe_waiting(const stress::StressCell& cell);
/// A sentence that says by how much cycles of actors or timers have exceeded a bound; empty if they have not.
[[nodiscard]] std::string describe_excess(const StressReport& report);
/// A sentence that names what the test of a network has left out; empty if there is nothing.
[[nodiscard]] std::string describe_left_out(const StressReport& report);
/// Says which events the runs on threads have provoked, and which they have not; empty for a load.
[[nodiscard]] std::string describe_coverage(const StressReport& report);
/// A sentence if the test has sent far more messages than it was asked for; else empty.
[[nodiscard]] std::string describe_surplus(const StressReport& report);

}  // namespace stakemine::report

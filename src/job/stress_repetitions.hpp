// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "stakemine/stress/stress.hpp"

#include <span>

namespace stakemine::report {

/// Makes one cell of several tests with the same nodes and threads. Its rate and its percentiles are their medians, its
/// counts their sums, and its mailboxes those of the fullest. \param tests at least one.
[[nodiscard]] stress::StressCell combine_repetitions(std::span<const stress::StressCell> tests);

}  // namespace stakemine::report

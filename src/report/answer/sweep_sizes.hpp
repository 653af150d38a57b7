// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "report/answer/finding.hpp"
#include "report/answer/sweep_ranking.hpp"

namespace stakemine::report {

/// Says at which numbers of miners the best of the ranked choices changes. Empty if no axis is that number, or if one
/// choice is among the best at every size.
[[nodiscard]] Clause choice_by_size(const SweepReport& report, const JudgedSweep& judged, const AxisRanking& choices);

}  // namespace stakemine::report

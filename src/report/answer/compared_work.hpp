// SPDX-License-Identifier: Apache-2.0
/// Applies the rule of equal useful work (study/useful_work.hpp) to a comparison of stored runs.
#pragma once

#include "stakemine/report/comparison.hpp"

#include <vector>

namespace stakemine::report {

/// [runs] whether a run does too little useful work to be the fastest.
[[nodiscard]] std::vector<bool> runs_with_less_work(const std::vector<StoredRun>& runs);

}  // namespace stakemine::report

// SPDX-License-Identifier: Apache-2.0
/// Picks the figures that every command shows for a run, so that a side effect of a design is a column of each table.
#pragma once

#include "stakemine/experiment/result.hpp"

#include <vector>

namespace stakemine::experiment {

/// Returns the round time, and whichever apply of quality, lost work, an attack's success, forged rounds, epsilon, the
/// attackers' pay, and cost. A run without a finished round has none. The quality of a diverged model is not a number.
[[nodiscard]] std::vector<KeyFigure> key_figures_of(const Summary& summary);

/// Whether the figure says only that a rare harm did not occur. A table omits a column that has nothing else.
[[nodiscard]] bool is_absent_harm(const KeyFigure& figure);

}  // namespace stakemine::experiment

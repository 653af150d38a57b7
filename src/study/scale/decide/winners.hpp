// SPDX-License-Identifier: Apache-2.0
/// Chooses the designs with which `scale` ends. The finalists (finalists.hpp) race, each winner gives back the changes
/// that gain nothing, and the judge confirms what remains.
#pragma once

#include "study/scale/evaluate/designs.hpp"

#include <optional>

namespace stakemine::study {

struct Winner {
  ScaleDesign design{};
  Promise promise{};
  double cost = INFINITY;  ///< is infinite if there is no winner
};

/// Holds a winner for each line of the answer.
struct Winners {
  Winner own, hardware, trade_off;
};

[[nodiscard]] Winners choose_winners(Designs& designs);

/// Finds the best of the values that do not race, alone or added to those of a winner.
[[nodiscard]] std::optional<ScaleDesign> best_trade_off(Designs& designs, const Winner& winner);

}  // namespace stakemine::study

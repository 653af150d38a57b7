// SPDX-License-Identifier: Apache-2.0
/// Chooses the designs with which `scale` ends: it climbs (climb.hpp), lets the finalists race, and measures the
/// winners (judge/race.hpp).
#pragma once

#include "study/judge/race.hpp"
#include "study/scale/evaluate/designs.hpp"

#include <optional>

namespace stakemine::study {

struct Winner {
  ScaleDesign design{};
  Promise promise{};
  SeedRange seeds{};       ///< of the promise
  double cost = INFINITY;  ///< is infinite if there is no winner
};

/// Holds a winner for each line of the answer.
struct Winners {
  Winner own, hardware, trade_off;
};

[[nodiscard]] Winners choose_winners(Designs& runs);

/// Finds the best of the moves that do not race, alone or added to those of a winner.
[[nodiscard]] std::optional<ScaleDesign> best_trade_off(Designs& runs, const Winner& winner);

}  // namespace stakemine::study

// SPDX-License-Identifier: Apache-2.0
/// Chooses the designs with which `scale` ends. The finalists (finalists.hpp) race, each winner gives back the changes
/// that gain nothing, and the judge confirms what remains.
#pragma once

#include "study/scale/evaluate/designs.hpp"

#include <cmath>
#include <optional>

namespace stakemine::study {

struct Winner {
  ScaleDesign design{};
  Promise promise{};
  double effective_time = INFINITY;  ///< of the promise

  [[nodiscard]] bool exists() const { return std::isfinite(effective_time); }
};

/// Holds a winner for each line of the answer.
struct Winners {
  Winner decision;
  Winner hardware;
  Winner trade_off;
};

[[nodiscard]] Winners choose_winners(Designs& designs);

/// Finds the best of the values that do not race, alone or added to those of a winner.
[[nodiscard]] std::optional<ScaleDesign> best_trade_off(Designs& designs, const Winner& winner);

}  // namespace stakemine::study

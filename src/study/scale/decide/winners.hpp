// SPDX-License-Identifier: Apache-2.0
/// Chooses the designs with which `scale` ends. The finalists (finalists.hpp) race, each winner gives back the changes
/// and the nodes (walk.hpp) that gain nothing, and the judge confirms what remains. A race adds seeds in *laps*
/// (judge/race.hpp). The *required gain* of a design is the factor by which it must be faster to be worth its changes
/// (judge/score.hpp).
#pragma once

#include "study/scale/evaluate/designs.hpp"

#include <cmath>
#include <optional>

namespace stakemine::study {

struct Winner {
  ScaleDesign design{};
  Promise promise{};                 ///< its runs under new seeds, on which the reported time rests
  double effective_time = INFINITY;  ///< of the promise
  ScaleDesign fastest{};             ///< may have more nodes; as in Knee
  double slowdown = 1;

  [[nodiscard]] double time_of_fastest() const { return effective_time / slowdown; }
  [[nodiscard]] bool exists() const { return std::isfinite(effective_time); }
};

/// Holds a winner for each line of the answer.
struct Winners {
  Winner decision;   ///< the main line, which changes only the size and the settings (DesignRole::setting)
  Winner hardware;   ///< a further line, which adds servers, aggregators or shared links
  Winner trade_off;  ///< a further line, which changes the job or upgrades the weakest machines
};

[[nodiscard]] Winners choose_winners(Designs& designs);

/// Finds the best design with one trade-off or upgrade, alone or added to a winner. Returns nothing unless it gains
/// enough over the winner's fastest design for a further line.
[[nodiscard]] std::optional<ScaleDesign> best_trade_off(Designs& designs, const Winner& winner);

}  // namespace stakemine::study

// SPDX-License-Identifier: Apache-2.0
/// Finds the size and the settings with which `scale` ends: it climbs (climb.hpp), lets the finalists race, and
/// measures the winners (judge/race.hpp).
#pragma once

#include "study/scale/scenario_runs.hpp"

#include <map>
#include <optional>
#include <vector>

namespace stakemine::study {

struct DecisionWithAdvice {
  Decision decision{};
  std::map<std::uint64_t, std::vector<Remedy>> remedies{};  ///< the winning moves, by the sizes at which they gain
  std::optional<PeakSize> peak{};
};

[[nodiscard]] DecisionWithAdvice decide(ScenarioRuns& runs);

}  // namespace stakemine::study

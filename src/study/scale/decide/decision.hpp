// SPDX-License-Identifier: Apache-2.0
/// Describes the winners of `scale` (winners.hpp) by their curves, their longer runs and their entries in advice.json.
#pragma once

#include "study/scale/evaluate/designs.hpp"

#include <map>
#include <optional>
#include <vector>

namespace stakemine::study {

struct DecisionWithAdvice {
  Decision decision{};
  std::map<std::uint64_t, std::vector<Remedy>> remedies{};  ///< the winning settings, by the sizes at which they gain
  std::optional<PeakSize> peak{};
};

/// Chooses the winners, and measures all that the report says about them.
[[nodiscard]] DecisionWithAdvice decide(Designs& designs);

}  // namespace stakemine::study

// SPDX-License-Identifier: Apache-2.0
/// Describes the winners of `scale` (winners.hpp) by their curves, their longer runs and their entries in advice.json.
/// A winner's *promise* holds the runs under new seeds on which its reported time rests. A *remedy* is an entry of
/// advice.json. *As written* means without any change to the user's config but its size.
#pragma once

#include "study/scale/evaluate/designs.hpp"

#include <map>
#include <optional>
#include <vector>

namespace stakemine::study {

struct DecisionWithAdvice {
  Decision decision{};
  std::map<std::uint64_t, std::vector<Remedy>> remedies{};  ///< the winning settings, by the sizes at which they gain
  std::optional<PeakSize> peak{};                           ///< the decision's size, if it is not a listed one
};

/// Chooses the winners, and measures all that the report says about them.
[[nodiscard]] DecisionWithAdvice decide(Designs& designs);

}  // namespace stakemine::study

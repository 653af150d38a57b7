// SPDX-License-Identifier: Apache-2.0
/// Climbs from each start (starts.hpp), and names the designs that then race (judge/race.hpp). The climbs only propose:
/// the standard designs (standard_designs.hpp) race whatever they have found.
#pragma once

#include "study/scale/evaluate/designs.hpp"

#include <vector>

namespace stakemine::study {

/// Each list has the best design first. The scores count the settings that differ from the start of a design's climb.
struct Finalists {
  std::vector<Screened> own;       ///< the best size as written is always among them
  std::vector<Screened> hardware;  ///< designs that add hardware
};

[[nodiscard]] Finalists find_finalists(Designs& designs);

}  // namespace stakemine::study

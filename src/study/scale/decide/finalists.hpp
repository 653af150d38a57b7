// SPDX-License-Identifier: Apache-2.0
/// Climbs from several starts, so that the decision does not depend on the settings that the user has written, and
/// names the designs that then race (judge/race.hpp).
#pragma once

#include "study/scale/evaluate/designs.hpp"

#include <vector>

namespace stakemine::study {

/// Each list has the best design first. It also has the end of each climb, and the best queue, whose gain short runs
/// without a crash would hide. The scores count the settings that differ from the start of a design's climb.
struct Finalists {
  std::vector<Screened> own;       ///< the best size as written is always among them
  std::vector<Screened> hardware;  ///< designs that add hardware
};

[[nodiscard]] Finalists find_finalists(Designs& designs);

}  // namespace stakemine::study

// SPDX-License-Identifier: Apache-2.0
/// Climbs from each start (starts.hpp), and names the designs that then race (judge/race.hpp). The climbs only propose:
/// the standard designs (standard_designs.hpp) race whatever they have found.
#pragma once

#include "study/scale/evaluate/screening.hpp"

#include <vector>

namespace stakemine::study {

/// Each list has the best design first. A design's changes are counted against the start of its climb.
struct Finalists {
  std::vector<Screened> settings;  ///< they keep the machines; the best size as written is always among them
  std::vector<Screened> hardware;  ///< designs that add hardware
};

[[nodiscard]] Finalists find_finalists(Screening& screening);

}  // namespace stakemine::study

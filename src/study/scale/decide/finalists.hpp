// SPDX-License-Identifier: Apache-2.0
/// Climbs from each start (starts.hpp), and names the designs that then race (judge/race.hpp). The climbs only propose:
/// the standard designs (standard_designs.hpp) race whatever they have found. A *start* is a set of settings against
/// which a climb counts its changes. The *penalised time* of a design is its effective time, multiplied by the gain
/// that its changes and its nodes must bring (judge/score.hpp).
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

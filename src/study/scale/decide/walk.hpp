// SPDX-License-Identifier: Apache-2.0
/// Walks down from the winner of a race to the fewest nodes that are nearly as fast (kNearlyAsFast):
///
/// 1. It halves the nodes as long as short runs stay near the best time. A size that does not may get a climb.
/// 2. It takes the smallest of these sizes that new seeds confirm, and bisects the gap below it.
/// 3. It drops the nodes that the division of the shards leaves idle.
#pragma once

#include "study/scale/evaluate/designs.hpp"

#include <optional>
#include <vector>

namespace stakemine::study {

struct Knee {
  ScaleDesign design{};   ///< has the fewest nodes
  ScaleDesign fastest{};  ///< may be `design`
  double slowdown = 1;    ///< the ratio of their effective times
};

class Walk {
 public:
  enum class Settings : std::uint8_t { kept, climbed };

  /// \param rounds of the winner's race.
  Walk(Designs& designs, const ScaleDesign& winner, std::uint64_t rounds, Settings settings);

  Knee down();
  /// Makes a design the knee if it is confirmed to be nearly as fast. Returns whether it has done so.
  bool try_design(const Screened& candidate);
  [[nodiscard]] const Knee& knee() const { return knee_; }

 private:
  [[nodiscard]] bool looks_near(const Screened& candidate) const;
  [[nodiscard]] Screened at_size(std::uint64_t nodes);
  [[nodiscard]] double time_in_race(const Screened& design);
  bool try_best_of(const ScaleDesign& first, const ScaleDesign& second);
  void compare_with_largest();
  void halve();
  void choose_fastest();
  void bisect(ScaleDesign too_small);
  void drop_idle_nodes();

  Designs& designs_;
  std::uint64_t rounds_;
  Settings settings_;
  Account account_;              // of the climbs
  std::vector<Screened> steps_;  // the winner, and then ever fewer nodes; only the last may not look near
  double best_time_;             // the shortest effective time among them
  Knee knee_;
};

}  // namespace stakemine::study

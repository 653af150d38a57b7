// SPDX-License-Identifier: Apache-2.0
/// Searches the sizes and moves of a scaling study by hill climbing, and names the finalists for judge/race.hpp.
#pragma once

#include "study/scale/evaluate/designs.hpp"

#include <map>
#include <vector>

namespace stakemine::study {

class Climb {
 public:
  /// Climbs from the best and the largest size as written. One limit can hide another, so it then climbs again from all
  /// hardware.
  explicit Climb(Designs& runs);

  /// Returns the best few designs that differ in size, queue or deadline, the best first. For MoveRole::setting, the
  /// best size as written is always among them. So is the best queue, whose gain short runs without a crash would hide.
  /// \param role whether they add hardware.
  [[nodiscard]] std::vector<Screened> finalists(MoveRole role) const;

 private:
  /// Returns the best of these. The earlier one wins a tie.
  [[nodiscard]] Screened best_of(Screened best, const std::vector<Screened>& others);
  [[nodiscard]] Screened best_of(const Screened& best, const std::vector<ScaleDesign>& others);
  /// Takes the best moves up to this role, and then the best size, until nothing changes.
  Screened climb(Screened from, MoveRole role);
  [[nodiscard]] Screened with_best_moves(const Screened& from, MoveRole role);
  [[nodiscard]] Screened without_idle_moves(Screened from);
  [[nodiscard]] bool may_win(std::uint64_t nodes, const Screened& rival) const;
  [[nodiscard]] Screened at_best_size(const Screened& from);
  [[nodiscard]] Screened with_all_hardware(const ScaleDesign& plain);

  Designs& runs_;
  std::map<ScaleDesign, Screened> seen_;
};

}  // namespace stakemine::study

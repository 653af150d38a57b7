// SPDX-License-Identifier: Apache-2.0
/// Estimates how many runs a study still needs. The numbers are rules of thumb: noisy gains need more pairs, and the
/// length of the dynamics is not known before their end.
#pragma once

#include "game/game_study.hpp"

#include <array>
#include <cstddef>
#include <cstdint>
#include <span>

namespace stakemine::game {

class RunForecast {
 public:
  enum class Part : std::uint8_t { deviations, coalitions, dynamics, repairs };

  /// Until the gains are known, it expects that a third of the deviations is profitable.
  explicit RunForecast(const Study& study);

  /// Corrects the estimate with the certified gains.
  void learn(std::span<const Candidate> best);
  /// \param runs the number of runs so far.
  void begin(Part part, std::uint64_t runs);
  [[nodiscard]] std::uint64_t runs_left(std::uint64_t runs) const;

 private:
  void expect(double profitable, double others);

  const experiment::GameConfig& game_;
  double search_ = 0;                 ///< runs of one search without its certification
  std::array<double, 4> expected_{};  ///< by part
  std::size_t part_ = 0;
  std::uint64_t part_began_ = 0;
};

}  // namespace stakemine::game

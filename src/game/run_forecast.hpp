// SPDX-License-Identifier: Apache-2.0
/// Estimates between which numbers of runs a study still needs. One number would mislead: noisy gains need more pairs,
/// and the length of the dynamics is not known before their end. The later parts are estimated as multiples of the
/// first one, whose runs show how many strategies there are and how noisy their gains are.
#pragma once

#include "game/game_study.hpp"

#include <cstdint>
#include <optional>
#include <span>

namespace stakemine::game {

class RunForecast {
 public:
  enum class Part : std::uint8_t { deviations, coalitions, dynamics, repairs };

  explicit RunForecast(const Study& study);

  /// Corrects the estimate with the gains that are known so far.
  void learn(std::span<const Candidate> best);
  /// Called for each part in turn. \param runs the number of runs so far.
  void begin(Part part, std::uint64_t runs);
  [[nodiscard]] RunsLeft runs_left(std::uint64_t runs) const;

 private:
  struct Range {
    double least = 0, most = 0;
  };
  /// The runs of a whole part. \param first those of the first part.
  [[nodiscard]] Range runs_of(Part part, Range first) const;

  const experiment::GameConfig& game_;
  Range first_;                         ///< exact once that part has ended
  std::optional<bool> is_exploitable_;  ///< absent while that is unknown
  double coalitions_ = 0;               ///< number of strategies whose coalitions may be searched
  double profitable_ = 0;               ///< number of strategies that may need a repair
  Part part_ = Part::deviations;
  std::uint64_t part_began_ = 0;
};

}  // namespace stakemine::game

// SPDX-License-Identifier: Apache-2.0
/// Measures the gain of deviations, with as many pairs of runs as a verdict needs.
#pragma once

#include "stakemine/statistics/paired_gain.hpp"

#include "game/paired_runs.hpp"

#include <cstdint>
#include <functional>
#include <span>
#include <vector>

namespace stakemine::game {

/// From so many pairs on, the scatter of a gain is known well enough for its interval.
inline constexpr std::uint64_t kSurePairs = 64;

struct Precision {
  std::vector<std::uint64_t> looks;  ///< numbers of pairs after which the gain is judged, ascending
  std::uint64_t comparisons = 1;     ///< number of all intervals that must hold together
  double tolerance = 0;
  double width = 1e300;  ///< the interval of a gain should not be wider than this, or than half of the gain
  /// From this number of pairs on, a gain stays undecided if it is so near the tolerance that the last look will
  /// probably not decide it.
  std::uint64_t gives_up_from = UINT64_MAX;
  /// With fewer pairs, a verdict must also hold for an interval of twice the width: they may all miss a rare event.
  std::uint64_t sure_from = 0;
  std::uint64_t beside_a_gain = 0;  ///< the last look if a larger gain is certain; 0: as for all
};

struct Measured {
  statistics::PairedGain gain{};
  std::uint64_t pairs = 0;
  std::string failure{};        ///< why there is no gain; empty if there is one
  bool is_of_mean_pay = false;  ///< see GainRow
};

/// The gain over the pairs. Detections count if the rules can punish the deviation.
[[nodiscard]] Measured estimate_gain(const Deviation& deviation, std::span<const Pair> pairs,
                                     const Precision& precision);

/// The seeds that certify gains. Searches use smaller numbers.
inline constexpr std::uint64_t kFirstCertifyingSeed = 1000;

/// Measures all gains on seeds that no search uses, until each has a verdict and a narrow interval or all looks are
/// done. \param looked may be empty; gets the gains after each look that is not the last one. \return [deviations]
[[nodiscard]] std::vector<Measured> measure(PairedRuns& runs, std::span<const Deviation> deviations,
                                            const Precision& precision,
                                            const std::function<void(const std::vector<Measured>&)>& looked = {});

/// Finds the place at which a verdict changes between two places where it is known. If a place between them stays
/// undecided, the two ends are refined separately. \param halfway returns a place between two others, or nothing if
/// there is none. \param judge returns the verdict at a place.
template <class Place, class Halfway, class Judge>
void bisect(Place& not_profitable, Place& profitable, const Halfway& halfway, const Judge& judge, int steps) {
  for (; steps > 0; --steps) {
    const auto middle = halfway(not_profitable, profitable);
    if (!middle) return;
    const statistics::Verdict verdict = judge(*middle);
    if (verdict == statistics::Verdict::not_profitable) {
      not_profitable = *middle;
    } else if (verdict == statistics::Verdict::profitable) {
      profitable = *middle;
    } else {
      Place upper = *middle, lower = *middle;  // the undecided places that are nearest to the two ends
      for (int step = steps / 2; step > 0; --step)
        if (const auto place = halfway(not_profitable, upper))
          (judge(*place) == statistics::Verdict::not_profitable ? not_profitable : upper) = *place;
      for (int step = steps / 2; step > 0; --step)
        if (const auto place = halfway(lower, profitable))
          (judge(*place) == statistics::Verdict::profitable ? profitable : lower) = *place;
      return;
    }
  }
}

}  // namespace stakemine::game

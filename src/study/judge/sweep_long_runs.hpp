// SPDX-License-Identifier: Apache-2.0
/// Repeats the cells that the verdict of a sweep without a goal rests on, for longer (study/judge/long_run.hpp).
#pragma once

#include "study/judge/long_run.hpp"
#include "study/judge/sweep_ranking.hpp"

namespace stakemine::study {

struct SweepLongRuns {
  std::vector<NamedLongRun> cells{};
  std::string winner{};  ///< the name of the second option, if it overtakes the best one

  [[nodiscard]] bool has_tested_warm_up() const;
  /// As LongRun::revised(), for the ruling on the best option.
  [[nodiscard]] Ruling revised(Ruling ruling) const;
};

/// Repeats the two best options in their first, middle and last setting. Without a ranking, it repeats the cells with
/// the lowest and the highest figure. Requires all trials.
///
/// An *option* gives values to the axes that a designer chooses, and a *setting* to the other axes. The sum of their
/// cell numbers is the cell that combines them.
[[nodiscard]] SweepLongRuns repeat_cells(const SweepTrials& judged, const SweepRanking* ranking, SearchRuns& runs);

}  // namespace stakemine::study

// SPDX-License-Identifier: Apache-2.0
/// Repeats the cells that the verdict of a sweep without a goal rests on, for longer (study/judge/long_run.hpp).
#pragma once

#include "study/judge/long_run.hpp"
#include "study/judge/sweep_ranking.hpp"

namespace stakemine::study {

struct SweepLongRuns {
  std::vector<NamedLongRun> cells{};
  std::size_t cells_of_best = 0;  ///< so many of the first cells belong to the best option
  bool is_overtaken = false;      ///< whether the second option is better than the best one

  [[nodiscard]] bool has_tested_warm_up() const;
};

/// Estimates the figure of an option in the long run. \param value its estimate from the short runs of all its
/// settings. \param cells the figure of some of these settings, in their short and in their longer runs.
[[nodiscard]] double long_run_value(double value, std::span<const FigureDrift> cells);

/// Repeats the two best options in their first, middle and last setting. Without a ranking, it repeats the cells with
/// the lowest and the highest figure. Requires all trials.
///
/// An *option* gives values to the axes that a designer chooses, and a *setting* to the other axes. The sum of their
/// cell numbers is the cell that combines them.
[[nodiscard]] SweepLongRuns repeat_cells(const SweepTrials& judged, const SweepRanking* ranking, SearchRuns& runs);

}  // namespace stakemine::study

// SPDX-License-Identifier: Apache-2.0
/// Repeats the cells that the verdict of a sweep without a goal rests on, for longer (study/judge/long_run.hpp).
#pragma once

#include "report/answer/long_run_words.hpp"
#include "report/answer/sweep_ranking.hpp"

namespace stakemine::report {

struct SweepLongRuns {
  std::vector<NamedLongRun> cells{};
  std::string winner{};  ///< the name of the second option, if it overtakes the best one

  [[nodiscard]] bool has_tested_warm_up() const;
  /// As study::LongRun::revised(), for the ruling on the best option.
  [[nodiscard]] study::Ruling revised(study::Ruling ruling) const;
};

/// Repeats the two best options in their first, middle and last setting. Without a ranking, it repeats the cells with
/// the lowest and the highest figure. \param runs if given, it simulates what the report lacks.
[[nodiscard]] SweepLongRuns long_runs_of(const SweepReport& report, const JudgedSweep& judged,
                                         const std::optional<Ranking>& ranking, study::SearchRuns* runs = nullptr);

}  // namespace stakemine::report

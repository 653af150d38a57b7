// SPDX-License-Identifier: Apache-2.0
/// Repeats the best deviations for longer. A cost that is paid once, or a delay before a strategy can begin, makes it
/// unprofitable only in a short run.
#pragma once

#include "game/game_study.hpp"

#include <optional>
#include <span>

namespace stakemine::game {

/// Returns a strategy that certainly gains in longer runs (study/judge/run_length.hpp). These runs are in neither the
/// journal nor pairs.csv. \param honest_run of `rules`. \param strategies the first three are tried. \throws
/// Interrupted
[[nodiscard]] std::optional<LongRunGain> gain_in_long_run(const Study& study, const experiment::ExperimentConfig& rules,
                                                          const experiment::Summary& honest_run,
                                                          std::span<const Candidate> strategies);

}  // namespace stakemine::game

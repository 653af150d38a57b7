// SPDX-License-Identifier: Apache-2.0
/// Confirms that the best option of a sweep without a goal keeps its lead over the nearest one that is clearly worse.
#pragma once

#include "study/judge/sweep_long_runs.hpp"

namespace stakemine::study {

struct RankingCheck {
  /// Names what has decided the ruling.
  enum class Reason : std::uint8_t { none, lack_of_memory, own_failures, one_seed, rival_failures, lead };

  Doubts doubts{};
  Reason reason = Reason::none;
  FailedRuns failures{};  ///< those that the reason names
  /// The runs of the best option on slower hardware. It has any only if it sets a time limit.
  FailedRuns slower{};
  SweepLongRuns longer{};
};

/// Requires all trials of the sweep. \param estimates [cells] or empty.
[[nodiscard]] RankingCheck check_ranking(const SweepTrials& judged, const SweepRanking& ranking, SearchRuns& runs,
                                         std::span<const CellEstimate> estimates = {});

}  // namespace stakemine::study

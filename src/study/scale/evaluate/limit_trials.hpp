// SPDX-License-Identifier: Apache-2.0
/// Chooses the trials in which a scaling study removes one limit of its largest network. Each limit runs under the
/// first seed. Only those that may be the bottleneck get the other seeds.
#pragma once

#include "stakemine/study/limit_search.hpp"

#include "study/runs/search_runs.hpp"

namespace stakemine::study {

/// Tells which limits deserve all seeds. Ask it about the largest gains first.
class BottleneckRace {
 public:
  /// \param gain of the limit under the first seed.
  [[nodiscard]] bool is_contender(double gain) const;
  /// Enters the gain of a contender under all seeds.
  void enter(const SpeedFactor& factor);

 private:
  double best_ = 1;  // the largest gain whose interval lies above 1
};

/// Runs the chosen trials that are missing. Call it after those of the grid. \return whether all have a record.
[[nodiscard]] bool prepare_limit_trials(const ScaleStudy& study, SearchRuns& runs);
/// Whether the records have the whole grid, and all chosen trials.
[[nodiscard]] bool has_needed_trials(const ScaleStudy& study, std::span<const TrialRecord> records);

}  // namespace stakemine::study

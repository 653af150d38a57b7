// SPDX-License-Identifier: Apache-2.0
/// Lets the judge test the best design of a sweep file, and then the next best ones until one holds.
#pragma once

#include "study/judge/goal.hpp"
#include "study/judge/long_run.hpp"

namespace stakemine::study {

/// A design under seeds that the study has not used.
struct DesignCheck {
  std::size_t index = 0;                     ///< among the designs of the study
  Design design{}, slower{}, long_limits{};  ///< on each kind of Hardware; without runs if it was not needed
  Ruling ruling = Ruling::untested;
  std::shared_ptr<const LongRun> long_run{};  ///< only of the chosen design; may be null
};

struct SearchResult {
  PlanOutcome outcome = PlanOutcome::unfinished;
  std::vector<Design> designs{};  ///< in the order of the search
  /// The answer, or the closest design, or the best so far. Absent if none has a result.
  std::optional<std::size_t> chosen{};
  std::vector<DesignCheck> checks{};
  std::vector<std::size_t> axes_at_end{};  ///< the ranges at whose end the chosen design lies

  /// Returns the check of the design with this index, or null if the design has had none.
  [[nodiscard]] const DesignCheck* check_of(std::optional<std::size_t> index) const;
};

/// The functions by which the test reaches the study. They identify a design by its index.
struct DesignTools {
  std::function<experiment::ExperimentConfig(std::size_t)> config;
  /// Runs the design with this index, and appends the runs to the given Design. Returns false if some are missing.
  std::function<bool(std::size_t, Design&, SeedRange, Hardware)> fill;
  /// May add designs, and name one that avoids the failure of this check.
  std::function<std::optional<std::size_t>(const DesignCheck&)> propose{};
  std::optional<JudgeRules> old_rules{};  ///< present if the journal is from before 0.10.0
  SearchRuns* long_runs = nullptr;        ///< makes the longer runs; null: there are none
};

/// Adds the checks, and makes the design to use the chosen one. \param seeds the first new ones; all earlier ones are
/// the study's own. \return false if a run is missing.
[[nodiscard]] bool check_designs(const Goal& goal, SeedRange seeds, const DesignTools& tools, SearchResult& result);

}  // namespace stakemine::study

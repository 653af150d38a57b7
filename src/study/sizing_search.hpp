// SPDX-License-Identifier: Apache-2.0
/// The search of `stakemine plan` for the best design of a sweep file. Its steps depend only on the file and on the
/// results of runs, so that it can be followed again from its journal.
///
///  1. It runs designs that are spread over all axes, and then those that promise most (design_guide.hpp). When little
///     is promised, it tries the neighbouring choices of the best design. A design gets the first seed, and all seeds
///     only if it may be the best.
///  2. It moves the best design along each range, down to steps of 1 % or a whole number. It then tries values
///     across each axis, and goes on from a better design.
///  3. It searches briefly with each limit a tenth looser and tighter.
///  4. It checks the best design under new seeds. If that misses a condition, it steps back from the limit, and checks
///     again. The new design replaces the answer if it costs at most 3 % of the objective.
///  5. If an axis is a time limit, it checks the design on slower hardware too, and lengthens the limit until it holds.
#pragma once

#include "study/design_runs.hpp"
#include "study/goal.hpp"

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

namespace stakemine::study {

/// A design under seeds that the search has not used.
struct DesignCheck {
  std::size_t index = 0;  ///< among the designs of the search
  Design design{};
};

struct SearchResult {
  PlanOutcome outcome = PlanOutcome::unfinished;
  std::vector<Design> designs{};  ///< in the order of the search
  /// The answer, or the closest design, or the best so far. Absent if none has a result.
  std::optional<std::size_t> chosen{};
  std::vector<DesignCheck> checks{};  ///< the last one is that of the answer
  /// If the answer fails its check: a design that held under new seeds, but costs too much to replace it.
  std::optional<std::size_t> safer{};
  std::vector<std::size_t> axes_at_end{};   ///< the ranges at whose end the chosen design lies
  std::vector<DesignCheck> safer_checks{};  ///< of such designs; if there is `safer`, the last one is its check
  /// The runs of step 5: first with time limits that are far too long, then those of each design that it has tried.
  std::vector<DesignCheck> slower_checks{};
  bool has_margin = false;  ///< whether the last of these held

  /// Null if the design with this index was not run on slower hardware.
  [[nodiscard]] const DesignCheck* slower_check_of(std::optional<std::size_t> index) const;
  /// Whether this design held on slower hardware.
  [[nodiscard]] bool holds_if_slower(std::optional<std::size_t> index) const {
    return has_margin && slower_checks.back().index == index;
  }
};

/// The result is unfinished if `runs` lacks a run that the search needs.
[[nodiscard]] SearchResult search_designs(const Sweep& sweep, const Goal& goal, DesignRuns& runs);

}  // namespace stakemine::study

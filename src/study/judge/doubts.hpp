// SPDX-License-Identifier: Apache-2.0
/// Holds what confirm() has found against the answer of a study.
#pragma once

#include <cstdint>

namespace stakemine::study {

/// The result of the test on new seeds and slower hardware, from the worst to the best. From `by_chance` on, these runs
/// meet all conditions.
enum class Ruling : std::uint8_t {
  untested,
  refuted,        ///< they miss a condition
  no_margin,      ///< a time limit is too tight for slower hardware
  by_chance,      ///< inconclusive: a confidence interval reaches beyond a limit, or the seeds are too few for it
  too_few_seeds,  ///< the budget allows fewer seeds than any test of the wanted share of the runs needs
  rare_fault,     ///< the seeds are too few to rule out a rare fault
  same_draws,     ///< all seeds agree, so a rule of the user may ignore the seed
  confirmed,
};

/// Each test has a doubt of its own, so that none hides another.
struct Doubts {
  Ruling ruling = Ruling::untested;
  bool is_transient = false;  ///< the answer holds for the configured rounds, but not in longer runs
  /// Noise in the miners' speeds changes the answer. That still holds for the config, whose miners stay in step.
  bool is_in_step = false;
  bool lacks_runs = false;  ///< the study was interrupted before the end of these tests

  [[nodiscard]] bool is_confirmed() const { return ruling == Ruling::confirmed && !is_transient && !lacks_runs; }
};

}  // namespace stakemine::study

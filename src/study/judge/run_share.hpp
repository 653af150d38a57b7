// SPDX-License-Identifier: Apache-2.0
/// Decides from a sample of runs whether conditions hold in a share of all runs, such as 95 %.
#pragma once

#include "stakemine/input/range.hpp"

#include <cstddef>
#include <cstdint>

namespace stakemine::study {

/// No number of runs can show that conditions hold in all of them.
inline constexpr config::Range kLegalSharesOfRuns{
    .minimum = 0, .maximum = 1, .open_minimum = true, .open_maximum = true};

/// A study tests at most so many candidates. Each gets an equal part of the risk of 5 % (Bonferroni), so at most one
/// study in twenty confirms a candidate that misses the share.
inline constexpr std::size_t kMaxShareTests = 10;

/// Counts the runs in which conditions have held. The bounds are exact for the binomial distribution (Clopper and
/// Pearson 1934), provided that the number of runs was fixed before their results were known.
struct RunShare {
  std::uint64_t runs = 0;
  std::uint64_t held = 0;

  [[nodiscard]] std::uint64_t misses() const { return runs - held; }
  /// Whether the conditions have held in at least this share of these runs.
  [[nodiscard]] bool reaches(double share) const;
  /// The true share is below this with a probability of at most 5 % / kMaxShareTests.
  [[nodiscard]] double lower_bound() const;
  /// The upper end of the 95 % interval of the true share.
  [[nodiscard]] double upper_bound() const;
};

/// The most misses with which so many runs reach the share.
[[nodiscard]] std::uint64_t tolerated_misses(std::uint64_t runs, double share);
/// The fewest runs whose lower bound can reach the share. None of them may then miss.
[[nodiscard]] std::uint64_t fewest_seeds_for(double share);
/// The runs that a test gets if its budget allows them. They confirm most candidates that miss a third as often as the
/// share allows.
[[nodiscard]] std::uint64_t wanted_seeds_for(double share);

}  // namespace stakemine::study

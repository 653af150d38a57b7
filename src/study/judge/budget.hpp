// SPDX-License-Identifier: Apache-2.0
/// Divides the budget of `scale` among its questions. It counts simulated messages and not seconds, and each question
/// has a fixed share. So neither the threads nor an interruption can change an answer.
#pragma once

#include "stakemine/study/scale.hpp"

#include "study/runs/scale_record.hpp"

#include <algorithm>
#include <cmath>
#include <set>
#include <span>

namespace stakemine::study {

inline constexpr double kMinDefaultBudget = 1e7;

class Budget {
 public:
  Budget(const ScaleStudy& study, double messages_of_curve)
      : total_(std::max(kMinDefaultBudget, kCurvesOfBudget * messages_of_curve)) {
    const ScaleOptions& options = study.options();
    // `miniature` is the size of the small network that stands in for larger ones.
    const bool uses_only_real_sizes = options.miniature >= study.sizes().back();
    if (uses_only_real_sizes) total_ = INFINITY;
    if (options.budget) total_ = static_cast<double>(*options.budget);
  }

  /// Is infinite if the user has asked for real sizes throughout, and has set no budget.
  [[nodiscard]] double total() const { return total_; }
  /// For the first seeds of one design in one stage.
  [[nodiscard]] double of_sample() const { return total_ / kSamples; }
  /// For further seeds that confirm a design, for one longer run, or for the further changes in advice.json.
  [[nodiscard]] double of_extras() const { return total_ / kExtras; }
  /// For all climbs that lead to the finalists.
  [[nodiscard]] double of_climbs() const { return kClimbsShare * total_; }
  /// For the climbs at fewer nodes, for the trade-offs of one design, or for the single changes in advice.json.
  [[nodiscard]] double of_side_search() const { return total_ / kSideSearches; }

 private:
  static constexpr double kCurvesOfBudget = 25;  // the default budget, as a multiple of the messages of the curve
  static constexpr double kSamples = 100;
  static constexpr double kExtras = 25;
  static constexpr double kClimbsShare = 0.4;
  static constexpr double kSideSearches = 10;

  double total_;
};

/// Holds the share of one search. It pays once for each run that this search has asked for, even if another one has
/// simulated that run before, so its balance does not depend on the order of the searches.
class Account {
 public:
  explicit Account(double messages) : limit_(messages) {}

  void charge(std::span<const Probe> runs) {
    for (const Probe& run : runs)
      if (paid_.insert(run.trial).second) spent_ += std::round(run.simulated_messages);
  }
  [[nodiscard]] bool is_spent() const { return spent_ >= limit_; }
  [[nodiscard]] double spent() const { return spent_; }

 private:
  double limit_;
  double spent_ = 0;
  std::set<std::uint64_t> paid_;
};

/// Counts the messages of a whole run.
[[nodiscard]] inline double messages_of(const Probe& run) {
  return std::max(1.0, run.messages * run.rounds.value_or(1));
}

}  // namespace stakemine::study

// SPDX-License-Identifier: Apache-2.0
/// Confirms the best design of a plan or of a sweep with a goal, or else a safer one.
#pragma once

#include "study/judge/goal.hpp"
#include "study/judge/long_run.hpp"
#include "study/judge/noise.hpp"

#include <exception>

namespace stakemine::study {

/// Ends a search that was interrupted, or that has reached the end of its journal.
struct RunsAreMissing : std::exception {};

/// A design under seeds that the study has not used.
struct DesignCheck {
  std::size_t index = 0;                     ///< among the designs of the study
  Design design{}, slower{}, long_limits{};  ///< on each kind of Hardware; without runs if it was not needed
  JudgeRules rules{};
  Doubts doubts{};                            ///< only the chosen design has more than a ruling
  std::shared_ptr<const LongRun> long_run{};  ///< only of the chosen design; may be null

  /// The runs on slower hardware, if the design had any, and otherwise those on the described hardware.
  [[nodiscard]] const Design& judged() const { return slower.runs.empty() ? design : slower; }
};

struct SearchResult {
  PlanOutcome outcome = PlanOutcome::unfinished;
  std::vector<Design> designs{};  ///< in the order of the search; one that only a check has run has no runs here
  /// The answer, or the closest design, or the best so far. Absent if none has a result.
  std::optional<std::size_t> chosen{};
  std::vector<DesignCheck> checks{};
  std::vector<std::size_t> axes_at_end{};  ///< the ranges at whose end the chosen design lies
  /// The result of the same study with noise in the miners' speeds, if Doubts::is_in_step. Otherwise null.
  std::shared_ptr<const SearchResult> with_noise{};
  // Only a bisection sets these three.
  std::optional<std::size_t> neighbour{};  ///< the nearest design before boundary() that misses the goal
  bool is_monotonic = true;                ///< false if the first figure both rises and falls over the first values
  bool gave_up = false;                    ///< whether the neighbour is over 1 % away

  /// Whether the search has found designs, but new seeds have shown that none has the wanted share of the runs.
  [[nodiscard]] bool is_share_refuted() const { return outcome == PlanOutcome::out_of_reach && !checks.empty(); }
  /// Returns the check of the design with this index, or null if the design has had none.
  [[nodiscard]] const DesignCheck* check_of(std::optional<std::size_t> index) const;
  /// The check of the design to use: the last one that was confirmed, or else the last one whose runs met the
  /// conditions. Null if there is none.
  [[nodiscard]] const DesignCheck* best_check() const;
  /// The design that the search has chosen, before a check has replaced it by a safer one. Requires `chosen`.
  [[nodiscard]] const Design& boundary() const;
  /// The chosen design, with the runs of its check if it has no others. Requires `chosen`.
  [[nodiscard]] const Design& chosen_design() const;
};

/// Names the design to test after the last of SearchResult::checks. It may add that design to the result.
class Successors {
 public:
  virtual ~Successors() = default;

  /// Shows the judge those runs of the study that tell how much the first candidate may vary.
  virtual void teach(Judge& judge) = 0;
  /// Returns a safer design, if there is one. \throws RunsAreMissing
  virtual std::optional<std::size_t> safer(Judge& judge) = 0;
  /// Returns a design between the best confirmed one and a better one that has failed, if there is one.
  /// \throws RunsAreMissing
  virtual std::optional<std::size_t> bolder() = 0;
};

enum class PlanSteps : std::uint8_t { search, search_and_check };

/// The functions by which the test reaches the study. They identify a design by its index.
struct DesignTools {
  std::function<experiment::ExperimentConfig(std::size_t)> config;
  /// Runs the design with this index, and appends the runs to the given Design. Returns false if some are missing.
  std::function<bool(std::size_t, Design&, SeedRange, Hardware)> fill;
  /// Repeats the study with Speeds::noisy. The result is unfinished if runs are missing.
  std::function<SearchResult(PlanSteps)> repeat_with_noise;
  SearchRuns* long_runs = nullptr;       ///< makes the longer runs; null: there are none
  Speeds speeds = Speeds::as_described;  ///< of the configs
  std::uint64_t seeds = 1;               ///< of the study; the new ones follow them
};

/// Adds the checks to a result whose chosen design meets the goal, and chooses the design to use.
/// \return false if a run is missing.
[[nodiscard]] bool check_designs(const Goal& goal, const DesignTools& tools, Successors& successors,
                                 SearchResult& result);

}  // namespace stakemine::study

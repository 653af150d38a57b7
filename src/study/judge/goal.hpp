// SPDX-License-Identifier: Apache-2.0
/// The question of a plan or of a sweep with `least` or `most`. Only these functions decide whether runs meet it.
#pragma once

#include "stakemine/config/condition.hpp"
#include "stakemine/config/document.hpp"
#include "stakemine/experiment/judgement.hpp"
#include "stakemine/study/plan.hpp"

#include "study/judge/long_run.hpp"
#include "study/judge/useful_work.hpp"
#include "study/runs/run_view.hpp"

#include <compare>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

namespace stakemine::study {

struct GoalFigure {
  std::string name{};      ///< as in the file
  std::string path{};      ///< in summary.json, without a slash at its beginning
  std::size_t metric = 0;  ///< its index among the sweep's metrics
};

struct Requirement {
  GoalFigure figure{};
  std::string text{};  ///< as in the file
  config::Condition condition{};
  bool is_implied = false;  ///< the user has not written it
  /// If present, the figure is the share by which a design does less of this work than `most_work`.
  std::optional<WorkMeasure> work{};
  std::shared_ptr<double> most_work{};  ///< all variants of a goal share it

  [[nodiscard]] bool is_upper_limit() const;
  [[nodiscard]] bool holds(double value) const;
  /// The distance of a value from the limit, as a share of the larger of the two; from 1 to 2 if the signs differ.
  [[nodiscard]] double distance(double value) const;
};

struct Goal {
  PlanGoal direction = PlanGoal::least;
  StudyMetrics metrics{};  ///< lists the metrics that each run records
  GoalFigure objective{};  ///< has no path in a plan of one field, whose objective is Design::number
  std::vector<Requirement> requirements{};
  /// The share of the runs that must meet all requirements, except those on useful work. Absent: their means must.
  std::optional<double> in_runs{};

  /// The same goal for another search, which compares the useful work of its own designs.
  [[nodiscard]] Goal for_new_search() const;
  /// The same goal with another limit for one requirement.
  [[nodiscard]] Goal with_limit(std::size_t requirement, double limit) const;
  /// The same with a limit that is looser by this share of itself, or tighter if the share is negative.
  [[nodiscard]] Goal loosened(std::size_t requirement, double share) const;
  /// By how much the first value of the objective is better than the second, as a share of the second.
  [[nodiscard]] double gain(double value, double other) const;
};

/// Describes how the designs of a study differ.
struct Variation {
  std::vector<std::vector<std::string>> paths;  ///< of the fields
  bool is_one_number = false;
  bool has_stop = false;            ///< whether the config has "stop_when"
  bool has_counted_quorum = false;  ///< whether its `quorum` is a count
  bool has_ratings = false;         ///< whether validators rate the miners
};

/// Appends the requirements that a user need not write: a design reaches its "stop_when", and does nearly as much work
/// as the others.
void add_implied_requirements(Goal& goal, const Variation& variation);

/// The answer says what a limit costs that is this much looser or tighter.
inline constexpr double kLimitStep = 0.1;

/// Whether a run with this outcome finished its rounds with updates, and did not diverge.
[[nodiscard]] bool has_worked(experiment::Outcome outcome);
[[nodiscard]] bool has_worked(const RunView& run);

/// A value for each axis, and the runs with these values.
struct Design {
  std::vector<std::string> labels{};        ///< [axes]
  std::vector<config::Override> changes{};  ///< those of the axes
  std::string refusal{};                    ///< why the config does not accept it; empty if it does
  std::vector<RunView> runs{};
  bool has_all_seeds = false;  ///< it has run under every seed of the study
  double number = 0;           ///< in a plan of one field: its value, in base units

  /// The estimate of a metric (figure_estimate.hpp). Absent without runs, or if one of them has no finite value.
  [[nodiscard]] std::optional<double> mean(std::size_t metric) const;
  /// The same, but it may be infinite.
  [[nodiscard]] std::optional<double> pooled(std::size_t metric) const;
  /// The same with its interval. Requires that it is present.
  [[nodiscard]] FigureEstimate estimate(std::size_t metric) const;
  /// The values of the runs that have one.
  [[nodiscard]] std::vector<Observation> observations(std::size_t metric) const;
  /// Says how the seeds of a metric combine. Requires a run.
  [[nodiscard]] FigureKind kind(std::size_t metric) const { return runs.front().metrics->at(metric).traits.kind; }
  /// The mean of the work that its runs have done, by this measure.
  [[nodiscard]] double mean_work(const WorkMeasure& measure) const;
};

/// Sets Requirement::most_work from the designs that have a result under all seeds.
void find_most_work(const Goal& goal, std::span<const Design> designs);

/// The figure that a requirement limits; absent if a run lacks it. It is the mean, or with Goal::in_runs the worst
/// value among the best runs that make up this share.
[[nodiscard]] std::optional<double> figure_in(const Goal& goal, const Design& design, const Requirement& requirement);

/// The objective, followed by the figure of each requirement.
using Criteria = std::vector<double>;
/// Absent if a run has not worked or lacks one of the figures, unless Goal::in_runs tolerates that many misses.
[[nodiscard]] std::optional<Criteria> criteria_of(const Goal& goal, const Design& design);

/// Orders designs, the best first.
struct Standing {
  enum class Tier : std::uint8_t { meets, misses, has_no_result };
  Tier tier = Tier::has_no_result;
  double distance = 0;   ///< the sum over the requirements that it misses
  double objective = 0;  ///< negated if more is better

  [[nodiscard]] bool meets() const { return tier == Tier::meets; }
  auto operator<=>(const Standing&) const = default;
};
[[nodiscard]] Standing standing_of(const Goal& goal, const std::optional<Criteria>& criteria);
[[nodiscard]] Standing standing_of(const Goal& goal, const Design& design);
/// The indices of the requirements that these figures miss.
[[nodiscard]] std::vector<std::size_t> missed_requirements(const Goal& goal, const Criteria& criteria);

/// Tells a search in which ways a design misses the goal, even if it has no result.
struct Misses {
  bool has_failed = false;  ///< a run has not worked
  std::uint64_t bits = 0;   ///< bit 0 for that or a missed implied condition; bit i + 1 for the written condition i
  double distance = 0;      ///< the sum over the written conditions
};
[[nodiscard]] Misses misses_of(const Goal& goal, const Design& design);

/// Returns one constraint for each requirement. A last one says whether the design has a result at all.
[[nodiscard]] Sample sample_of(const Goal& goal, const Design& design);

/// The objective, the conditions that the user has written, and the loss that may hide behind them.
[[nodiscard]] std::vector<WatchedFigure> watched_figures(const Goal& goal);

/// The best design with all seeds that meets the goal, or else the closest. Absent if none has a result.
[[nodiscard]] std::optional<std::size_t> best_design(const Goal& goal, std::span<const Design> designs);

}  // namespace stakemine::study

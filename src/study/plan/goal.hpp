// SPDX-License-Identifier: Apache-2.0
/// The question of a sweep file with `least` or `most`, and how designs are judged by it. A sweep judges its cells with
/// these functions, and a plan the designs that it has tried.
#pragma once

#include "stakemine/config/condition.hpp"
#include "stakemine/config/document.hpp"
#include "stakemine/experiment/judgement.hpp"
#include "stakemine/study/plan.hpp"
#include "stakemine/study/sweep_config.hpp"

#include "study/judge/figure_estimate.hpp"
#include "study/judge/useful_work.hpp"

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
  std::size_t metric = 0;  ///< its place among the sweep's metrics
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
  GoalFigure objective{};
  std::vector<Requirement> requirements{};

  /// The same goal with another limit for one requirement.
  [[nodiscard]] Goal with_limit(std::size_t requirement, double limit) const;
  /// The same with a limit that is looser by this share of itself, or tighter if the share is negative.
  [[nodiscard]] Goal loosened(std::size_t requirement, double share) const;
  /// By how much the first value of the objective is better than the second, as a share of the second.
  [[nodiscard]] double gain(double value, double other) const;
};

/// The answer says what a limit costs that is this much looser or tighter.
inline constexpr double kLimitStep = 0.1;

struct DesignRun {
  std::uint64_t seed = 0;
  std::string failure{};  ///< empty if the run has a result
  experiment::Outcome outcome = experiment::Outcome::completed;
  std::vector<std::optional<double>> values{};  ///< begins with the sweep's metrics
  std::uint64_t row = 0;                        ///< in the study's table, from 0
  double lost_share = 0;                        ///< stands in for the useful work that older journals lack
  std::vector<experiment::KeyFigure> key_figures{};
  std::vector<experiment::RunNote> notes{};
  std::vector<experiment::KeyFigure> figures{};  ///< as in TrialRecord

  [[nodiscard]] static DesignRun of(const TrialRecord& record, std::uint64_t seed);
  /// Whether it finished its rounds with updates, and did not diverge.
  [[nodiscard]] bool has_worked() const;
};

/// A value for each axis, and the runs with these values.
struct Design {
  std::vector<std::string> labels{};        ///< [axes]
  std::vector<config::Override> changes{};  ///< those of the axes
  std::string refusal{};                    ///< why the config does not accept it; empty if it does
  std::vector<DesignRun> runs{};
  bool has_all_seeds = false;
  std::vector<FigureKind> poolings{};  ///< [metrics]; a metric without one has a plain mean

  /// The estimate of a metric (figure_estimate.hpp). Absent without runs, or if one of them has no finite value.
  [[nodiscard]] std::optional<double> mean(std::size_t metric) const;
  /// The same with its interval. Requires that it is present.
  [[nodiscard]] FigureEstimate estimate(std::size_t metric) const;
  /// The values of the runs that have one.
  [[nodiscard]] std::vector<Observation> observations(std::size_t metric) const;
  [[nodiscard]] FigureKind kind(std::size_t metric) const {
    return metric < poolings.size() ? poolings[metric] : FigureKind::plain;
  }
  [[nodiscard]] double mean_work(const WorkMeasure& measure) const;
};

/// [metrics]
[[nodiscard]] std::vector<FigureKind> poolings_of(const SweepConfig& sweep);

/// Sets Requirement::most_work from the designs that have a result under all seeds.
void find_most_work(Goal& goal, std::span<const Design> designs);

/// The objective, followed by the figure of each requirement.
using Criteria = std::vector<double>;
/// Absent if a run has not worked or lacks one of the figures.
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

/// The best design with all seeds that meets the goal, or else the closest. Absent if none has a result.
[[nodiscard]] std::optional<std::size_t> best_design(const Goal& goal, std::span<const Design> designs);

/// What one requirement costs.
struct TradeOff {
  /// Whether the chosen design is within 1 % of the limit, or a clearly better one misses only this requirement.
  bool binds = false;
  /// The best designs that meet the goal if the limit is moved by kLimitStep.
  std::optional<std::size_t> looser{}, tighter{};
};
/// \param chosen the figures of a design that meets the goal. \return [requirements]
[[nodiscard]] std::vector<TradeOff> trade_offs_of(const Goal& goal, std::span<const Design> designs,
                                                  const Criteria& chosen);

}  // namespace stakemine::study

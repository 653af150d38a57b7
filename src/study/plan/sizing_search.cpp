// SPDX-License-Identifier: Apache-2.0
#include "study/plan/sizing_search.hpp"

#include "study/judge/next_best_designs.hpp"
#include "study/judge/trade_offs.hpp"
#include "study/plan/design_guide.hpp"
#include "study/plan/design_space.hpp"
#include "study/plan/sizing_steps.hpp"

#include <algorithm>
#include <cmath>
#include <functional>
#include <numbers>
#include <numeric>
#include <utility>

namespace stakemine::study {
namespace {

// So many designs are proposed together. The number must not depend on the threads, since the result would.
constexpr std::size_t kDesignsAtOnce = 4;
// A design that is expected to gain less than this share is not worth a run.
constexpr double kMinPromise = 1e-3;

// Returns after how many designs the exploration ends: a sixth of a grid that has five values for each range.
std::size_t max_explored_designs(const DesignSpace& space) {
  constexpr double kValuesOfRange = 5;
  constexpr double kShare = 1.0 / 6;
  constexpr double kMin = 64;
  constexpr double kMax = 200;
  double cells = 1;
  for (const SearchAxis& axis : space.axes())
    cells *= axis.is_range() ? kValuesOfRange : static_cast<double>(axis.choices());
  return static_cast<std::size_t>(std::clamp(kShare * cells, kMin, kMax));
}

// Returns points that differ from the centre on one axis, spread over its whole length. Each pass has other ones.
std::vector<DesignPoint> points_across(const DesignSpace& space, const DesignPoint& centre, std::size_t pass) {
  constexpr std::size_t kPerAxis = 8;
  // Shift the grid by the golden ratio in each pass, so that its points fall between those of the earlier passes.
  const double offset = std::fmod(0.5 + std::numbers::phi * static_cast<double>(pass), 1);
  std::vector<DesignPoint> points;
  for (std::size_t axis = 0; axis < centre.size(); ++axis) {
    for (std::size_t i = 0; i < kPerAxis; ++i) {
      const double position = (static_cast<double>(i) + offset) / kPerAxis;
      DesignPoint point = centre;
      point[axis] = space.axes()[axis].value_at(position);
      const bool is_repeated = !points.empty() && point == points.back();
      if (!is_repeated) points.push_back(std::move(point));
    }
  }
  return points;
}

// The standard error of the mean of a metric.
double error_of_mean(const Design& design, std::size_t metric) {
  // Get one number for each run, such that their mean is the estimate even if the metric is a ratio.
  const std::vector<double> values = linearised(design.kind(metric), design.observations(metric));
  return statistics::standard_deviation(values).value_or(0) / std::sqrt(static_cast<double>(values.size()));
}

}  // namespace

SearchResult SizingSearch::run() && {
  try {
    explore();
    polish(goal_);
    search_across_axes();
    if (is_met(goal_)) {
      try_other_limits();
      polish(goal_);
    }
    result_.chosen = best(goal_);
    if (is_met(goal_) && task_->steps == PlanSteps::search_and_check) check();
    conclude();
  } catch (const RunsAreMissing&) {
    // Leave the result unfinished, with the best design so far.
    result_.chosen = best(goal_);
    result_.checks.clear();
  }
  return std::move(result_);
}

// Tries the best design with each neighbouring choice on each axis. Returns whether any of these points was new.
bool SizingSearch::try_neighbouring_choices() {
  const std::optional<std::size_t> leader = best(goal_);
  if (!leader) return false;
  const DesignPoint& centre = points_[*leader];
  std::vector<DesignPoint> points;
  for (std::size_t axis = 0; axis < space_.axes().size(); ++axis) {
    for (const double value : space_.axes()[axis].neighbours(centre[axis])) {
      points.push_back(centre);
      points.back()[axis] = value;
    }
  }
  const bool has_new_points = try_points(points);
  update_best(goal_);
  return has_new_points;
}

// Tries points that are spread over the whole space. If the config refuses them all, it tries a cell of the sweep
// that is known to be valid.
void SizingSearch::try_first_points() {
  const std::size_t axis_count = space_.axes().size();
  const std::size_t point_count = 2 * axis_count + kDesignsAtOnce;
  std::vector<DesignPoint> points;
  while (points.size() < point_count) points.push_back(space_.next_point());
  try_points(points);
  if (designs_run_ == 0) {
    const std::vector<std::size_t> valid_cell = sweep_->points(sweep_->valid_cell());
    DesignPoint valid_point;
    for (std::size_t axis = 0; axis < axis_count; ++axis)
      valid_point.push_back(space_.axes()[axis].value_of(valid_cell[axis]));
    try_points({valid_point});
  }
  update_best(goal_);
}

SizingSearch::ProposedBatch SizingSearch::propose_batch() {
  guide_.learn(points_, result_.designs);
  ProposedBatch batch;
  while (batch.points.size() < kDesignsAtOnce) {
    const std::optional<DesignGuide::Proposal> proposal = guide_.propose(goal_);
    if (!proposal) break;
    if (batch.points.empty()) batch.first_promise = proposal->promise;
    batch.points.push_back(proposal->point);
  }
  return batch;
}

// Runs the designs that promise most, batch after batch, until they promise little or the budget is used up.
void SizingSearch::explore() {
  constexpr std::size_t kMinPerAxis = 8;
  constexpr std::size_t kQuietBatches = 2;
  try_first_points();
  const std::size_t min_runs = kMinPerAxis * space_.axes().size();
  const std::size_t max_runs = max_explored_designs(space_);
  // Limit the points as well. Designs that the config refuses cost no run, but the models grow with them.
  const std::size_t max_points = 2 * max_runs;
  std::size_t quiet_batches = 0;  // the last batches in a row that promised little
  while (designs_run_ < max_runs && points_.size() < max_points) {
    const bool has_converged = quiet_batches >= kQuietBatches && designs_run_ >= min_runs;
    if (has_converged) {
      // End here, unless the best design has untried neighbours. After those, the guide gets one more batch.
      const bool has_new_neighbours = try_neighbouring_choices();
      if (!has_new_neighbours) return;
      quiet_batches = kQuietBatches - 1;
    }
    const ProposedBatch batch = propose_batch();
    const bool has_new_points = try_points(batch.points);
    if (!has_new_points) return;
    const bool is_quiet = batch.first_promise < kMinPromise;
    quiet_batches = is_quiet ? quiet_batches + 1 : 0;
    update_best(goal_);
  }
  try_neighbouring_choices();
}

// Moves the best design in one direction of a range, until the finest step gains nothing. Each move is three times as
// long as the last, until one gains nothing. Each is then half as long, down to the finest step. The moves grow again
// after two finest steps have gained.
void SizingSearch::slide(const Goal& goal, std::size_t axis, double direction) {
  constexpr double kGrowth = 3;
  constexpr int kGainsBeforeGrowth = 2;
  double steps = 1;       // the length of the move, in finest steps
  int gains_to_wait = 0;  // so many moves of one step must gain before the move may grow again
  while (true) {
    const std::optional<std::size_t> leader = best(goal);
    if (!leader) return;
    DesignPoint point = points_[*leader];
    point[axis] = space_.axes()[axis].moved(point[axis], direction * steps);
    try_points({point});
    update_best(goal);

    const bool has_gained = best(goal) != leader;
    const bool is_finest_step = steps == 1;
    if (!has_gained) {
      if (is_finest_step) return;
      gains_to_wait = kGainsBeforeGrowth;
    } else if (is_finest_step && gains_to_wait > 0) {
      --gains_to_wait;
    }
    const bool is_shrinking = gains_to_wait > 0;
    steps = is_shrinking ? std::ceil(steps / 2) : steps * kGrowth;
  }
}

void SizingSearch::slide_along_ranges(const Goal& goal) {
  for (std::size_t axis = 0; axis < space_.axes().size(); ++axis) {
    if (!space_.axes()[axis].is_range()) continue;
    for (const double direction : {-1.0, 1.0}) slide(goal, axis, direction);
  }
}

// Slides the best design along all ranges twice, because a move along one range can create slack for another. Further
// passes would only make tiny steps along a limit.
void SizingSearch::polish(const Goal& goal) {
  constexpr int kMaxPasses = 2;
  for (int pass = 0; pass < kMaxPasses; ++pass) slide_along_ranges(goal);
}

// Runs a few designs that promise most for goals with other limits.
void SizingSearch::search_briefly(const std::vector<Goal>& goals) {
  constexpr int kPasses = 4;
  constexpr double kMinBriefPromise = 5 * kMinPromise;
  for (int pass = 0; pass < kPasses; ++pass) {
    guide_.learn(points_, result_.designs);
    std::vector<DesignPoint> points;
    for (const Goal& goal : goals) {
      const std::optional<DesignGuide::Proposal> proposal = guide_.propose(goal);
      if (proposal && proposal->promise >= kMinBriefPromise) points.push_back(proposal->point);
    }
    const bool has_new_points = try_points(points);
    if (!has_new_points) break;
  }
  for (const Goal& goal : goals) update_best(goal);
  update_best(goal_);
}

// Tries designs that are far from the best one, and goes on from a better one. A figure can jump, for example where
// one slow miner decides. The fitted models and short moves miss a better design beyond such a jump.
void SizingSearch::search_across_axes() {
  constexpr std::size_t kMaxPasses = 8;
  const std::size_t max_explored = max_explored_designs(space_);
  for (std::size_t pass = 0; pass < kMaxPasses; ++pass) {
    const std::optional<std::size_t> leader = best(goal_);
    if (!leader) return;
    std::vector<DesignPoint> points = points_across(space_, points_[*leader], pass);
    std::erase_if(points, [this](const DesignPoint& point) { return was_tried(point); });

    // Stop at the budget: 1.5 times that of the exploration, or 3 times while no design meets the goal. To say
    // wrongly that none does is the worst answer.
    const std::size_t max_runs = is_met(goal_) ? 3 * max_explored / 2 : 3 * max_explored;
    if (designs_run_ + points.size() > max_runs) return;
    try_points(points);
    update_best(goal_);

    const bool has_leader_held = is_met(goal_) && best(goal_) == leader;
    if (has_leader_held) return;
    search_briefly({goal_});
    if (best(goal_) != leader) polish(goal_);
  }
}

// Tries the best design with one range at a time moved by 10 % and 15 %, up and down. The limits of these goals have
// moved by about as much, so such a design often meets one that the guide's models are too rough to find.
void SizingSearch::try_nearby_designs(const std::vector<Goal>& goals) {
  const std::optional<std::size_t> leader = best(goal_);
  if (!leader || goals.empty()) return;
  const DesignPoint& centre = points_[*leader];
  std::vector<DesignPoint> points;
  for (std::size_t axis = 0; axis < space_.axes().size(); ++axis) {
    const SearchAxis& range = space_.axes()[axis];
    if (!range.is_range()) continue;
    for (const double share : {-1.5 * kLimitStep, -kLimitStep, kLimitStep, 1.5 * kLimitStep}) {
      // Going through the position rounds the value, and keeps it within the range.
      const double position = range.position(centre[axis] * (1 + share));
      points.push_back(centre);
      points.back()[axis] = range.value_at(position);
    }
  }
  try_points(points);
  for (const Goal& goal : goals) update_best(goal);
  update_best(goal_);
}

// Searches briefly with each written limit a tenth looser and tighter, so that the answer can say what it costs.
void SizingSearch::try_other_limits() {
  std::vector<Goal> goals;
  for (std::size_t i = 0; i < goal_.requirements.size(); ++i) {
    if (goal_.requirements[i].is_implied) continue;
    for (const double share : {kLimitStep, -kLimitStep}) goals.push_back(goal_.loosened(i, share));
  }
  search_briefly(goals);
  try_nearby_designs(goals);

  // Refine each answer that differs from the main one. A design that the models have proposed for another limit may
  // be far from the best one for it.
  const std::size_t max_runs = 2 * max_explored_designs(space_);
  for (const Goal& goal : goals) {
    const bool has_other_answer = is_met(goal) && best(goal) != best(goal_);
    if (has_other_answer && designs_run_ < max_runs) slide_along_ranges(goal);
  }
  update_best(goal_);
}

// Searches again with stricter limits, and returns the best design for them. Each limit that has failed the check
// moves by the difference between the study's seeds and the new ones, plus four standard errors.
// \param stricter receives the moved limits, and keeps its other ones from earlier calls.
std::optional<std::size_t> SizingSearch::with_more_slack(Goal& stricter, const DesignCheck& failed) {
  constexpr double kErrorsOfSlack = 4;
  // Read the design's figures twice: `failed` has its runs under new seeds, and `result_` those of the search.
  const std::optional<Criteria> on_new_seeds = criteria_of(goal_, failed.design);
  const std::optional<Criteria> on_old_seeds = criteria_of(goal_, result_.designs[failed.index]);
  if (!on_new_seeds || !on_old_seeds) return std::nullopt;
  const Sample sample = sample_of(goal_, failed.design);
  for (std::size_t i = 0; i < goal_.requirements.size(); ++i) {
    // A Ruling is the outcome of a test, and a greater one is better. The whole design has the ruling of `failed`.
    const bool has_caused_failure = sample.constraints[i].ruling() <= failed.doubts.ruling;
    if (!has_caused_failure) continue;
    const Requirement& requirement = goal_.requirements[i];
    const std::size_t criterion = i + 1;  // Criterion 0 is the objective.
    double slack = std::abs((*on_new_seeds)[criterion] - (*on_old_seeds)[criterion]);
    const bool is_on_useful_work = requirement.work.has_value();  // Such a requirement has no metric.
    if (!is_on_useful_work) slack += kErrorsOfSlack * error_of_mean(failed.design, requirement.figure.metric);
    // Move the limit from where the original goal has it, so that the shifts of several calls do not add up.
    const double shift = requirement.is_upper_limit() ? -slack : slack;
    stricter = stricter.with_limit(i, requirement.condition.limit + shift);
  }
  search_briefly({stricter});
  if (is_met(stricter)) polish(stricter);
  return best(stricter);  // If no design leaves that much slack, the closest one may still hold.
}

// Tries the point with a margin on each of its time limits, and returns the index of that design.
std::size_t SizingSearch::with_longer_limits(DesignPoint point) {
  for (std::size_t axis = 0; axis < point.size(); ++axis) point[axis] = space_.axes()[axis].with_margin(point[axis]);
  return index_after_trying(point);
}

// Tries the confirmed design with each range moved halfway to the rejected one, and returns the index of that design.
std::size_t SizingSearch::halfway(std::size_t rejected, std::size_t confirmed) {
  DesignPoint point = points_[confirmed];
  for (std::size_t axis = 0; axis < point.size(); ++axis) {
    const SearchAxis& range = space_.axes()[axis];
    if (!range.is_range()) continue;
    point[axis] = range.value_at(std::midpoint(range.position(points_[rejected][axis]), range.position(point[axis])));
  }
  return index_after_trying(point);
}

std::size_t SizingSearch::index_after_trying(const DesignPoint& point) {
  try_points({point});
  const auto found = std::ranges::find(points_, point);
  return static_cast<std::size_t>(found - points_.begin());
}

// Lets the judge test the chosen design on new seeds, and proposes a safer design after each test that fails.
void SizingSearch::check() {
  Goal stricter = goal_;
  const auto propose = [&](const DesignCheck& failed) -> std::optional<std::size_t> {
    // Lengthen the time limits if slower hardware has caused the failure. Otherwise tighten the goal.
    const bool has_slower_runs = !failed.slower.runs.empty();
    const bool fails_only_if_slower =
        has_slower_runs && ruling_on(sample_of(goal_, failed.design)) == Ruling::confirmed;
    if (fails_only_if_slower || failed.doubts.ruling == Ruling::no_margin)
      return with_longer_limits(points_[failed.index]);
    return with_more_slack(stricter, failed);
  };
  const DesignTools tools = tools_of_plan(*task_, result_);
  NextBestDesigns successors{
      goal_, tools, result_, {.safer = propose, .between = std::bind_front(&SizingSearch::halfway, this)}};
  const bool has_all_runs = check_designs(goal_, tools, successors, result_);
  if (!has_all_runs) throw RunsAreMissing{};
}

// Sets the outcome, and lists the ranges at whose end the chosen design lies.
void SizingSearch::conclude() {
  if (result_.is_share_refuted()) return;
  result_.outcome = PlanOutcome::out_of_reach;
  if (!result_.chosen) return;
  const std::vector<SearchAxis>& axes = space_.axes();
  const DesignPoint& point = points_[*result_.chosen];
  for (std::size_t axis = 0; axis < axes.size(); ++axis)
    if (axes[axis].is_at_end(point[axis])) result_.axes_at_end.push_back(axis);
  const std::optional<Criteria> criteria = criteria_of(goal_, result_.designs[*result_.chosen]);
  if (!criteria || !standing_of(goal_, criteria).meets()) return;

  // The design is at a bound if it lies at an end of every range, and no condition keeps it from being better.
  const auto range_count = std::ranges::count_if(axes, &SearchAxis::is_range);
  const bool is_at_all_ends = range_count > 0 && std::ssize(result_.axes_at_end) == range_count;
  const bool is_at_bound = is_at_all_ends && std::ranges::none_of(trade_offs_of(goal_, result_), &TradeOff::binds);
  result_.outcome = is_at_bound ? PlanOutcome::at_bound : PlanOutcome::found;
}

SearchResult search_designs(const PlanTask& task) {
  return SizingSearch{task}.run();
}

}  // namespace stakemine::study

// SPDX-License-Identifier: Apache-2.0
#include "study/plan/sizing_search.hpp"

#include "study/judge/trade_offs.hpp"
#include "study/plan/design_guide.hpp"
#include "study/plan/design_space.hpp"

#include <algorithm>
#include <cmath>
#include <exception>
#include <numbers>
#include <utility>

namespace stakemine::study {
namespace {

// So many designs are proposed together. The number must not depend on the threads, since the result would.
constexpr std::size_t kDesignsAtOnce = 4;
// A design that is expected to gain less than this share is not worth a run.
constexpr double kLeastPromise = 1e-3;

// Ends a search that was interrupted, or that has reached the end of its journal.
struct RunsAreMissing : std::exception {};

// The exploration ends after so many designs: a sixth of a grid that has five values for each range.
std::size_t most_explored(const DesignSpace& space) {
  constexpr double kValuesOfRange = 5, kShare = 1.0 / 6, kFewest = 64, kMost = 200;
  double cells = 1;
  for (const SearchAxis& axis : space.axes())
    cells *= axis.is_range() ? kValuesOfRange : static_cast<double>(axis.choices());
  return static_cast<std::size_t>(std::clamp(kShare * cells, kFewest, kMost));
}

// Points that differ from this one on one axis, spread over its whole length. Each pass has other ones.
std::vector<DesignPoint> points_across(const DesignSpace& space, const DesignPoint& centre, std::size_t pass) {
  constexpr std::size_t kPerAxis = 8;
  const double offset = std::fmod(0.5 + std::numbers::phi * static_cast<double>(pass), 1);
  std::vector<DesignPoint> points;
  for (std::size_t axis = 0; axis < centre.size(); ++axis)
    for (std::size_t i = 0; i < kPerAxis; ++i) {
      DesignPoint point = centre;
      point[axis] = space.axes()[axis].value_at((static_cast<double>(i) + offset) / kPerAxis);
      if (points.empty() || point != points.back()) points.push_back(std::move(point));
    }
  return points;
}

// The standard error of the mean of a metric.
double error_of_mean(const Design& design, std::size_t metric) {
  const double mean = design.mean(metric).value_or(0), count = static_cast<double>(design.runs.size());
  double squares = 0;
  for (const double value : linearised(design.kind(metric), design.observations(metric)))
    squares += std::pow(value - mean, 2);
  return std::sqrt(squares / (count - 1) / count);
}

class SizingSearch {
 public:
  SizingSearch(const Sweep& sweep, const Goal& goal, DesignRuns& runs)
      : sweep_(&sweep),
        goal_(goal),
        runs_(&runs),
        seeds_(sweep.sweep_config().repetitions),
        space_(sweep),
        guide_(goal, space_) {}

  SearchResult run(const std::optional<JudgeRules>& old_rules) && {
    try {
      explore();
      polish(goal_);
      widen();
      if (is_met(goal_)) {
        try_other_limits();
        polish(goal_);
      }
      result_.chosen = best(goal_);
      if (is_met(goal_)) check(old_rules);
      conclude();
    } catch (const RunsAreMissing&) {
      result_.chosen = best(goal_);
      result_.checks.clear();
    }
    return std::move(result_);
  }

 private:
  [[nodiscard]] std::optional<std::size_t> best(const Goal& goal) const { return best_design(goal, result_.designs); }

  [[nodiscard]] Standing best_standing(const Goal& goal) const {
    const std::optional<std::size_t> index = best(goal);
    return index ? standing_of(goal, result_.designs[*index]) : Standing{};
  }

  [[nodiscard]] bool is_met(const Goal& goal) const { return best_standing(goal).meets(); }

  void fill(const std::vector<WantedRuns>& wanted) {
    if (!runs_->fill(goal_.layout, wanted)) throw RunsAreMissing{};
  }

  // Runs the first seed of the points that are new. Returns whether there were any.
  bool try_points(const std::vector<DesignPoint>& points) {
    const std::size_t before = points_.size();
    for (const DesignPoint& point : points) {
      if (std::ranges::find(points_, point) != points_.end()) continue;
      points_.push_back(point);
      Design& design = result_.designs.emplace_back(space_.design_at(point));
      design.refusal = sweep_->refusal_of(design.changes);
    }
    std::vector<WantedRuns> wanted;
    for (std::size_t i = before; i < points_.size(); ++i)
      if (result_.designs[i].refusal.empty()) wanted.push_back({.design = &result_.designs[i]});
    fill(wanted);
    for (const WantedRuns& one : wanted) one.design->has_all_seeds = seeds_ == 1;
    designs_run_ += wanted.size();
    return points_.size() > before;
  }

  // The useful work of each design is compared with that of the design that does most, so this reference needs all
  // seeds. It is chosen by the first seed. If it does less under the other seeds, a few of its rivals get all seeds
  // too.
  void measure_most_work(const WorkMeasure& measure) {
    constexpr double kLeastLead = 1.01;
    const auto first_work = [&](const Design& design) {
      return criteria_of(goal_, design) ? Design{.runs = {design.runs.front()}}.mean_work(measure) : 0;
    };
    for (;;) {
      Design* rival = nullptr;
      double of_rival = 0, most_first = 0, most_mean = 0;
      for (Design& design : result_.designs) {
        const double work = first_work(design);
        if (design.has_all_seeds && work > 0) {
          most_first = std::max(most_first, work);
          most_mean = std::max(most_mean, design.mean_work(measure));
        } else if (work > of_rival) {
          rival = &design;
          of_rival = work;
        }
      }
      if (rival == nullptr) return;
      if (of_rival <= kLeastLead * most_first) {
        if (of_rival <= kLeastLead * most_mean || rivals_left_ == 0) return;
        --rivals_left_;
      }
      fill({{.design = rival, .first = 1, .count = seeds_ - 1}});
      rival->has_all_seeds = true;
    }
  }

  // The reference for useful work must not change once a design has been chosen.
  void complete(const Goal& goal) {
    complete_likely_designs(goal);
    if (result_.chosen) return;
    for (const Requirement& requirement : goal_.requirements)
      if (requirement.work) measure_most_work(*requirement.work);
    find_most_work(goal_, result_.designs);
    complete_likely_designs(goal);
  }

  // Gives all seeds to each design that may be better than the best one that has them, the most likely first.
  void complete_likely_designs(const Goal& goal) {
    constexpr double kDeviations = 2;
    while (seeds_ > 1) {
      const SeedCorrection correction{goal_, result_.designs};
      const Standing to_beat = best_standing(goal);
      Design* next = nullptr;
      Standing of_next;
      for (Design& design : result_.designs) {
        if (design.has_all_seeds || !(standing_of(goal, correction.estimate(design, kDeviations)) < to_beat)) continue;
        if (const Standing expected = standing_of(goal, correction.estimate(design)); expected < of_next) {
          next = &design;
          of_next = expected;
        }
      }
      if (next == nullptr) return;
      fill({{.design = next, .first = 1, .count = seeds_ - 1}});
      next->has_all_seeds = true;
    }
  }

  bool try_neighbouring_choices() {
    const std::optional<std::size_t> leader = best(goal_);
    if (!leader) return false;
    std::vector<DesignPoint> points;
    for (std::size_t axis = 0; axis < space_.axes().size(); ++axis)
      for (const double value : space_.axes()[axis].neighbours(points_[*leader][axis]))
        points.emplace_back(points_[*leader])[axis] = value;
    const bool are_new = try_points(points);
    complete(goal_);
    return are_new;
  }

  void try_first_points() {
    const std::size_t axes = space_.axes().size();
    std::vector<DesignPoint> points;
    while (points.size() < 2 * axes + kDesignsAtOnce) points.push_back(space_.next_point());
    try_points(points);
    if (designs_run_ == 0) {
      DesignPoint valid;
      for (std::size_t axis = 0; axis < axes; ++axis)
        valid.push_back(space_.axes()[axis].value_of(sweep_->points(sweep_->valid_cell())[axis]));
      try_points({valid});
    }
    complete(goal_);
  }

  void explore() {
    constexpr std::size_t kFewestPerAxis = 8, kQuietBatches = 2;
    try_first_points();
    const std::size_t most = most_explored(space_);
    // Designs that the config refuses cost no run, but the models grow with them.
    for (std::size_t quiet = 0; designs_run_ < most && points_.size() < 2 * most;) {
      if (quiet >= kQuietBatches && designs_run_ >= kFewestPerAxis * space_.axes().size()) {
        if (!try_neighbouring_choices()) return;
        quiet = kQuietBatches - 1;
      }
      guide_.learn(points_, result_.designs);
      std::vector<DesignPoint> points;
      while (points.size() < kDesignsAtOnce) {
        const std::optional<DesignGuide::Proposal> proposal = guide_.propose(goal_);
        if (!proposal) break;
        if (points.empty()) quiet = proposal->promise < kLeastPromise ? quiet + 1 : 0;
        points.push_back(proposal->point);
      }
      if (!try_points(points)) return;
      complete(goal_);
    }
    try_neighbouring_choices();
  }

  // Moves the best design in one direction of a range. The step grows while that gains, and then shrinks again.
  void slide(const Goal& goal, std::size_t axis, double direction) {
    constexpr double kGrowth = 3;
    constexpr int kGainsBeforeGrowth = 2;
    int gains_to_wait = 0;  // with the finest step, before it may grow again
    for (double steps = 1;;) {
      const std::optional<std::size_t> leader = best(goal);
      if (!leader) return;
      DesignPoint point = points_[*leader];
      point[axis] = space_.axes()[axis].moved(point[axis], direction * steps);
      try_points({point});
      complete(goal);
      const bool gains = best(goal) != leader;
      if (!gains && steps == 1) return;
      if (!gains) gains_to_wait = kGainsBeforeGrowth;
      if (gains_to_wait > 0 && steps == 1) --gains_to_wait;
      steps = gains_to_wait > 0 ? std::ceil(steps / 2) : steps * kGrowth;
    }
  }

  void slide_along_ranges(const Goal& goal) {
    for (std::size_t axis = 0; axis < space_.axes().size(); ++axis)
      for (const double direction : {-1.0, 1.0})
        if (space_.axes()[axis].is_range()) slide(goal, axis, direction);
  }

  // A move along one range can create slack for another. Further passes would only make tiny steps along a limit.
  void polish(const Goal& goal) {
    constexpr int kMostPasses = 2;
    for (int pass = 0; pass < kMostPasses; ++pass) slide_along_ranges(goal);
  }

  // Runs a few designs that promise most for goals with other limits.
  void search_briefly(const std::vector<Goal>& goals) {
    constexpr int kPasses = 4;
    constexpr double kPromiseWorthTelling = 5 * kLeastPromise;
    for (int pass = 0; pass < kPasses; ++pass) {
      guide_.learn(points_, result_.designs);
      std::vector<DesignPoint> points;
      for (const Goal& goal : goals)
        if (const auto proposal = guide_.propose(goal); proposal && proposal->promise >= kPromiseWorthTelling)
          points.push_back(proposal->point);
      if (!try_points(points)) break;
    }
    for (const Goal& goal : goals) complete(goal);
    complete(goal_);
  }

  // A figure can jump, for example where one slow miner decides. The fitted models and short moves miss a better
  // design beyond such a jump, so this tries distant designs.
  // To say wrongly that no design meets the goal is the worst answer, so the search then goes on for longer.
  void widen() {
    constexpr std::size_t kMostPasses = 8;
    for (std::size_t pass = 0; pass < kMostPasses; ++pass) {
      const std::optional<std::size_t> leader = best(goal_);
      if (!leader) return;
      std::vector<DesignPoint> points = points_across(space_, points_[*leader], pass);
      std::erase_if(points, [&](const DesignPoint& one) { return std::ranges::find(points_, one) != points_.end(); });
      const std::size_t most = is_met(goal_) ? 3 * most_explored(space_) / 2 : 3 * most_explored(space_);
      if (designs_run_ + points.size() > most) return;
      try_points(points);
      complete(goal_);
      if (is_met(goal_) && best(goal_) == leader) return;
      search_briefly({goal_});
      if (best(goal_) != leader) polish(goal_);
    }
  }

  // The models are rough away from the best design. Another limit is often met by moving one range about as far.
  void try_nearby_designs(const std::vector<Goal>& goals) {
    const std::optional<std::size_t> leader = best(goal_);
    if (!leader || goals.empty()) return;
    std::vector<DesignPoint> points;
    for (std::size_t axis = 0; axis < space_.axes().size(); ++axis)
      for (const double share : {-1.5 * kLimitStep, -kLimitStep, kLimitStep, 1.5 * kLimitStep})
        if (const SearchAxis& range = space_.axes()[axis]; range.is_range())
          points.emplace_back(points_[*leader])[axis] =
              range.value_at(range.position(points_[*leader][axis] * (1 + share)));
    try_points(points);
    for (const Goal& goal : goals) complete(goal);
    complete(goal_);
  }

  void try_other_limits() {
    std::vector<Goal> goals;
    for (std::size_t i = 0; i < goal_.requirements.size(); ++i)
      for (const double share : {kLimitStep, -kLimitStep})
        if (!goal_.requirements[i].is_implied) goals.push_back(goal_.loosened(i, share));
    search_briefly(goals);
    try_nearby_designs(goals);
    // A design that the models have proposed for another limit may be far from the best one for it.
    for (const Goal& goal : goals)
      if (is_met(goal) && best(goal) != best(goal_) && designs_run_ < 2 * most_explored(space_))
        slide_along_ranges(goal);
    complete(goal_);
  }

  // Searches again with stricter limits. Each limit moves by the difference between the study's seeds and the new ones,
  // plus `errors` standard errors.
  std::optional<std::size_t> with_more_slack(Goal& stricter, const DesignCheck& failed, double errors) {
    const std::optional<Criteria> fresh = criteria_of(goal_, failed.design);
    const std::optional<Criteria> searched = criteria_of(goal_, result_.designs[failed.index]);
    if (!fresh || !searched) return std::nullopt;
    const Sample sample = sample_of(goal_, failed.design);
    for (std::size_t i = 0; i < goal_.requirements.size(); ++i) {
      if (sample.constraints[i].ruling() > failed.ruling) continue;
      const Requirement& requirement = goal_.requirements[i];
      const double slack = std::abs((*fresh)[i + 1] - (*searched)[i + 1]) +
                           (requirement.work ? 0 : errors * error_of_mean(failed.design, requirement.figure.metric));
      stricter = stricter.with_limit(i, requirement.condition.limit + (requirement.is_upper_limit() ? -slack : slack));
    }
    search_briefly({stricter});
    if (is_met(stricter)) polish(stricter);
    return best(stricter);  // If no design leaves that much slack, the closest one may still hold.
  }

  std::size_t with_longer_limits(DesignPoint point) {
    for (std::size_t axis = 0; axis < point.size(); ++axis) point[axis] = space_.axes()[axis].with_margin(point[axis]);
    try_points({point});
    return static_cast<std::size_t>(std::ranges::find(points_, point) - points_.begin());
  }

  void check(const std::optional<JudgeRules>& old_rules) {
    constexpr std::uint64_t kFewestSeeds = 3;
    constexpr double kErrorsOfSlack = 4;
    Goal stricter = goal_;
    const auto config = [this](std::size_t index) { return sweep_->config_with(result_.designs[index].changes); };
    const auto add_runs = [this](std::size_t, Design& design, SeedRange seeds, Hardware hardware) {
      return runs_->fill(goal_.layout, {{{&design, seeds.first, seeds.count, hardware}}});
    };
    const auto propose = [&](const DesignCheck& failed) -> std::optional<std::size_t> {
      const bool is_late =
          !failed.slower.runs.empty() && ruling_on(sample_of(goal_, failed.design)) == Ruling::confirmed;
      if (is_late || failed.ruling == Ruling::no_margin) return with_longer_limits(points_[failed.index]);
      return with_more_slack(stricter, failed, old_rules ? 1 : kErrorsOfSlack);
    };
    const SeedRange seeds{seeds_, std::clamp(seeds_, kFewestSeeds, kMostNewSeeds)};
    SearchRuns* const long_runs = varies_rounds(sweep_->axes()) ? nullptr : &runs_->search_runs();
    if (!check_designs(goal_, seeds, {config, add_runs, propose, old_rules, long_runs}, result_))
      throw RunsAreMissing{};
  }

  // As in the search of one field, a design is at a bound if the ends of the ranges stop it, and no condition does.
  void conclude() {
    result_.outcome = PlanOutcome::out_of_reach;
    if (!result_.chosen) return;
    const std::vector<SearchAxis>& axes = space_.axes();
    for (std::size_t axis = 0; axis < axes.size(); ++axis)
      if (axes[axis].is_at_end(points_[*result_.chosen][axis])) result_.axes_at_end.push_back(axis);
    const std::optional<Criteria> chosen = criteria_of(goal_, result_.designs[*result_.chosen]);
    if (!chosen || !standing_of(goal_, chosen).meets()) return;
    const bool is_at_bound = !result_.axes_at_end.empty() &&
                             std::ssize(result_.axes_at_end) == std::ranges::count_if(axes, &SearchAxis::is_range) &&
                             std::ranges::none_of(trade_offs_of(goal_, result_), &TradeOff::binds);
    result_.outcome = is_at_bound ? PlanOutcome::at_bound : PlanOutcome::found;
  }

  const Sweep* sweep_;
  Goal goal_;
  DesignRuns* runs_;
  std::uint64_t seeds_;
  DesignSpace space_;
  DesignGuide guide_;
  std::vector<DesignPoint> points_;  // [designs]
  std::size_t designs_run_ = 0;
  int rivals_left_ = 6;  // see measure_most_work()
  SearchResult result_;
};

}  // namespace

SearchResult search_designs(const Sweep& sweep, const Goal& goal, DesignRuns& runs,
                            const std::optional<JudgeRules>& old_rules) {
  return SizingSearch{sweep, goal, runs}.run(old_rules);
}

}  // namespace stakemine::study

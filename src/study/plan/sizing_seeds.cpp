// SPDX-License-Identifier: Apache-2.0
// Runs the designs of a SizingSearch. Each gets the first seed, and those that may be the best get all seeds.
#include "study/judge/goal.hpp"
#include "study/plan/design_guide.hpp"
#include "study/plan/sizing_steps.hpp"

#include <algorithm>
#include <cstddef>
#include <optional>
#include <vector>

namespace stakemine::study {

std::optional<std::size_t> SizingSearch::best(const Goal& goal) const {
  return best_design(goal, result_.designs);
}

Standing SizingSearch::best_standing(const Goal& goal) const {
  const std::optional<std::size_t> index = best(goal);
  return index ? standing_of(goal, result_.designs[*index]) : Standing{};
}

bool SizingSearch::is_met(const Goal& goal) const {
  return best_standing(goal).meets();
}

bool SizingSearch::was_tried(const DesignPoint& point) const {
  return std::ranges::find(points_, point) != points_.end();
}

// Adds the wanted runs to their designs, or ends the search if some are missing.
void SizingSearch::fill(const std::vector<WantedRuns>& wanted) {
  const bool has_all_runs = task_->runs.fill(goal_.metrics, wanted);
  if (!has_all_runs) throw RunsAreMissing{};
}

// Runs the other seeds of a design that has only its first.
void SizingSearch::give_all_seeds(Design& design) {
  fill({{.design = &design, .seeds = {.first = 1, .count = seeds_ - 1}}});
  design.has_all_seeds = true;
}

// Runs the first seed of the points that are new. Returns whether there were any.
bool SizingSearch::try_points(const std::vector<DesignPoint>& points) {
  const std::size_t first_new = points_.size();
  for (const DesignPoint& point : points) {
    if (was_tried(point)) continue;
    points_.push_back(point);
    Design& design = result_.designs.emplace_back(space_.design_at(point));
    design.refusal = sweep_->refusal_of(design.changes);
  }

  // Run the new designs that the config accepts.
  std::vector<WantedRuns> wanted;
  for (std::size_t i = first_new; i < points_.size(); ++i) {
    Design& design = result_.designs[i];
    if (design.refusal.empty()) wanted.push_back({.design = &design});
  }
  fill(wanted);
  for (const WantedRuns& filled : wanted) filled.design->has_all_seeds = seeds_ == 1;
  designs_run_ += wanted.size();
  return points_.size() > first_new;
}

// The useful work of a design under its first seed; 0 if the design has no result.
double SizingSearch::work_of_first_seed(const Design& design, const WorkMeasure& measure) const {
  if (!criteria_of(goal_, design)) return 0;
  const Design with_first_seed{.runs = {design.runs.front()}};
  return with_first_seed.mean_work(measure);
}

// Gives all seeds to the designs that may do the most useful work. The work of each design is compared with that
// maximum, and only designs with all seeds count towards it.
void SizingSearch::give_seeds_to_most_work(const WorkMeasure& measure) {
  constexpr double kMinLead = 1.01;
  while (true) {
    // Among the designs with all seeds, find the most work under the first seed, and the most in the mean. Among the
    // others, find the rival: the one that does most under its only seed.
    double max_first_work = 0;
    double max_mean_work = 0;
    Design* rival = nullptr;
    double rival_work = 0;
    for (Design& design : result_.designs) {
      const double work = work_of_first_seed(design, measure);
      if (design.has_all_seeds && work > 0) {
        max_first_work = std::max(max_first_work, work);
        max_mean_work = std::max(max_mean_work, design.mean_work(measure));
      } else if (work > rival_work) {
        rival = &design;
        rival_work = work;
      }
    }
    if (rival == nullptr) return;

    // The rival gets all seeds if it leads under the first seed. A lead over only the means is weaker evidence, so
    // just a few rivals get them for that.
    const bool leads_first_seeds = rival_work > kMinLead * max_first_work;
    const bool leads_means = rival_work > kMinLead * max_mean_work;
    if (!leads_first_seeds) {
      if (!leads_means || rivals_left_ == 0) return;
      --rivals_left_;
    }
    give_all_seeds(*rival);
  }
}

// Gives all seeds to the designs that may be the best for this goal, since only those with all seeds count. It also
// updates the reference for useful work in `goal_`: the most work that any design does.
// \param goal is `goal_`, or a variant of it with other limits.
void SizingSearch::update_best(const Goal& goal) {
  give_seeds_to_challengers(goal);
  if (result_.chosen) return;  // The reference must not change once a design has been chosen.
  for (const Requirement& requirement : goal_.requirements)
    if (requirement.work) give_seeds_to_most_work(*requirement.work);
  find_most_work(goal_, result_.designs);
  give_seeds_to_challengers(goal);  // With the new reference, other designs may be the best.
}

// Gives all seeds to each design that may be better than the best one that has them, the most likely first.
void SizingSearch::give_seeds_to_challengers(const Goal& goal) {
  if (seeds_ <= 1) return;
  while (Design* const challenger = likeliest_challenger(goal)) give_all_seeds(*challenger);
}

// Looks among the designs that lack seeds and may beat the best one. Returns the one with the best estimate, or null if
// there is none.
Design* SizingSearch::likeliest_challenger(const Goal& goal) {
  constexpr double kDeviations = 2;
  const SeedCorrection correction{goal_, result_.designs};
  const Standing to_beat = best_standing(goal);
  Design* likeliest = nullptr;
  Standing of_likeliest;  // begins as that of a design without a result
  for (Design& design : result_.designs) {
    if (design.has_all_seeds) continue;
    const Standing optimistic = standing_of(goal, correction.estimate(design, kDeviations));
    const bool may_be_better = optimistic < to_beat;
    if (!may_be_better) continue;
    const Standing expected = standing_of(goal, correction.estimate(design));
    if (expected < of_likeliest) {
      likeliest = &design;
      of_likeliest = expected;
    }
  }
  return likeliest;
}

}  // namespace stakemine::study

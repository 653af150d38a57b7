// SPDX-License-Identifier: Apache-2.0
#include "study/judge/next_best_designs.hpp"

#include <algorithm>
#include <cmath>
#include <utility>

namespace stakemine::study {
namespace {

// Goes a part of the way from one objective to another, on a logarithmic scale if both have the same sign.
double objective_between(double from, double to, double part) {
  return from * to > 0 ? from * std::pow(to / from, part) : std::lerp(from, to, part);
}

}  // namespace

NextBestDesigns::NextBestDesigns(const Goal& goal, const DesignTools& tools, SearchResult& result, Proposer propose)
    : goal_(goal), tools_(tools), result_(result), propose_(std::move(propose)) {}

void NextBestDesigns::teach(Judge& judge) {
  judge.learn_misses(sample_of(goal_, result_.chosen_design()));
}

std::optional<std::size_t> NextBestDesigns::safer(Judge& judge) {
  constexpr std::size_t kMaxChecks = 8;
  if (result_.checks.size() == kMaxChecks) return std::nullopt;
  const std::optional<std::size_t> next = find_next();
  if (next) judge.learn_misses(sample_of(goal_, result_.designs[*next]));
  return next;
}

// Returns the objective under the seeds of the study, negated if more is better.
double NextBestDesigns::objective_of(std::size_t index) const {
  return standing_of(goal_, result_.designs[index]).objective;
}

// Lists them with the best first.
std::vector<std::size_t> NextBestDesigns::designs_that_meet() const {
  std::vector<std::pair<Standing, std::size_t>> ranked;
  for (std::size_t index = 0; index < result_.designs.size(); ++index)
    ranked.emplace_back(standing_of(goal_, result_.designs[index]), index);
  std::ranges::sort(ranked);
  std::vector<std::size_t> indices;
  for (const auto& [standing, index] : ranked)
    if (standing.meets()) indices.push_back(index);
  return indices;
}

// Returns the best objective that the next candidate may have. A share of the runs may lie far from the answer of the
// search, so its steps double, and the fifth reaches the worst design.
double NextBestDesigns::objective_of_next_step(std::span<const std::size_t> ranked) const {
  constexpr double kSteps = 5;
  if (!goal_.in_runs || ranked.empty()) return -INFINITY;
  const double part = std::pow(2, static_cast<double>(result_.checks.size()) - kSteps);
  const double worst = objective_of(ranked.back());
  return std::min(worst, objective_between(objective_of(result_.checks.front().index), worst, part));
}

std::optional<std::size_t> NextBestDesigns::find_next() {
  std::optional<std::size_t> proposed;
  if (propose_.safer) proposed = propose_.safer(result_.checks.back());
  std::vector<std::size_t> candidates = designs_that_meet();
  const double wanted = objective_of_next_step(candidates);
  if (proposed) candidates.insert(candidates.begin(), *proposed);
  for (const std::size_t index : candidates)
    if (objective_of(index) >= wanted && can_follow(index, result_.checks.back())) return index;
  return std::nullopt;
}

// Returns the check with the worst objective among those that are better than this one; null if there is none.
const DesignCheck* NextBestDesigns::nearest_rejected(double objective) const {
  const DesignCheck* nearest = nullptr;
  for (const DesignCheck& check : result_.checks) {
    const bool is_nearer = nearest == nullptr || objective_of(check.index) > objective_of(nearest->index);
    if (objective_of(check.index) < objective && is_nearer) nearest = &check;
  }
  return nearest;
}

// A safer design may have been far too safe, so halve its gap to the nearest rejected one.
std::optional<std::size_t> NextBestDesigns::bolder() {
  constexpr int kMaxBolderDesigns = 4;
  constexpr double kMinGap = 0.1;
  const std::size_t confirmed = result_.best_check()->index;
  const double worst = objective_of(confirmed);
  const DesignCheck* const rejected = nearest_rejected(worst);
  // A time limit without a margin was lengthened just enough.
  if (rejected == nullptr || (rejected->doubts.ruling == Ruling::no_margin && !goal_.in_runs)) return std::nullopt;
  const double best = objective_of(rejected->index);
  if (worst - best <= kMinGap * std::abs(worst) || bolder_designs_ == kMaxBolderDesigns) return std::nullopt;
  ++bolder_designs_;

  std::optional<std::size_t> proposed;
  if (propose_.between) proposed = propose_.between(rejected->index, confirmed);
  std::vector<std::size_t> candidates = designs_that_meet();
  const double middle = objective_between(best, worst, 0.5);
  std::ranges::stable_sort(candidates, {}, [&](std::size_t index) { return std::abs(objective_of(index) - middle); });
  if (proposed) candidates.insert(candidates.begin(), *proposed);
  const auto lies_between = [&](std::size_t index) {
    return best < objective_of(index) && objective_of(index) < worst;
  };
  for (const std::size_t index : candidates) {
    // Ask twice, because can_follow() may add seeds, which move the objective.
    if (lies_between(index) && can_follow(index, *rejected) && lies_between(index)) return index;
  }
  return std::nullopt;
}

// Whether a design has had no check, meets the goal under all seeds of the study, and may be safer than a failed one.
bool NextBestDesigns::can_follow(std::size_t index, const DesignCheck& failed) {
  Design& design = result_.designs[index];
  if (result_.check_of(index) != nullptr || !standing_of(goal_, design).meets()) return false;
  if (design.has_all_seeds) return may_be_safer(sample_of(goal_, design), failed);
  // The design has run only under the first seed. Run the other seeds of the study, and then ask again.
  design.has_all_seeds = tools_.fill(index, design, {.first = 1, .count = tools_.seeds - 1}, Hardware::as_described);
  if (!design.has_all_seeds) throw RunsAreMissing{};
  return can_follow(index, failed);
}

// Whether the next design may be safer than the one whose check has failed. If not, it could pass only by luck.
// \param next its runs under the seeds of the study.
bool NextBestDesigns::may_be_safer(const Sample& next, const DesignCheck& failed) const {
  const Sample on_new_seeds = sample_of(goal_, failed.design);
  const Sample on_study_seeds = sample_of(goal_, result_.designs[failed.index]);
  // Accept any design if a rare fault or a time limit may have caused the failure. The seeds of the study say nothing
  // about these.
  const bool has_chance_faults = on_study_seeds.runs.front().unobserved_faults.has_value();
  const bool has_tested_time_limit = !failed.slower.runs.empty();  // Only that test uses slower hardware.
  if (has_chance_faults || has_tested_time_limit) return true;

  // Go through the constraints that the check has left in doubt. In each, `next` must have more slack than the failed
  // design had under the same seeds of the study.
  for (std::size_t i = 0; i < goal_.requirements.size(); ++i) {
    const Constraint& in_check = on_new_seeds.constraints[i];
    const Constraint& in_study = on_study_seeds.constraints[i];
    if (in_check.ruling() == Ruling::confirmed) continue;
    // If several seeds of the study all gave the same margin, they met no bad run, so their slack proves nothing.
    const bool is_slack_informative = in_study.varies() || on_study_seeds.runs.size() == 1;
    const bool compares_slack = goal_.in_runs || (in_check.varies() && is_slack_informative);
    if (compares_slack && next.constraints[i].slack <= in_study.slack) return false;
  }
  return true;
}

}  // namespace stakemine::study

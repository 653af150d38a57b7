// SPDX-License-Identifier: Apache-2.0
#include "study/plan/safer_values.hpp"

#include "config/value_like.hpp"
#include "study/plan/field_values.hpp"

#include <algorithm>
#include <cmath>

namespace stakemine::study {

SaferValues::SaferValues(const FieldPlan& plan, const Goal& goal, SearchResult& result)
    : plan_(plan), goal_(goal), result_(result) {}

// Whether `number` is further from the preferred end of the range than `other`.
bool SaferValues::is_beyond(double number, double other) const {
  return plan_.goal == PlanGoal::least ? number > other : number < other;
}

// The judge learns which figures vary by seed (the spread), and by how much an unlucky run can violate a condition (the
// misses).
void SaferValues::teach(Judge& judge) {
  // Take misses only from the answer's failing neighbour and from safer values. The misses of riskier values would
  // overstate those of the answer.
  const double riskiest = result_.designs[result_.neighbour.value_or(result_.chosen.value())].number;
  for (const Design& design : result_.designs) {
    const Sample sample = sample_of(goal_, design);
    judge.learn_spread(sample);
    if (!is_beyond(riskiest, design.number)) judge.learn_misses(sample);
  }
}

std::optional<std::size_t> SaferValues::safer(Judge& judge) {
  constexpr int kMaxAddedValues = 3;
  const bool has_only_tested_answer = result_.checks.size() == 1;
  if (has_only_tested_answer) values_ = values_to_check(result_.checks.front().rules);
  if (!values_.empty()) {
    const std::size_t next = add_design(values_.back());
    values_.pop_back();
    return next;
  }
  if (added_values_ == kMaxAddedValues) return std::nullopt;
  ++added_values_;
  const std::optional<config::Value> value = value_between_rejected(judge);
  if (!value) return std::nullopt;
  return add_design(*value);
}

// Bisects between the best confirmed value and the nearest one before it that has failed.
std::optional<std::size_t> SaferValues::bolder() {
  constexpr int kMaxBolderValues = 4;
  if (!goal_.in_runs) return std::nullopt;  // For means, the steps of safer() are small enough.
  const Design& confirmed = result_.best_check()->design;
  const Design* rejected = nullptr;
  for (const DesignCheck& check : result_.checks) {
    const bool is_nearer = rejected == nullptr || is_beyond(check.design.number, rejected->number);
    if (is_beyond(confirmed.number, check.design.number) && is_nearer) rejected = &check.design;
  }
  if (rejected == nullptr || bolder_values_ == kMaxBolderValues) return std::nullopt;
  ++bolder_values_;
  const std::vector<config::Value> middle = next_middles(plan_, value_of(*rejected), value_of(confirmed), 1);
  if (middle.empty()) return std::nullopt;
  return add_design(middle.front());
}

// The design gets no runs under the seeds of the search. Its check alone decides.
std::size_t SaferValues::add_design(const config::Value& value) {
  result_.designs.push_back(design_with(plan_, value));
  return result_.designs.size() - 1;
}

// Returns the safest value that the judge may test: the nearest of first_values() that lies beyond the answer and
// fails, or else the end of the range. Null if none lies beyond the answer.
const Design* SaferValues::safest_design(const JudgeRules& rules) const {
  // Go on past failing values if a single bad run may have caused the failure.
  const bool stops_at_miss = !rules.has_rare_faults && !rules.in_runs;
  const Design* safest = nullptr;
  for (const Design& design : std::span{result_.designs}.first(first_values(plan_).size())) {
    if (!is_beyond(design.number, result_.boundary().number)) continue;
    safest = &design;
    if (stops_at_miss && !standing_of(goal_, design).meets()) break;
  }
  return safest;
}

// Returns the values that the judge may test after the answer, the safest first.
std::vector<config::Value> SaferValues::values_to_check(const JudgeRules& rules) const {
  // A test of a share leaves some of its few candidates for bolder().
  const std::size_t max_values = rules.in_runs ? 5 : 7;
  const Design* const safest = safest_design(rules);
  if (safest == nullptr) return {};

  // The list ends with the answer. If that is a time limit, the same limit with a margin for slower hardware comes
  // just before it, provided that the safest value is safer still.
  const Design& answer = result_.boundary();
  std::vector<config::Value> tail{value_of(answer)};
  if (rules.tests_margin) {
    const double limit_s = with_margin(plan_.goal, answer.number);
    if (is_beyond(safest->number, limit_s)) tail.insert(tail.begin(), config::value_like(limit_s, value_of(answer)));
  }

  // Begin with the safest value, and halve the distance to the tail again and again.
  std::vector<config::Value> values{value_of(*safest)};
  while (values.size() < max_values) {
    const std::vector<config::Value> middle = next_middles(plan_, tail.front(), values.back(), /*max_count=*/1);
    if (middle.empty()) break;
    values.push_back(middle.front());
  }
  values.insert(values.end(), tail.begin(), tail.end());
  if (!rules.in_runs) split_large_plan_steps(plan_, values);
  values.pop_back();  // The answer has had its test.
  return values;
}

// Returns a value between two rejected ones, because a step may have jumped over all safe values. For example, one
// deadline may wait too long, and the next one may lose the work.
std::optional<config::Value> SaferValues::value_between_rejected(Judge& judge) const {
  std::vector<const Design*> rejected;
  for (const DesignCheck& check : result_.checks) rejected.push_back(&check.judged());
  const double answer = result_.boundary().number;
  std::ranges::sort(rejected, {}, [answer](const Design* design) { return std::abs(design->number - answer); });

  // Try the gaps between neighbours, from the furthest one towards the answer.
  for (std::size_t i = rejected.size() - 1; i > 0; --i) {
    const Design& nearer = *rejected[i - 1];
    const Design& further = *rejected[i];
    const std::uint64_t missed_only_by_further = misses_of(goal_, further).bits & ~misses_of(goal_, nearer).bits;
    if (missed_only_by_further == 0) continue;
    const std::vector<config::Value> middle = next_middles(plan_, value_of(nearer), value_of(further), 1);
    if (middle.empty()) continue;
    // Let the judge estimate the cost of an unlucky run (a miss) from the new value's neighbour. That cost depends on
    // the value: a lost message delays a round by the whole deadline.
    judge.prefer_misses(sample_of(goal_, nearer));
    return middle.front();
  }
  return std::nullopt;
}

}  // namespace stakemine::study

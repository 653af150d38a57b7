// SPDX-License-Identifier: Apache-2.0
#include "study/plan/field_values.hpp"

#include "stakemine/config/changes.hpp"

#include "config/value_like.hpp"
#include "input/json/json.hpp"
#include "study/runs/changes.hpp"

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <utility>

namespace stakemine::study {
namespace {

// Rounds a value to the plan's digits, unless it would then no longer lie between its two neighbours. The search tries
// only round values, so that its answer needs no rounding.
config::Value rounded_between(const FieldPlan& plan, const config::Value& value, const config::Value& left,
                              const config::Value& right) {
  if (!plan.digits || plan.whole) return value;
  const double exact = config::number_in_base_unit(value);
  const double rounded = with_digits(exact, *plan.digits);
  const auto [low, high] = std::minmax({config::number_in_base_unit(left), config::number_in_base_unit(right)});
  const bool stays_between = low < rounded && rounded < high;
  if (rounded == exact || !stays_between) return value;
  return config::value_like(rounded, value);
}

}  // namespace

Design design_with(const FieldPlan& plan, const config::Value& value) {
  return {.labels = {config::label_of(config::in_large_unit(value))},
          .changes = {{config::pointer_tokens(plan.pointer), value}},
          .number = config::number_in_base_unit(value)};
}

std::vector<config::Value> first_values(const FieldPlan& plan) {
  const config::Axis axis = config::make_axis(plan.axis(), plan.pointer);
  std::vector<config::Value> values;
  for (const config::AxisPoint& point : axis.points) {
    const config::Value& value = point.changes.front().value;
    const bool is_repeated =
        !values.empty() && config::number_in_base_unit(values.back()) == config::number_in_base_unit(value);
    if (!is_repeated) values.push_back(value);
  }
  // Round all values but the two ends.
  for (std::size_t i = 1; i + 1 < values.size(); ++i)
    values[i] = rounded_between(plan, values[i], values[i - 1], values[i + 1]);
  if (plan.goal == PlanGoal::most) std::ranges::reverse(values);
  return values;
}

std::optional<config::Value> middle_of(const FieldPlan& plan, const config::Value& left, const config::Value& right) {
  const std::optional<config::Value> middle = config::halfway(plan.axis(), left, right);
  if (!middle) return std::nullopt;
  return rounded_between(plan, *middle, left, right);
}

bool ends_bisection(const FieldPlan& plan, double left, double right) {
  const double gap = std::abs(left - right);
  if (plan.whole) return gap <= 1;
  return gap <= kPlanTolerance * std::min(std::abs(left), std::abs(right));
}

std::vector<config::Value> next_middles(const FieldPlan& plan, const config::Value& left, const config::Value& right,
                                        std::size_t max_count) {
  using Interval = std::pair<config::Value, config::Value>;
  std::vector<config::Value> middles;
  std::vector<Interval> level{{left, right}};
  while (!level.empty() && middles.size() + level.size() <= max_count) {
    std::vector<Interval> halves;
    for (const auto& [from, to] : level) {
      const std::optional<config::Value> middle = middle_of(plan, from, to);
      if (!middle) continue;
      if (ends_bisection(plan, config::number_in_base_unit(from), config::number_in_base_unit(to))) continue;
      middles.push_back(*middle);
      halves.emplace_back(from, *middle);
      halves.emplace_back(*middle, to);
    }
    level = std::move(halves);
  }
  return middles;
}

void split_large_plan_steps(const FieldPlan& plan, std::vector<config::Value>& values) {
  constexpr std::size_t kMaxWithSteps = 16;
  constexpr double kLargestStep = 3;
  std::size_t i = values.size() - 1;
  while (i > 0 && values.size() < kMaxWithSteps) {
    const double left = config::number_in_base_unit(values[i - 1]);
    const double right = config::number_in_base_unit(values[i]);
    const bool has_no_ratio = left * right <= 0;  // One is 0, or their signs differ.
    const bool may_stay = has_no_ratio || std::max(left / right, right / left) <= kLargestStep;
    std::optional<config::Value> middle;
    if (!may_stay) middle = middle_of(plan, values[i - 1], values[i]);
    if (middle) {
      values.insert(values.begin() + static_cast<std::ptrdiff_t>(i), *middle);
      ++i;  // Look at both halves again, the later one first.
    } else {
      --i;
    }
  }
}

}  // namespace stakemine::study

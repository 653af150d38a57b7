// SPDX-License-Identifier: Apache-2.0
// Chooses the values that a plan tries, describes their runs, and reads what these show.
#include "study/plan/plan_attempts.hpp"

#include "stakemine/config/changes.hpp"

#include "config/value_like.hpp"
#include "input/json/json.hpp"
#include "study/runs/changes.hpp"
#include "study/runs/search_trials.hpp"

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <string>
#include <utility>

#include <fmt/core.h>

namespace stakemine::study {
namespace {

constexpr std::uint64_t kFirstValues = 9;

// Rounds a value to the plan's digits, unless it would then no longer lie between its two neighbours. The search tries
// only round values, so that its answer needs no rounding.
config::Value rounded_between(const PlanConfig& plan, const config::Value& value, const config::Value& left,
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

config::AxisConfig axis_of_plan(const PlanConfig& plan) {
  const bool is_positive = config::number_in_base_unit(plan.from) > 0;
  config::AxisConfig axis;
  axis.pointer = plan.pointer;
  axis.range = {.from = plan.from,
                .to = plan.to,
                .count = kFirstValues,
                .spacing = is_positive ? config::Spacing::logarithmic : config::Spacing::linear,
                .whole = plan.whole};
  return axis;
}

std::vector<config::Value> first_values(const PlanConfig& plan) {
  const config::Axis axis = config::make_axis(axis_of_plan(plan), plan.pointer);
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

std::optional<config::Value> middle_of(const PlanConfig& plan, const config::Value& left, const config::Value& right) {
  const std::optional<config::Value> middle = config::halfway(axis_of_plan(plan), left, right);
  if (!middle) return std::nullopt;
  return rounded_between(plan, *middle, left, right);
}

bool ends_bisection(const PlanConfig& plan, double left, double right) {
  const double gap = std::abs(left - right);
  if (plan.whole) return gap <= 1;
  return gap <= kPlanTolerance * std::min(std::abs(left), std::abs(right));
}

std::vector<config::Value> next_middles(const PlanConfig& plan, const config::Value& left, const config::Value& right,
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

void split_large_plan_steps(const PlanConfig& plan, std::vector<config::Value>& values) {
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

RunRequest plan_request(const PlanConfig& plan, const PlanSubject& subject, const config::Value& value, SeedRange seeds,
                        Hardware hardware) {
  const config::Override change{config::pointer_tokens(plan.pointer), value};
  RunRequest request;
  request.config = [=, &subject] { return on_hardware(subject.config(value), hardware, {&change, 1}); };
  for (std::uint64_t repetition = seeds.first; repetition < seeds.end(); ++repetition) {
    const std::string description = fmt::format("{} {}{}", config::to_json(value), repetition, mark_of(hardware));
    const Trial trial{.cell = 0, .repetition = repetition, .seed = plan.first_seed + repetition};
    request.runs.push_back({search_trial_number(description), trial});
  }
  return request;
}

std::vector<RunRequest> first_requests(const PlanConfig& plan, const PlanSubject& subject) {
  std::vector<RunRequest> requests;
  for (const config::Value& value : first_values(plan))
    requests.push_back(plan_request(plan, subject, value, {.first = 0, .count = plan.seeds}));
  return requests;
}

StoredValues plan_values(const PlanSubject& subject, const experiment::RunResult& result,
                         const experiment::ExperimentConfig& config) {
  StoredValues values;
  if (subject.all_figures) {
    values = subject.all_figures(result, config);
  } else {
    values.push_back(subject.figure(result));
    if (subject.further_figures) {
      for (const std::optional<double>& figure : subject.further_figures(result)) values.push_back(figure);
    }
  }
  return with_outcome(RecordLayout::Kind::plan, result.summary, std::move(values));
}

bool rises_and_falls(std::span<const PlanAttempt> attempts) {
  bool rises = false;
  bool falls = false;
  for (std::size_t i = 1; i < attempts.size(); ++i) {
    const PlanAttempt& later = attempts[i];
    for (const PlanAttempt& earlier : attempts.first(i)) {
      if (!earlier.mean || !later.mean) continue;
      const double change = *later.mean - *earlier.mean;
      const double tolerance = kPlanTolerance * std::min(std::abs(*earlier.mean), std::abs(*later.mean));
      if (change > tolerance) rises = true;
      if (-change > tolerance) falls = true;
    }
  }
  return rises && falls;
}

std::string PlanAttempt::failure() const {
  for (const TrialRecord& run : runs)
    if (!run.failure.empty()) return run.failure;
  return "";
}

}  // namespace stakemine::study

// SPDX-License-Identifier: Apache-2.0
#include "study/judge/field_plan.hpp"

#include "stakemine/config/description.hpp"
#include "stakemine/core/digest.hpp"

#include "config/value_like.hpp"
#include "input/json/json.hpp"
#include "study/judge/run_share.hpp"

#include <array>

#include <fmt/core.h>

namespace stakemine::study {

std::span<const std::pair<std::string_view, PlanGoal>> enum_names(PlanGoal /*type*/) {
  static constexpr std::array<std::pair<std::string_view, PlanGoal>, 2> kNames{
      {{"least", PlanGoal::least}, {"most", PlanGoal::most}}};
  return kNames;
}

std::string_view name_of(PlanOutcome outcome) {
  constexpr std::array<std::string_view, 4> kNames{"unfinished", "found", "at_bound", "out_of_reach"};
  return kNames.at(static_cast<std::size_t>(outcome));
}

std::vector<std::string> FieldPlan::conditions() const {
  std::vector<std::string> all = also_require.value_or(std::vector<std::string>{});
  all.insert(all.begin(), require);
  return all;
}

config::AxisConfig FieldPlan::axis() const {
  constexpr std::uint64_t kFirstValues = 9;
  const bool is_positive = config::number_in_base_unit(from) > 0;
  config::AxisConfig axis;
  axis.name = pointer;
  axis.pointer = pointer;
  axis.range = {.from = from,
                .to = to,
                .count = kFirstValues,
                .spacing = is_positive ? config::Spacing::logarithmic : config::Spacing::linear,
                .whole = whole};
  return axis;
}

SweepConfig FieldPlan::sweep() const {
  SweepConfig sweep;
  sweep.file = goal == PlanGoal::least ? "--least" : "--most";
  sweep.axes = {axis()};
  sweep.repetitions = seeds;
  sweep.require = conditions();
  sweep.in_runs = in_runs;
  sweep.preferred_end = goal;
  return sweep;
}

NamedHash FieldPlan::identity() const {
  // Leave out what only decides which runs are made. The journal identifies each run by its value and seed anyway.
  FieldPlan question = *this;
  question.digits.reset();
  question.in_runs.reset();
  config::ValueBuilder builder;
  FieldPlan::description().write(&question, builder);
  const std::string json = config::to_json(builder.take());
  return {"range, condition and seeds", fmt::format("{:016x}", hash_text(json))};
}

const config::ObjectDescription& FieldPlan::description() {
  static const auto described =
      config::Description<FieldPlan>("plan", "A search for the least or the most of a field.")
          .field("goal", &FieldPlan::goal, "The preferred end of the range.")
          .field("pointer", &FieldPlan::pointer, "JSON pointer of the field.", {.required = true})
          .field("from", &FieldPlan::from, "The lower end of the range.", {.required = true})
          .field("to", &FieldPlan::to, "The upper end of the range.", {.required = true})
          .field("whole", &FieldPlan::whole, "Whether the field takes only whole numbers.")
          .field("require", &FieldPlan::require, "The condition.", {.required = true})
          .field("also_require", &FieldPlan::also_require, "Further conditions.")
          .field("seeds", &FieldPlan::seeds, "Number of runs with each value.",
                 {.range = config::between(1, kMostPlanSeeds)})
          .field("first_seed", &FieldPlan::first_seed, "The seed of the first of them.")
          .field("digits", &FieldPlan::digits, "Number of digits of the values between the ends.",
                 {.range = config::between(3, 6)})
          .field("in_runs", &FieldPlan::in_runs, "The share of the runs in which the conditions must hold.",
                 {.range = kLegalSharesOfRuns});
  return described;
}

}  // namespace stakemine::study

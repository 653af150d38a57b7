// SPDX-License-Identifier: Apache-2.0
/// The fields of plan.json.
#include "stakemine/config/description.hpp"
#include "stakemine/core/digest.hpp"
#include "stakemine/study/plan.hpp"

#include "input/json/json.hpp"

#include <array>

#include <fmt/core.h>

namespace stakemine::study {

std::span<const std::pair<std::string_view, PlanGoal>> enum_names(PlanGoal /*type*/) {
  static constexpr std::array<std::pair<std::string_view, PlanGoal>, 2> kNames{
      {{"least", PlanGoal::least}, {"most", PlanGoal::most}}};
  return kNames;
}

NamedHash identity_of(const PlanConfig& plan) {
  // Hash the plan without its digits. They only decide which values are tried, and the journal identifies each run by
  // its value anyway.
  PlanConfig question = plan;
  question.digits.reset();
  config::ValueBuilder builder;
  PlanConfig::description().write(&question, builder);
  const std::string json = config::to_json(builder.take());
  return {"range, condition and seeds", fmt::format("{:016x}", hash_text(json))};
}

const config::ObjectDescription& PlanConfig::description() {
  static const auto described =
      config::Description<PlanConfig>("plan", "A search for the least or the most of a field.")
          .field("goal", &PlanConfig::goal, "The preferred end of the range.")
          .field("pointer", &PlanConfig::pointer, "JSON pointer of the field.", {.required = true})
          .field("from", &PlanConfig::from, "The lower end of the range.", {.required = true})
          .field("to", &PlanConfig::to, "The upper end of the range.", {.required = true})
          .field("whole", &PlanConfig::whole, "Whether the field takes only whole numbers.")
          .field("require", &PlanConfig::require, "The condition.", {.required = true})
          .field("also_require", &PlanConfig::also_require, "Further conditions.")
          .field("seeds", &PlanConfig::seeds, "Number of runs with each value.",
                 {.range = config::between(1, kMostPlanSeeds)})
          .field("first_seed", &PlanConfig::first_seed, "The seed of the first of them.")
          .field("digits", &PlanConfig::digits, "Number of digits of the values between the ends.",
                 {.range = config::between(3, 6)});
  return described;
}

}  // namespace stakemine::study

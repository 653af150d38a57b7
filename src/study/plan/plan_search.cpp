// SPDX-License-Identifier: Apache-2.0
#include "study/plan/plan_search.hpp"

#include "study/plan/bisection.hpp"
#include "study/plan/sizing_search.hpp"

namespace stakemine::study {

SearchResult search_plan(const PlanTask& task) {
  return task.field != nullptr ? bisect_field(task) : search_designs(task);
}

DesignTools tools_of_plan(const PlanTask& task, const SearchResult& result) {
  const DesignRuns& runs = task.runs;
  const auto config = [&](std::size_t index) { return runs.config_of(result.designs[index]); };
  const auto fill = [&](std::size_t /*index*/, Design& design, SeedRange seeds, Hardware hardware) {
    const WantedRuns wanted{.design = &design, .seeds = seeds, .hardware = hardware};
    return runs.fill(task.goal.metrics, {&wanted, 1});
  };
  const auto repeat_with_noise = [&](PlanSteps steps) {
    const DesignRuns noisy{runs.sweep(), runs.search_runs(), Speeds::noisy};
    return search_plan({task.goal.for_new_search(), noisy, task.field, steps, task.width});
  };
  return {.config = config,
          .fill = fill,
          .repeat_with_noise = repeat_with_noise,
          .long_runs = varies_rounds(runs.sweep().axes()) ? nullptr : &runs.search_runs(),
          .speeds = runs.speeds(),
          .seeds = runs.sweep().sweep_config().repetitions};
}

}  // namespace stakemine::study

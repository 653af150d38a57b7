// SPDX-License-Identifier: Apache-2.0
/// Finds and confirms the answer of a plan. A plan of one field is searched by bisection (bisection.hpp), and that of a
/// sweep file by a guided search (sizing_search.hpp). Their steps depend only on the plan and on the results of runs,
/// so they can be followed again from a journal.
#pragma once

#include "study/judge/field_plan.hpp"
#include "study/plan/design_runs.hpp"

namespace stakemine::study {

struct PlanTask {
  Goal goal;
  DesignRuns runs;
  const FieldPlan* field = nullptr;  ///< null for the plan of a sweep file
  PlanSteps steps = PlanSteps::search_and_check;
  std::size_t width = 0;  ///< the number of runs that keep all threads busy
};

/// The result is unfinished if a run is missing that the plan needs.
[[nodiscard]] SearchResult search_plan(const PlanTask& task);

/// Returns the tools with which a search checks its answer. \param task, result must outlive them.
[[nodiscard]] DesignTools tools_of_plan(const PlanTask& task, const SearchResult& result);

}  // namespace stakemine::study

// SPDX-License-Identifier: Apache-2.0
/// Holds a plan as SizingJob runs it, whether it comes from a sweep file or from a question about one field.
#pragma once

#include "stakemine/report/sizing_job.hpp"

#include "study/judge/field_plan.hpp"

namespace stakemine::report {

struct PlanParts {
  study::Sweep sweep;
  SizingOptions how;
  std::shared_ptr<const study::FieldPlan> field{};  ///< null for a sweep file
  std::string file{};                               ///< after which a new folder is named
};

}  // namespace stakemine::report

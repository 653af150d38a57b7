// SPDX-License-Identifier: Apache-2.0
/// The search of a plan of one field.
///
/// It tries first_values(). Counted from the preferred end, it then bisects between the first value that meets the
/// conditions and the one before it. It ends at neighbouring whole numbers, or at values that differ by at most 1 %.
/// Where 64 halvings do not get there, it goes on with geometric means, down to 1e-9 of the base unit. If none of the
/// first values meets the conditions, it looks between them.
#pragma once

#include "study/plan/plan_search.hpp"

namespace stakemine::study {

/// The designs of the result that have runs are the values that it has tried. Requires PlanTask::field.
[[nodiscard]] SearchResult bisect_field(const PlanTask& task);

/// As check_cells(), for the first values. \param inputs receives the files that their configs name. \throws UserError
void check_first_values(const FieldPlan& plan, const Sweep& sweep, config::InputFiles& inputs);

}  // namespace stakemine::study

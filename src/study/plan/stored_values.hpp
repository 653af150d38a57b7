// SPDX-License-Identifier: Apache-2.0
/// Finds the values that a plan of one field has tried in its journal, without its network and without judging a run.
#pragma once

#include "stakemine/study/journal.hpp"

#include "study/judge/field_plan.hpp"
#include "study/judge/goal.hpp"

namespace stakemine::study {

/// A journal knows a run only by a hash of its value and seed. So this looks up the first values, and then the middle
/// between any two neighbours that it has found. The runs of a check are not among those of the result.
[[nodiscard]] std::vector<Design> values_in_journal(const FieldPlan& plan, const StudyMetrics& metrics,
                                                    const StoredTrials& stored);

}  // namespace stakemine::study

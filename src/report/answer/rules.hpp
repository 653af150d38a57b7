// SPDX-License-Identifier: Apache-2.0
/// Compares the aggregation rules under which an attack was simulated: that of the run, and those of its baselines.
#pragma once

#include "stakemine/experiment/judgement.hpp"
#include "stakemine/experiment/result.hpp"

#include "report/store/advice.hpp"

#include <string>
#include <vector>

namespace stakemine::report {

struct RuleComparison {
  std::vector<Advice> advice{};  ///< the rules that are clearly better than that of the run, the best first
  const experiment::Baseline* advised = nullptr;  ///< the run of the first advice, in the summary
};

[[nodiscard]] RuleComparison compare_rules(const experiment::Summary& summary);

}  // namespace stakemine::report

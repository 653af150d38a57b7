// SPDX-License-Identifier: Apache-2.0
/// Compares the aggregation rules under which an attack was simulated: that of the run, and those of its baselines.
#pragma once

#include "stakemine/experiment/result.hpp"
#include "stakemine/report/advice.hpp"

#include <string>
#include <vector>

namespace stakemine::report {

struct RuleComparison {
  std::vector<std::string> sentences;  ///< the most important first; empty if there is nothing to compare
  std::vector<Advice> advice;          ///< the rules that are clearly better than that of the run, the best first
};

[[nodiscard]] RuleComparison compare_rules(const experiment::Summary& summary);

}  // namespace stakemine::report

// SPDX-License-Identifier: Apache-2.0
/// Compares the aggregation rules under which an attack was simulated: that of the run, and those of its baselines.
#pragma once

#include "stakemine/experiment/judgement.hpp"
#include "stakemine/experiment/result.hpp"
#include "stakemine/report/advice.hpp"

#include "report/answer/finding.hpp"

#include <string>
#include <vector>

namespace stakemine::report {

struct RuleComparison {
  std::vector<Clause> sentences;  ///< the most important first; empty if there is nothing to compare
  std::vector<Advice> advice;     ///< the rules that are clearly better than that of the run, the best first
  std::string basis{};            ///< what counts as a tie, and what was not tried
};

[[nodiscard]] RuleComparison compare_rules(const experiment::Summary& summary);
/// The path in summary.json of a baseline's measure.
[[nodiscard]] std::string baseline_path(std::size_t index, experiment::Measure measure);

}  // namespace stakemine::report

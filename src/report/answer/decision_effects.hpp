// SPDX-License-Identifier: Apache-2.0
/// Words what a line of the answer of `scale` wins and costs besides its time.
#pragma once

#include "stakemine/report/scale_report.hpp"

#include "report/answer/finding.hpp"
#include "study/judge/decision.hpp"

#include <string>
#include <vector>

namespace stakemine::report {

/// Whether the job grows with the nodes. The best size then has the highest throughput, and not the shortest round.
[[nodiscard]] bool is_ranked_by_throughput(const ScaleReport& report);
/// Returns a text such as "297 Gflop/s". Requires a decision.
[[nodiscard]] std::string throughput_words(const ScaleReport& report, double throughput);
/// Returns the sentence that states the throughput of a line; it is empty unless is_ranked_by_throughput().
[[nodiscard]] Clause throughput_of_line(const ScaleReport& report, const study::DecisionLine& line);

/// Returns a sentence for the harms of a line, and one for each of its new warnings. Some may be empty.
[[nodiscard]] std::vector<Clause> side_effects_of_line(const ScaleReport& report, const study::DecisionLine& line);
/// Says what the changes of a line buy; it is empty if the time that they save explains them.
[[nodiscard]] Clause reason_without_gain(const ScaleReport& report, const study::DecisionLine& line);

}  // namespace stakemine::report

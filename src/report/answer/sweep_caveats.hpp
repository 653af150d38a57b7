// SPDX-License-Identifier: Apache-2.0
/// Finds what the ranking of a sweep hides, because it averages over circumstances and knows only the first metric.
/// Each function returns nothing if there is nothing to say.
#pragma once

#include "report/answer/finding.hpp"
#include "report/answer/sweep_ranking.hpp"

namespace stakemine::report {

/// Says why the first metric cannot compare the cells, so that the sweep recommends nothing.
[[nodiscard]] Clause unfit_metric_sentence(const SweepReport& report, const JudgedSweep& judged);
/// Says that the chosen option shuts out honest miners.
[[nodiscard]] Clause shut_out_sentence(const SweepReport& report, const AxisRanking& ranking);
/// Names the cell in which another option is most clearly better than the chosen one.
[[nodiscard]] Clause exception_sentence(const SweepReport& report, const JudgedSweep& judged,
                                        const AxisRanking& ranking);
/// Says that the chosen option shuts out miners, or names the first further metric by which another is clearly better.
[[nodiscard]] Clause price_sentence(const SweepReport& report, const JudgedSweep& judged, const AxisRanking& ranking);
/// Such as ", all with `attackers = 20`", to follow the number of the candidate's failed runs.
[[nodiscard]] std::string where_it_fails(const JudgedSweep& judged, const AxisRanking& ranking,
                                         const Candidate& candidate);

}  // namespace stakemine::report

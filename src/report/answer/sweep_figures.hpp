// SPDX-License-Identifier: Apache-2.0
/// The figures that the findings of a sweep show, each with its rows in sweep.csv.
#pragma once

#include "report/answer/finding.hpp"
#include "report/answer/sweep_ranking.hpp"

namespace stakemine::report {

/// The label of the figure by which the sweep is judged, or the name that the sweep file gives it.
[[nodiscard]] std::string figure_name(const JudgedSweep& judged);
/// The same for any metric, by its index.
[[nodiscard]] std::string metric_name(const JudgedSweep& judged, std::size_t metric);

/// The mean of a candidate with its interval, and its loss if that matters. \param axes those that it chooses.
[[nodiscard]] Clause mean_of_candidate(const SweepReport& report, const JudgedSweep& judged, const Candidate& candidate,
                                       const std::vector<std::size_t>& axes);
/// The same for a candidate whose means are those of the metric with this index.
[[nodiscard]] Clause mean_of_metric(const SweepReport& report, const JudgedSweep& judged, const Candidate& candidate,
                                    const std::vector<std::size_t>& axes, std::size_t metric);

[[nodiscard]] std::vector<std::size_t> all_axes(const study::Sweep& sweep);

/// Adds the key numbers of the page: the two ends of the first metric over all cells, and the cells that failed.
void find_sweep_cards(const SweepReport& report, const JudgedSweep& judged, Findings& findings);

}  // namespace stakemine::report

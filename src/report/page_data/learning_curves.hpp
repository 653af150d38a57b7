// SPDX-License-Identifier: Apache-2.0
/// The learning curves of a sweep's runs. The journal keeps each point as a figure of its run.
#pragma once

#include "stakemine/experiment/result.hpp"
#include "stakemine/report/sweep_report.hpp"

#include <optional>
#include <string_view>
#include <vector>

namespace stakemine::report {

/// Only sweeps that a page can show keep curves, since these make the journal several times as long.
[[nodiscard]] bool keeps_curves(const study::Sweep& sweep);

/// Stores at most 33 rounds of the run's best measure of learning; nothing if it has fewer than two.
void store_curve(const experiment::RunResult& result, study::Figures& figures);
[[nodiscard]] TrialCurve curve_of(const study::TrialRecord& record);

struct CurvePoint {
  double round = 0, mean = 0;
  std::optional<statistics::Interval> interval{};
};
struct CellCurves {
  std::string_view column{};                     ///< of rounds.csv; empty if no run has a curve
  std::vector<std::vector<CurvePoint>> cells{};  ///< the rounds that all runs of a cell have
};
[[nodiscard]] CellCurves curves_of_cells(const SweepReport& report);

}  // namespace stakemine::report

// SPDX-License-Identifier: Apache-2.0
#include "report/page_data/learning_curves.hpp"

#include "stakemine/statistics/statistics.hpp"

#include "input/table/csv.hpp"
#include "study/runs/run_view.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <map>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

constexpr std::array<std::string_view, 4> kCurveColumns{"test_accuracy", "test_rmse", "test_loss", "train_loss"};

// The round follows this.
std::string beginning_of_curve_points(std::string_view column) {
  return fmt::format("{}{}/", study::kCurvePoints, column);
}

std::vector<std::pair<double, double>> points_in(const experiment::RunResult& result, std::string_view column) {
  std::vector<std::pair<double, double>> points;
  for (const experiment::RoundRecord& record : result.rounds)
    if (const std::optional<double> value = record[column]) points.emplace_back(record.round, *value);
  return points;
}

}  // namespace

bool keeps_curves(const study::Sweep& sweep) {
  constexpr std::uint64_t kMaxCells = 144, kMaxRuns = 10'000;
  return sweep.cell_count() <= kMaxCells && sweep.trial_count() <= kMaxRuns;
}

void store_curve(const experiment::RunResult& result, study::Figures& figures) {
  constexpr std::size_t kMaxSteps = 32;
  for (const std::string_view column : kCurveColumns) {
    const auto points = points_in(result, column);
    if (points.size() < 2) continue;
    std::size_t step = 1;  // With powers of two, runs of different lengths have rounds in common.
    while (step * kMaxSteps < points.size()) step *= 2;
    for (std::size_t i = 0; i < points.size(); ++i) {
      if (i % step != 0 && i + 1 != points.size()) continue;
      const auto [round, value] = points[i];
      figures.push_back({fmt::format("{}{:.0f}", beginning_of_curve_points(column), round), value});
    }
    return;
  }
}

TrialCurve curve_of(const study::TrialRecord& record) {
  for (const std::string_view column : kCurveColumns) {
    const std::string beginning = beginning_of_curve_points(column);
    TrialCurve curve{.column = column};
    for (const auto& [name, value] : record.figures) {
      double round = 0;
      if (name.starts_with(beginning) && config::parse_number(name.substr(beginning.size()), round))
        curve.points.emplace_back(round, value);
    }
    if (!curve.points.empty()) return curve;
  }
  return {};
}

CellCurves curves_of_cells(const SweepReport& report) {
  const StudyResult& result = report.result;
  const auto first = std::ranges::find_if(report.curves, [](const TrialCurve& curve) { return !curve.column.empty(); });
  if (first == report.curves.end()) return {};
  std::vector<std::map<double, std::vector<double>>> by_round(result.cells.size());
  std::vector<std::size_t> runs(result.cells.size());
  for (std::size_t i = 0; i < report.curves.size(); ++i) {
    if (report.curves[i].column != first->column) continue;
    const std::uint64_t cell = result.trials.at(result.records.at(i).trial).cell;
    ++runs[cell];
    for (const auto& [round, value] : report.curves[i].points)
      if (std::isfinite(round) && std::isfinite(value)) by_round[cell][round].push_back(value);
  }
  CellCurves curves{.column = first->column, .cells = std::vector<std::vector<CurvePoint>>(result.cells.size())};
  for (std::size_t cell = 0; cell < by_round.size(); ++cell)
    for (const auto& [round, sample] : by_round[cell])
      if (sample.size() == runs[cell])
        curves.cells[cell].push_back({round, statistics::mean(sample), statistics::student_interval(sample)});
  return curves;
}

}  // namespace stakemine::report

// SPDX-License-Identifier: Apache-2.0
#include "report/page_data/learning_curves.hpp"

#include "stakemine/statistics/statistics.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <map>

namespace stakemine::report {
namespace {

// The journal has the index of a column, so only append to these.
constexpr std::array<std::string_view, 4> kCurveColumns{"test_accuracy", "test_rmse", "test_loss", "train_loss"};
// Ends the values of a run with a curve: round, value, …, the number of these pairs, the column, and this.
constexpr double kCurveMark = -0x1.6375727665p+40;
constexpr std::size_t kValuesBehindCurve = 3;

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

void append_curve(const experiment::RunResult& result, std::vector<std::optional<double>>& values) {
  constexpr std::size_t kMaxSteps = 32;
  for (std::size_t column = 0; column < kCurveColumns.size(); ++column) {
    const auto points = points_in(result, kCurveColumns.at(column));
    if (points.size() < 2) continue;
    std::size_t step = 1, count = 0;  // With powers of two, runs of different lengths have rounds in common.
    while (step * kMaxSteps < points.size()) step *= 2;
    for (std::size_t i = 0; i < points.size(); ++i) {
      if (i % step != 0 && i + 1 != points.size()) continue;
      values.insert(values.end(), {points[i].first, points[i].second});
      ++count;
    }
    values.insert(values.end(), {static_cast<double>(count), static_cast<double>(column), kCurveMark});
    return;
  }
}

TrialCurve take_curve(std::vector<std::optional<double>>& values) {
  if (values.size() < kValuesBehindCurve || values.back() != kCurveMark) return {};
  const std::size_t end = values.size() - kValuesBehindCurve;
  const double count = values[end].value_or(-1), column = values[end + 1].value_or(-1);
  const bool fits = count >= 0 && 2 * count <= static_cast<double>(end) && column >= 0 && column < kCurveColumns.size();
  if (!fits) return {};
  const std::size_t begin = end - 2 * static_cast<std::size_t>(count);
  TrialCurve curve{.column = kCurveColumns.at(static_cast<std::size_t>(column))};
  for (std::size_t i = begin; i < end; i += 2)
    if (values[i] && values[i + 1]) curve.points.emplace_back(values[i].value_or(0), values[i + 1].value_or(0));
  values.resize(begin);
  return curve;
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

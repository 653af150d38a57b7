// SPDX-License-Identifier: Apache-2.0
#include "stakemine/study/cell_summary.hpp"

#include "engine/workers.hpp"
#include "study/judge/figure_estimate.hpp"

#include <algorithm>
#include <cmath>
#include <limits>

namespace stakemine::study {
namespace {

// Added to the key of a cell's bootstrap for its differences, so that they have their own random numbers.
constexpr std::uint64_t kDifferences = std::uint64_t{1} << 32;
constexpr std::uint64_t kCellsOfAJob = 64;

class Cells {
 public:
  Cells(std::span<const Trial> trials, std::span<const TrialRecord> records, std::span<const FigureValues> values,
        std::span<const RunFacts> facts, std::uint64_t cell_count)
      : trials_(trials), records_(records), values_(values), facts_(facts), by_cell_(cell_count) {
    for (std::uint32_t place = 0; place < records.size(); ++place)
      by_cell_[trials[records[place].trial].cell].push_back(place);
  }

  // The finite values of a cell, in the order of the trials.
  std::vector<Observation> values(std::uint64_t cell, std::size_t measure) const {
    std::vector<Observation> found;
    for (const std::uint32_t place : by_cell_[cell]) {
      const std::optional<double> value = values_[place][measure];
      if (value && std::isfinite(*value)) found.push_back({*value, trials_[records_[place].trial].seed, facts_[place]});
    }
    return found;
  }

 private:
  std::span<const Trial> trials_;
  std::span<const TrialRecord> records_;
  std::span<const FigureValues> values_;
  std::span<const RunFacts> facts_;
  std::vector<std::vector<std::uint32_t>> by_cell_;
};

// Returns 0 if a and b differ only by rounding errors.
double difference_of(double a, double b) {
  constexpr double kRounding = 1e-14;
  return std::abs(a - b) <= kRounding * std::max(std::abs(a), std::abs(b)) ? 0 : a - b;
}

// \param baseline empty if the cell gets no differences.
MeasureSummary summary_of_cell(const Estimator& estimator, std::span<const Observation> runs,
                               std::span<const Observation> baseline, statistics::BootstrapKey key) {
  MeasureSummary summary;
  summary.count = runs.size();
  if (runs.empty()) return summary;
  const std::vector<double> plain = linearised(FigureKind::plain, runs), values = linearised(estimator.kind, runs);
  summary.mean = statistics::mean(values);
  summary.median = statistics::median(plain);
  summary.deviation = statistics::standard_deviation(plain);
  summary.student = estimate_figure(estimator, runs).interval;
  summary.bootstrap = statistics::widened_bootstrap_interval(values, key, estimator.range);
  const std::vector<double> of_baseline = linearised(estimator.kind, baseline);
  std::vector<double> differences;
  for (std::size_t i = 0; i < runs.size(); ++i)
    if (const auto same = std::ranges::find(baseline, runs[i].seed, &Observation::seed); same != baseline.end())
      differences.push_back(difference_of(values[i], of_baseline[static_cast<std::size_t>(same - baseline.begin())]));
  summary.pairs = differences.size();
  if (differences.empty()) return summary;
  summary.difference = statistics::mean(differences);
  summary.difference_student = statistics::student_interval(differences);
  key.round += kDifferences;
  summary.difference_bootstrap = statistics::widened_bootstrap_interval(differences, key);
  return summary;
}

}  // namespace

std::vector<MeasureSummary> summarise_cells(std::span<const Trial> trials, std::span<const TrialRecord> records,
                                            std::span<const FigureValues> values, std::uint64_t cell_count,
                                            std::size_t measure_count, std::optional<std::uint64_t> baseline,
                                            std::uint64_t seed) {
  constexpr double kUnlimited = std::numeric_limits<double>::infinity();
  std::vector<Estimator> estimators(measure_count, {.range = {0, kUnlimited}});
  for (const FigureValues& row : values)
    for (std::size_t measure = 0; measure < measure_count; ++measure)
      if (row[measure].value_or(0) < 0) estimators[measure].range.low = -kUnlimited;
  const std::vector<RunFacts> facts(records.size());
  return summarise_figures(trials, records, values, facts, cell_count, estimators, baseline, seed).means;
}

CellSummaries summarise_figures(std::span<const Trial> trials, std::span<const TrialRecord> records,
                                std::span<const FigureValues> values, std::span<const RunFacts> facts,
                                std::uint64_t cell_count, std::span<const Estimator> estimators,
                                std::optional<std::uint64_t> baseline, std::uint64_t seed) {
  const std::size_t measure_count = estimators.size();
  const Cells cells{trials, records, values, facts, cell_count};
  std::vector<std::vector<Observation>> of_baseline(measure_count);
  for (std::size_t measure = 0; baseline && measure < measure_count; ++measure)
    of_baseline[measure] = cells.values(*baseline, measure);

  CellSummaries all;
  all.means.resize(cell_count * measure_count);
  all.estimates.resize(all.means.size());
  const auto summarise = [&](std::uint64_t cell, std::size_t measure) {
    const std::vector<Observation> runs = cells.values(cell, measure);
    const auto others = std::span{of_baseline[measure]}.first(cell == baseline ? 0 : of_baseline[measure].size());
    const Estimator& own = estimators[measure];
    const std::size_t place = cell * measure_count + measure;
    all.estimates[place] = summary_of_cell(own, runs, others, {seed, cell, measure});
    all.means[place] = own.kind == FigureKind::rate
                           ? summary_of_cell({.range = own.range}, runs, others, {seed, cell, measure})
                           : all.estimates[place];
  };
  const std::uint64_t jobs = (cell_count + kCellsOfAJob - 1) / kCellsOfAJob;
  (void)engine::run_jobs(jobs, engine::worker_count(0), {}, [&](std::uint64_t job) -> std::function<void()> {
    for (std::uint64_t cell = job * kCellsOfAJob; cell < std::min(cell_count, (job + 1) * kCellsOfAJob); ++cell)
      for (std::size_t measure = 0; measure < measure_count; ++measure) summarise(cell, measure);
    return [] {};
  });
  return all;
}

}  // namespace stakemine::study

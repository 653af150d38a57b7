// SPDX-License-Identifier: Apache-2.0
#include "report/answer/scale_size.hpp"

#include "report/answer/choice.hpp"
#include "report/store/result_figures.hpp"
#include "report/text/wording.hpp"
#include "study/judge/figure_estimate.hpp"
#include "study/judge/goal.hpp"
#include "study/runs/scale_record.hpp"

#include <algorithm>
#include <cmath>

namespace stakemine::report {

study::MeasureSummary ScaleSize::summary(std::string_view measure) const {
  const auto column = static_cast<std::size_t>(std::ranges::find(sizes_->measures, measure) - sizes_->measures.begin());
  return column < sizes_->measures.size() ? sizes_->estimate(index_, column) : study::MeasureSummary{};
}

std::optional<double> ScaleSize::mean(std::string_view measure) const {
  const study::MeasureSummary values = summary(measure);
  return values.count > 0 ? std::optional{values.mean} : std::nullopt;
}

std::vector<study::Observation> ScaleSize::observations(std::string_view measure) const {
  const auto column = static_cast<std::size_t>(std::ranges::find(sizes_->measures, measure) - sizes_->measures.begin());
  std::vector<study::Observation> runs;
  for (std::size_t row = 0; row < sizes_->records.size(); ++row) {
    const study::TrialRecord& record = sizes_->records[row];
    const study::Trial& trial = sizes_->trials[record.trial];
    const std::optional<double> value = sizes_->values[row][column];
    if (trial.cell == index_ && value) runs.push_back({*value, trial.seed, facts_of_scale_run(record)});
  }
  return runs;
}

study::FigureEstimate ScaleSize::estimate(const std::string& measure) const {
  return study::estimate_figure(estimator_of_scale_column(measure), observations(measure));
}

study::FigureEstimate ScaleSize::throughput() const {
  std::vector<study::Observation> runs = observations("work_flop");
  const std::vector<study::Observation> rounds = observations(kRoundColumn);
  for (study::Observation& run : runs)
    if (const auto same_seed = std::ranges::find(rounds, run.seed, &study::Observation::seed);
        same_seed != rounds.end())
      run.value /= same_seed->value;
  return study::estimate_figure(study::estimator_of("useful_flop_rate"), runs);
}

double ScaleSize::time_per_success_s() const {
  const std::vector<study::Observation> successes = observations(kTargetColumn);
  double sum_s = 0;
  for (const study::Observation& run : observations("virtual_time_s")) {
    const auto success = std::ranges::find(successes, run.seed, &study::Observation::seed);
    sum_s += success != successes.end() ? success->value : run.value;
  }
  return sum_s / static_cast<double>(successes.size());
}

double ScaleSize::time_unit(std::string_view measure) const {
  std::vector<double> times_s;
  for (std::size_t index = 0; index < sizes_->cells.size(); ++index)
    if (const double time_s = ScaleSize{*sizes_, index}.mean(measure).value_or(0); time_s > 0 && std::isfinite(time_s))
      times_s.push_back(time_s);
  return times_s.empty() ? 1 : common_time_unit(times_s);
}

RowRuns ScaleSize::row() const {
  RowRuns row{plural(nodes(), "node")};
  for (const study::TrialRecord& record : sizes_->records)
    if (sizes_->trials[record.trial].cell == index_) row.runs.push_back(&record);
  return row;
}

std::string path_of_scale_column(const std::string& column) {
  if (column == kRoundColumn) return "round_s";
  if (column == "test_auc") return "scores/auc";
  if (column.starts_with("hub_utilisation_")) return "hub/" + column.substr(column.find('_') + 1);
  if (column.starts_with(kOfSummary)) return column.substr(kOfSummary.size());
  return find_figure(column) != nullptr ? column : "rounds.csv/" + column;
}

// All elements of a list have the same label.
std::string label_of_scale_column(const std::string& column) {
  const ResultFigure* const figure = find_figure(path_of_scale_column(column));
  return figure != nullptr && figure->path.find('*') == std::string::npos ? figure->label : column;
}

study::Estimator estimator_of_scale_column(const std::string& column) {
  study::Estimator estimator = study::estimator_of(path_of_scale_column(column));
  if (std::ranges::count(study::kScaleMeasures, column) + std::ranges::count(study::kProbeWaitColumns, column) > 0 ||
      column == "rounds_to_target" || column == "wait_retry_s" || column == "wait_fetch_s" ||
      column == "wait_exchange_s" || column == "wait_setup_s")
    estimator.range.low = 0;
  return estimator;
}

study::RunFacts facts_of_scale_run(const study::TrialRecord& record) {
  study::RunFacts facts = study::facts_of(record);
  facts.time_s = record.figure("virtual_time_s").value_or(record.figure(kRoundColumn).value_or(1));
  return facts;
}

}  // namespace stakemine::report

// SPDX-License-Identifier: Apache-2.0
#include "stakemine/report/sweep_report.hpp"

#include "stakemine/input/json_writer.hpp"
#include "stakemine/report/closing_summary.hpp"
#include "stakemine/report/metrics.hpp"

#include "input/json/json.hpp"
#include "report/answer/findings_of.hpp"
#include "report/answer/goal.hpp"
#include "report/page_data/learning_curves.hpp"
#include "report/results/conclusions.hpp"
#include "report/results/stored_base.hpp"
#include "report/results/sweep_advice.hpp"
#include "report/store/result_figures.hpp"
#include "report/text/wording.hpp"
#include "study/judge/figure_estimate.hpp"
#include "study/judge/sweep_check.hpp"
#include "study/runs/run_view.hpp"

#include <algorithm>
#include <filesystem>
#include <functional>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

using study::Sweep;
using study::Trial;

std::vector<study::FigureValues> values_of_metrics(const Sweep& sweep, std::span<const study::TrialRecord> records) {
  const study::StudyMetrics metrics = stored_metrics(sweep.sweep_config());
  std::vector<study::FigureValues> values;
  for (const study::TrialRecord& record : records) values.push_back(metrics.values_in(record));
  return values;
}

// \param grid has no records yet.
std::shared_ptr<const SweepReport> report_of_check(SweepReport grid) {
  grid.result.records = study::repeated_trials(*grid.sweep, grid.check_records, grid.result.trials);
  if (grid.result.records.empty()) return nullptr;
  grid.result.values = values_of_metrics(*grid.sweep, grid.result.records);
  grid.is_check = true;
  return std::make_shared<const SweepReport>(std::move(grid));
}

}  // namespace

SweepReport report_without_summaries(const Sweep& sweep, std::vector<std::string> metrics,
                                     std::vector<study::TrialRecord> records) {
  SweepReport report;
  report.sweep = &sweep;
  StudyResult& result = report.result;
  for (const config::Axis& axis : sweep.axes()) result.axes.push_back(axis.name);
  for (std::uint64_t cell = 0; cell < sweep.cell_count(); ++cell) {
    const std::vector<std::size_t> points = sweep.points(cell);
    auto& labels = result.cells.emplace_back();
    for (std::size_t i = 0; i < points.size(); ++i) labels.push_back(sweep.axes()[i].points[points[i]].label);
  }
  result.measures = std::move(metrics);
  result.trials.reserve(sweep.trial_count());
  for (std::uint64_t index = 0; index < sweep.trial_count(); ++index) result.trials.push_back(sweep.trial(index));
  const auto of_check =
      std::ranges::stable_partition(records, std::not_fn(study::is_search_trial), &study::TrialRecord::trial);
  report.check_records.assign(of_check.begin(), of_check.end());
  records.erase(of_check.begin(), of_check.end());
  if (!report.check_records.empty()) report.check = report_of_check(report);
  result.records = std::move(records);
  result.values = values_of_metrics(sweep, result.records);
  for (const study::TrialRecord& record : result.records) report.curves.push_back(curve_of(record));
  result.baseline = sweep.baseline_cell();
  report.is_complete = result.records.size() == result.trials.size();
  return report;
}

SweepReport make_sweep_report(const Sweep& sweep, std::vector<std::string> metrics,
                              std::vector<study::TrialRecord> records) {
  SweepReport report = report_without_summaries(sweep, std::move(metrics), std::move(records));
  StudyResult& result = report.result;
  std::vector<study::Estimator> estimators(result.measures.size());
  for (std::size_t i = 0; i < std::min(estimators.size(), sweep.sweep_config().metrics.size()); ++i)
    estimators[i] = study::estimator_of(figure_path_of(sweep.sweep_config().metrics[i]));
  std::vector<study::RunFacts> facts(result.records.size());
  std::ranges::transform(result.records, facts.begin(), study::facts_of);
  study::CellSummaries cells = study::summarise_figures(result.trials, result.records, result.values, facts,
                                                        result.cells.size(), estimators, result.baseline,
                                                        sweep.first_seed());
  result.summaries = std::move(cells.means);
  result.estimates = std::move(cells.estimates);
  return report;
}

std::string describe_plan(const Sweep& sweep, const std::vector<study::CellEstimate>& estimates) {
  constexpr double kProgramBytes = 30e6, kMostShownBytes = 1e18;
  double most_memory = 0;
  const study::CellEstimate* slow = nullptr;
  for (const study::CellEstimate& cell : estimates) {
    if (!cell.slow_part.empty() && (slow == nullptr || cell.seconds > slow->seconds)) slow = &cell;
    most_memory = std::max(most_memory, cell.memory_bytes);
  }
  std::string grid;
  for (const config::Axis& axis : sweep.axes())
    grid += fmt::format("{}{} of {}", grid.empty() ? "" : " × ", plural(axis.points.size(), "value"), axis.name);
  const std::string plan = wrapped_text(
      fmt::format("{} ({}) × {} = {}; at most {} of memory per run",
                  plural(sweep.cell_count(), "cell"), grid.empty() ? "no axis" : grid,
                  plural(sweep.sweep_config().repetitions, "seed"), plural(sweep.trial_count(), "run"),
                  format_bytes(static_cast<std::uint64_t>(std::min(kMostShownBytes, kProgramBytes + most_memory)))));
  return slow == nullptr ? plan : plan + wrapped_text("note: " + slow->slow_part);
}

std::string kept_run(const Trial& trial) {
  return fmt::format("runs/cell-{}-seed-{}", trial.cell, trial.seed);
}

void write_definition(const StudyDirectory& directory, const study::Sweep& sweep, Manifest& manifest) {
  manifest.files.clear();
  StudyFiles{directory, manifest}.write_json(
      "sweep.json", [&](config::JsonWriter& json) { study::write_sweep_config(sweep.sweep_config(), json); });
  list_stored_base(directory, manifest);
  directory.write("manifest.json", [&](std::ostream& out) { write_manifest(out, manifest); });
}

void write_sweep_files(const StudyDirectory& directory, const SweepReport& report, const Manifest& manifest) {
  Manifest whole = manifest;
  write_definition(directory, *report.sweep, whole);
  const StudyFiles files{directory, whole};
  files.write("sweep.csv", write_trials_csv, report.result);
  files.write("summary.csv", write_summary_csv, report.result);
  files.write("times.csv", write_times_csv, report.result);
  files.write_failures(report.result);
  if (report.check) {
    files.write(kNewSeedsName, write_trials_csv, report.check->result);
  } else {
    directory.remove(kNewSeedsName);
  }
  std::vector<Advice> advice;
  if (const std::optional<SweepAdvice> found = advise(report)) {
    files.write(found->advice.base, [&](std::ostream& out) { out << found->base_text; });
    advice.push_back(found->advice);
  } else {
    directory.remove(advice_base_name(1));
  }
  files.write(kAdviceName, write_advice_json, advice);
  files.write(kFindingsName, [&](std::ostream& out) { findings_of(report).write_file(out); });
  files.conclude([&](std::ostream& out) { render_sweep_page(out, report, manifest, directory.path()); });
}

}  // namespace stakemine::report

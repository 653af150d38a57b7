// SPDX-License-Identifier: Apache-2.0
#include "stakemine/report/study_tables.hpp"

#include "report/store/csv_writer.hpp"

#include <algorithm>

namespace stakemine::report {
namespace {

using statistics::Interval;
using study::MeasureSummary;
using study::TrialRecord;

void interval_cells(CsvWriter& csv, const std::optional<Interval>& interval) {
  csv.cell(interval ? std::optional{interval->low} : std::nullopt);
  csv.cell(interval ? std::optional{interval->high} : std::nullopt);
}

void axis_cells(CsvWriter& csv, const StudyResult& study, std::uint64_t cell) {
  for (const std::string& value : study.cells[cell]) csv.cell(value);
}

// An axis with the name of another column gets a suffix, as in plan.csv.
void head_with_axes(CsvWriter& csv, const StudyResult& study, const std::vector<std::string>& others) {
  for (const std::string& axis : study.axes) csv.cell(std::ranges::count(others, axis) > 0 ? axis + "_axis" : axis);
  for (const std::string& name : others) csv.cell(name);
  csv.end_row();
}

}  // namespace

void write_trials_csv(std::ostream& out, const StudyResult& study) {
  write_trials_with(out, study, {});
}

void write_trials_with(std::ostream& out, const StudyResult& study, const std::vector<CellColumn>& further) {
  CsvWriter csv{out};
  std::vector<std::string> columns{"repetition", "seed", "digest"};
  columns.insert(columns.end(), study.measures.begin(), study.measures.end());
  for (const CellColumn& column : further) columns.push_back(column.name);
  head_with_axes(csv, study, columns);
  for (std::size_t row = 0; row < study.records.size(); ++row) {
    const TrialRecord& record = study.records[row];
    const study::Trial& trial = study.trials[record.trial];
    axis_cells(csv, study, trial.cell);
    csv.cell(trial.repetition);
    csv.cell(trial.seed);
    csv.cell(record.digest);
    for (const std::optional<double>& value : study.values[row]) csv.cell(value);
    for (const CellColumn& column : further) csv.cell(column.texts[trial.cell]);
    csv.end_row();
  }
}

void write_summary_csv(std::ostream& out, const StudyResult& study) {
  CsvWriter csv{out};
  std::vector<std::string> columns{"measure",     "count",        "mean",          "median",        "deviation",
                                   "student_low", "student_high", "bootstrap_low", "bootstrap_high"};
  if (study.baseline)
    columns.insert(columns.end(), {"pairs", "difference", "difference_student_low", "difference_student_high",
                                   "difference_bootstrap_low", "difference_bootstrap_high"});
  if (!study.estimates.empty()) columns.insert(columns.end(), {"estimate", "estimate_low", "estimate_high"});
  head_with_axes(csv, study, columns);
  for (std::uint64_t cell = 0; cell < study.cells.size(); ++cell) {
    for (std::size_t measure = 0; measure < study.measures.size(); ++measure) {
      const MeasureSummary& summary = study.summary(cell, measure);
      const bool known = summary.count > 0;
      axis_cells(csv, study, cell);
      csv.cell(study.measures[measure]);
      csv.cell(summary.count);
      csv.cell(known ? std::optional{summary.mean} : std::nullopt);
      csv.cell(known ? std::optional{summary.median} : std::nullopt);
      csv.cell(summary.deviation);
      interval_cells(csv, summary.student);
      interval_cells(csv, summary.bootstrap);
      if (study.baseline) {
        csv.cell(summary.pairs);
        csv.cell(summary.difference);
        interval_cells(csv, summary.difference_student);
        interval_cells(csv, summary.difference_bootstrap);
      }
      if (!study.estimates.empty()) {
        csv.cell(known ? std::optional{study.estimate(cell, measure).mean} : std::nullopt);
        interval_cells(csv, study.estimate(cell, measure).student);
      }
      csv.end_row();
    }
  }
}

void write_times_csv(std::ostream& out, const StudyResult& study) {
  CsvWriter csv{out};
  const bool compares_threads = !study.measures.empty() && study.measures.back() == "thread_speed_up";
  std::vector<std::string> columns{"repetition", "wall_s", "cpu_s", "peak_memory_bytes"};
  if (compares_threads) columns.insert(columns.end(), {"thread_speed_up", "shared_machine"});
  head_with_axes(csv, study, columns);
  for (std::size_t row = 0; row < study.records.size(); ++row) {
    const TrialRecord& record = study.records[row];
    const study::Trial& trial = study.trials[record.trial];
    axis_cells(csv, study, trial.cell);
    csv.cell(trial.repetition);
    csv.cell(record.cost.wall_s);
    csv.cell(record.cost.cpu_s);
    csv.cell(record.cost.peak_memory_bytes);
    if (compares_threads) csv.cell(study.values[row].back());
    if (compares_threads) csv.cell(record.failure.empty() && !record.cost.cpu_s ? 1U : 0U);
    csv.end_row();
  }
}

void write_failures_csv(std::ostream& out, const StudyResult& study) {
  CsvWriter csv{out};
  head_with_axes(csv, study, {"repetition", "seed", "failure"});
  for (const TrialRecord& record : study.records) {
    if (record.failure.empty()) continue;
    const study::Trial& trial = study.trials[record.trial];
    axis_cells(csv, study, trial.cell);
    csv.cell(trial.repetition);
    csv.cell(trial.seed);
    csv.cell(record.failure);
    csv.end_row();
  }
}

std::uint64_t failure_count(const StudyResult& study) {
  return static_cast<std::uint64_t>(
      std::ranges::count_if(study.records, [](const TrialRecord& record) { return !record.failure.empty(); }));
}

}  // namespace stakemine::report

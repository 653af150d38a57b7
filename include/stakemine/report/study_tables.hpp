// SPDX-License-Identifier: Apache-2.0
/// The tables of a study. All of them except times.csv and failures.csv depend on the study alone: they are equal byte
/// for byte for any number of threads and after any interruption.
#pragma once

#include "stakemine/study/cell_summary.hpp"
#include "stakemine/study/study.hpp"

#include <cstdint>
#include <optional>
#include <ostream>
#include <span>
#include <string>
#include <vector>

namespace stakemine::report {

/// The data of a study that its tables and pages show.
struct StudyResult {
  std::vector<std::string> axes;                ///< names of columns
  std::vector<std::vector<std::string>> cells;  ///< [cells, axes] the value of each axis, as text
  std::vector<std::string> measures;            ///< names of columns
  std::vector<study::Trial> trials;
  std::vector<study::TrialRecord> records;       ///< in ascending order of trials
  std::vector<study::MeasureSummary> summaries;  ///< [cells · measures]
  std::optional<std::uint64_t> baseline;         ///< index of a cell
  /// [cells · measures] or empty: the same as `summaries`, but each rate is total work over total time.
  std::vector<study::MeasureSummary> estimates{};
  std::vector<study::FigureValues> values{};  ///< [records][measures]

  [[nodiscard]] const study::MeasureSummary& summary(std::uint64_t cell, std::size_t measure) const {
    return summaries[cell * measures.size() + measure];
  }
  /// Returns the value and the interval that tables and pages show for this cell.
  [[nodiscard]] const study::MeasureSummary& estimate(std::uint64_t cell, std::size_t measure) const {
    return estimates.empty() ? summary(cell, measure) : estimates[cell * measures.size() + measure];
  }
};

/// A further column of the trials, which is the same for all trials of a cell.
struct CellColumn {
  std::string name;
  std::vector<std::string> texts;  ///< [cells]
};

/// One row per trial: the axes, repetition, seed, digest and measures. Trials without a record have no row; the row of
/// a failed trial has no digest and no measures.
void write_trials_csv(std::ostream& out, const StudyResult& study);
/// The same, with further columns at the end.
void write_trials_with(std::ostream& out, const StudyResult& study, const std::vector<CellColumn>& further);

/// One row per cell and measure: the axes, `measure`, `count`, `mean`, `median`, `deviation` and the 95 % intervals of
/// the mean (`student_low`, `student_high`, `bootstrap_low`, `bootstrap_high`). With a baseline, also the paired
/// differences from it and their intervals. With `estimates`, the last columns are `estimate`, `estimate_low` and
/// `estimate_high`.
void write_summary_csv(std::ostream& out, const StudyResult& study);

/// One row per trial: the axes, repetition, `wall_s`, and, if trials ran one at a time, `cpu_s` and
/// `peak_memory_bytes`.
void write_times_csv(std::ostream& out, const StudyResult& study);

/// One row per failed trial: the axes, repetition, seed and the error.
void write_failures_csv(std::ostream& out, const StudyResult& study);
[[nodiscard]] std::uint64_t failure_count(const StudyResult& study);

}  // namespace stakemine::report

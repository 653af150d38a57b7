// SPDX-License-Identifier: Apache-2.0
/// Reads the figures of one size of a scaling study, and describes the columns of scale.csv.
#pragma once

#include "stakemine/report/scale_report.hpp"

#include "report/answer/key_columns.hpp"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace stakemine::report {

inline constexpr const char *kRoundColumn = "round_time_s", *kTargetColumn = "time_to_target_s";

/// One size of a study, with its figures under their names in scale.csv.
class ScaleSize {
 public:
  /// \param sizes must outlive this.
  ScaleSize(const StudyResult& sizes, std::size_t index) : sizes_(&sizes), index_(index) {}

  [[nodiscard]] std::uint64_t nodes() const { return std::stoull(sizes_->cells[index_][0]); }
  /// It has no values if the study lacks the measure.
  [[nodiscard]] study::MeasureSummary summary(std::string_view measure) const;
  /// Absent if no run has the figure.
  [[nodiscard]] std::optional<double> mean(std::string_view measure) const;
  /// From the runs that have the figure, which the study must have as a measure.
  [[nodiscard]] study::FigureEstimate estimate(const std::string& measure) const;
  /// The accepted flop per second. Unlike the speed-up, it does not depend on the median miner of the size.
  [[nodiscard]] study::FigureEstimate throughput() const;
  /// The number of its runs with a result.
  [[nodiscard]] std::uint64_t runs() const { return summary("round_time_s").count; }
  [[nodiscard]] bool always_reaches_target() const { return runs() > 0 && summary("time_to_target_s").count == runs(); }
  /// Divides the time of all runs among those that reach the target. Requires one such run.
  [[nodiscard]] double time_per_success_s() const;
  /// Returns the unit in which the whole study writes this measure of time, in seconds.
  [[nodiscard]] double time_unit(std::string_view measure) const;
  [[nodiscard]] RowRuns row() const;

 private:
  [[nodiscard]] std::vector<study::Observation> observations(std::string_view measure) const;

  const StudyResult* sizes_;
  std::size_t index_;
};

/// Begins the column of a metric if scale.csv has its name for another figure.
inline constexpr std::string_view kOfSummary = "summary/";
/// The path by which result_figures.hpp describes a column of scale.csv.
[[nodiscard]] std::string path_of_scale_column(const std::string& column);
/// The label of that description, or else the column's name.
[[nodiscard]] std::string label_of_scale_column(const std::string& column);
[[nodiscard]] study::Estimator estimator_of_scale_column(const std::string& column);
/// \param record one of `sizes`.
[[nodiscard]] study::RunFacts facts_of_scale_run(const study::TrialRecord& record);

}  // namespace stakemine::report

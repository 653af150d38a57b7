// SPDX-License-Identifier: Apache-2.0
/// What a scaling study says about its sizes as they are. The advice follows it, in scale.cpp.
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
[[nodiscard]] study::RunFacts facts_of_scale_run(const StudyResult& sizes, const study::TrialRecord& record);
[[nodiscard]] std::string limit_name(const study::LimitGain& gain);
/// "93 %", or a condition in backticks. Requires a target.
[[nodiscard]] std::string target_words(const ScaleReport& report);
/// The name of ScaleReport::quality in a sentence, such as "accuracy".
[[nodiscard]] std::string quality_label(const ScaleReport& report);

/// Writes the time of a round in the unit that the table of the sizes has for it.
[[nodiscard]] Clause round_time_cell(const ScaleReport& report, double time_s);
/// Does the same for the time by which the study decides: that to its target, or else that of a round.
[[nodiscard]] Clause decisive_time_cell(const ScaleReport& report, double time_s,
                                        const std::optional<statistics::Interval>& interval = {});

enum class CurveStage : std::uint8_t {
  measured,  ///< only the trials of the grid count
  tested,    ///< the longer runs count too
};

[[nodiscard]] Findings curve_findings(const ScaleReport& report, CurveStage stage = CurveStage::tested);
/// Returns the findings of the longer runs. They include the verdict on the curve if these runs have changed it.
[[nodiscard]] Findings long_run_findings(const ScaleReport& report);
/// Appends the bottleneck, the decision and the advice. \param folder as in scale_decision.hpp.
[[nodiscard]] Findings with_advice(const ScaleReport& report, Findings findings, const std::string& folder = {});

/// Returns a text such as "10, 100 and 1,000 nodes".
[[nodiscard]] std::string listed_sizes(const std::vector<std::uint64_t>& sizes);

}  // namespace stakemine::report

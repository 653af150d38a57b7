// SPDX-License-Identifier: Apache-2.0
/// Reads the record of a run as a study needs it: with the values of its metrics, its judgement and its work.
#pragma once

#include "stakemine/study/sweep_config.hpp"

#include "experiment/figures/figures.hpp"
#include "study/runs/common_figures.hpp"

#include <memory>

namespace stakemine::study {

inline constexpr const char* kStopFigure = "stop_when/reached";

/// A figure that a study stores for each run.
struct StoredMetric {
  std::string name;  ///< among TrialRecord::figures; empty for a key figure, which is stored under its path
  std::string path;  ///< in the table of figures
  experiment::FigureTraits traits = experiment::traits_of(path);
};

/// The name of a metric in a journal. It does not depend on the name that the user has given its column.
[[nodiscard]] std::string stored_name(const MetricConfig& metric);
/// The name of the lost share of the region that the figure with this path is about.
[[nodiscard]] std::string name_of_regional_loss(const std::string& path);
/// For a metric that chooses an element of a list by its index: the name of a hash of that element's name.
[[nodiscard]] std::string name_of_subject(const MetricConfig& metric);
/// Begins the name of each point of a learning curve. The column and the round follow, as in "/curve/test_loss/8".
inline constexpr std::string_view kCurvePoints = "/curve/";

/// A stored run, in the same form for all studies.
struct RunView : TrialRecord {
  std::uint64_t seed = 0;
  std::shared_ptr<const std::vector<StoredMetric>> metrics{};
  FigureValues values{};  ///< [metrics]
  StoredJudgement judgement{};
  std::optional<RunWork> work{};  ///< absent for a failed run, and before 0.6.0
  RunFacts facts{};
  std::uint64_t row = 0;  ///< in the study's table, from 0

  /// Absent if the study or the run lacks it.
  [[nodiscard]] std::optional<double> metric(std::string_view path) const;
  [[nodiscard]] bool is_decided_by_start() const { return work && work->is_decided_by_start; }
};

/// Lists the metrics of a study, and reads them from its records.
class StudyMetrics {
 public:
  StudyMetrics() = default;
  explicit StudyMetrics(std::vector<StoredMetric> metrics);

  [[nodiscard]] const std::vector<StoredMetric>& all() const { return *metrics_; }
  /// The index of the first metric with this path; the number of metrics if there is none.
  [[nodiscard]] std::size_t index_of(std::string_view path) const;
  [[nodiscard]] FigureValues values_in(const TrialRecord& record) const;
  [[nodiscard]] RunView view(const TrialRecord& record, std::uint64_t seed = 0) const;

 private:
  std::shared_ptr<const std::vector<StoredMetric>> metrics_;
};

}  // namespace stakemine::study

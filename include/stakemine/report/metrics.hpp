// SPDX-License-Identifier: Apache-2.0
/// The metrics that a sweep records for each run. Their names are those of summary.json and rounds.csv.
#pragma once

#include "stakemine/experiment/judgement.hpp"
#include "stakemine/experiment/result.hpp"
#include "stakemine/study/sweep_config.hpp"

#include <optional>
#include <string>
#include <vector>

namespace stakemine::report {

/// Immutable; thread-safe.
class Metrics {
 public:
  /// \throws UserError if a metric is neither a number of summary.json nor a column of rounds.csv. The message names
  /// the line of the sweep file and suggests the most similar name.
  explicit Metrics(const study::SweepConfig& sweep);
  /// \param own_columns are legal columns too. They are read in the last row of the task's own table, results.csv.
  Metrics(const study::SweepConfig& sweep, std::vector<std::string> own_columns);

  [[nodiscard]] const std::vector<std::string>& names() const { return names_; }
  /// Whether a metric needs the baselines of an attack.
  [[nodiscard]] bool need_attack_baselines() const { return need_attack_baselines_; }

  /// Returns one value per metric, or nullopt if the run does not have it. Takes about 10 µs.
  [[nodiscard]] std::vector<std::optional<double>> measure(const experiment::RunResult& result) const;
  /// Names these values of measure() for the journal. It adds what a study needs to know about a metric's region or
  /// about its element of a list.
  [[nodiscard]] std::vector<experiment::KeyFigure> to_store(const std::vector<std::optional<double>>& values,
                                                            const experiment::RunResult& result) const;

 private:
  std::vector<study::MetricConfig> metrics_;
  std::vector<std::string> names_, own_columns_;
  bool need_attack_baselines_ = false;
};

/// \param place begins the message. \throws UserError that suggests a similar name if no summary.json has this number.
void check_summary_number(const std::string& path, const std::string& place);

/// The path of a metric's description (result_figures.hpp).
[[nodiscard]] std::string figure_path_of(const study::MetricConfig& metric);

/// The numbers of summary.json with their paths ("rewards/gini"), in the order of the file. Flags count as 0 and 1.
struct SummaryNumber {
  std::string path;
  double value = 0;
};
[[nodiscard]] std::vector<SummaryNumber> summary_numbers(const config::Value& summary);

}  // namespace stakemine::report

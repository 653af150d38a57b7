// SPDX-License-Identifier: Apache-2.0
/// The columns that a user's own work adds to rounds.csv.
#pragma once

#include "stakemine/protocol/workload.hpp"
#include "stakemine/tasks/own_work_report.hpp"
#include "stakemine/tasks/shard_code.hpp"

namespace stakemine::tasks {

/// Whether it has the form of a metric's name.
[[nodiscard]] bool is_metric_name(std::string_view name);

/// Calls `on_work_round` and returns the metrics that it sets. \throws WorkFault
[[nodiscard]] std::vector<WorkMetric> metrics_of(const ShardCode& code, Round round);

/// The metrics of all rounds that have applied a result.
class MetricTable {
 public:
  void add(Round round, const std::vector<WorkMetric>& metrics);
  /// Forgets a round that was not finished.
  void remove(Round round);

  /// The latest value of each.
  [[nodiscard]] std::vector<WorkMetric> latest() const;
  /// Absent if the round has no row. \throws UserError if it has one, but no round has had this metric.
  [[nodiscard]] std::optional<double> value_for_stop(Round round, std::string_view name) const;
  /// Empty without metrics. Its first column is "round", and a metric that was not set is NaN.
  [[nodiscard]] protocol::ResultTable table() const;

  void serialize(Archive& archive) { archive(names_, rows_); }

 private:
  std::vector<std::string> names_;
  std::vector<std::pair<Round, std::vector<std::optional<double>>>> rows_;  // A row lacks the names of later rounds.
};

}  // namespace stakemine::tasks

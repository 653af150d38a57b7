// SPDX-License-Identifier: Apache-2.0
/// The metrics of a round, which are the columns of rounds.csv. Each stage declares its own metrics once; totals over a
/// run, checkpoints, summary.json and the report page are derived from these declarations.
#pragma once

#include "stakemine/core/archive.hpp"
#include "stakemine/core/running_sum.hpp"

#include <concepts>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

namespace stakemine::protocol {

/// Says how the values of all rounds are combined into one value for the run.
enum class Combine { sum, mean, last, maximum };

/// The columns of a group are next to each other in rounds.csv. The groups have this order.
enum class MetricGroup {
  time,
  model,
  update,
  attack_goal,
  attack_effect,
  duration,
  work,
  traffic,
  faults,
  staleness,
  verification,
  votes,
  fairness,
  other,
  leader
};

/// The condition under which rounds.csv contains the column.
enum class Shown {
  always,
  if_present,  ///< if any round has a value
  if_nonzero,  ///< if any round has a value ≠ 0 in this or another if_nonzero column of the group
  with_group,  ///< if the group's if_nonzero columns are shown
};

struct Metric {
  std::string_view name;
  std::string_view unit;  ///< "s", "shards", …; empty for numbers without a unit, such as shares
  Combine combine = Combine::last;
  MetricGroup group = MetricGroup::other;
  Shown shown = Shown::if_present;
  /// With these two, reports derive the column's description from this row.
  std::string_view label = {}, meaning = {};
};

/// All metrics that a run can have, in the order of rounds.csv.
[[nodiscard]] std::span<const Metric> round_metrics();

/// Index of a metric in round_metrics(). The constructor searches for the name, so create each MetricId only once.
class MetricId {
 public:
  /// \param name a metric that a stage declares (asserted).
  explicit MetricId(std::string_view name);
  [[nodiscard]] std::size_t index() const { return index_; }

 private:
  std::size_t index_;
};

/// The metrics of one round. Each has a value or is absent.
class MetricRow {
 public:
  /// Metrics with Shown::if_present are absent at first; all others start at 0.
  MetricRow();
  void reset();

  void set(MetricId metric, double value) { values_[metric.index()] = value; }
  void set(MetricId metric, const std::optional<double>& value);
  void add(MetricId metric, double amount);
  void set(MetricId metric, std::integral auto value) { set(metric, static_cast<double>(value)); }
  void add(MetricId metric, std::integral auto amount) { add(metric, static_cast<double>(amount)); }
  [[nodiscard]] std::optional<double> operator[](MetricId metric) const { return at(metric.index()); }
  [[nodiscard]] std::optional<double> operator[](std::string_view name) const { return at(MetricId{name}.index()); }
  [[nodiscard]] std::optional<double> at(std::size_t index) const;

  void serialize(Archive& archive);

 private:
  std::vector<double> values_;  // absent values are a special NaN
};

/// Totals of one metric over many rounds.
struct MetricTotal {
  std::uint64_t rounds = 0;   ///< number of rounds with a value
  std::uint64_t nonzero = 0;  ///< number of rounds with a value ≠ 0
  RunningSum sum;
  double maximum = 0, last = 0;

  void add(double value);
  void serialize(Archive& archive) { archive(rounds, nonzero, sum, maximum, last); }
  /// The sum as an integer, for metrics that count something.
  [[nodiscard]] std::uint64_t count() const;
  /// Mean over the rounds in which the value is present; absent if there are none.
  [[nodiscard]] std::optional<double> mean() const;
};

/// A round whose test accuracy is above that of all earlier rounds.
struct AccuracyRecord {
  double accuracy = 0;
  double virtual_time_s = 0;  ///< at its end
  double bytes = 0;           ///< sent in this and all earlier rounds

  void serialize(Archive& archive) { archive(accuracy, virtual_time_s, bytes); }
};

/// Totals of all metrics over all rounds, including rounds that the history does not keep.
class RoundTotals {
 public:
  RoundTotals() : totals_(round_metrics().size()) {}

  void add(const MetricRow& round);
  [[nodiscard]] std::uint64_t rounds() const { return rounds_; }
  [[nodiscard]] const MetricTotal& operator[](MetricId metric) const { return totals_[metric.index()]; }
  [[nodiscard]] const MetricTotal& operator[](std::string_view name) const { return totals_[MetricId{name}.index()]; }
  /// The value for the run, combined as the metric's `combine` says.
  [[nodiscard]] std::optional<double> combined(std::size_t index) const;
  /// [metrics] the values of the run; absent if rounds.csv does not contain the column.
  [[nodiscard]] std::vector<std::optional<double>> combined() const;
  /// [metrics] whether rounds.csv contains the column.
  [[nodiscard]] std::vector<bool> shown() const;

  /// The first round with at least this test accuracy; null if there is none.
  [[nodiscard]] const AccuracyRecord* first_with_accuracy(double accuracy) const;

  void serialize(Archive& archive);

 private:
  std::uint64_t rounds_ = 0;
  std::vector<MetricTotal> totals_;
  std::vector<AccuracyRecord> accuracy_records_;  // ascending
};

}  // namespace stakemine::protocol

// SPDX-License-Identifier: Apache-2.0
#include "tasks/own/work_metrics.hpp"

#include "stakemine/protocol/round_metrics.hpp"

#include "core/nearest_name.hpp"
#include "tasks/own/users_call.hpp"

#include <algorithm>
#include <limits>

namespace stakemine::tasks {
namespace {

class MetricsOfRound final : public WorkRound {
 public:
  std::vector<WorkMetric> metrics;

 private:
  void set_number(std::string_view name, double value) override { metrics.push_back({std::string{name}, value}); }
};

bool is_column_of_rounds(std::string_view name) {
  return name == "round" || name == "digest" ||
         std::ranges::any_of(protocol::round_metrics(), [&](const auto& metric) { return metric.name == name; });
}

}  // namespace

bool is_metric_name(std::string_view name) {
  constexpr std::string_view kDigits = "0123456789";
  constexpr std::string_view kLegal = "0123456789_abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ";
  return !name.empty() && kDigits.find(name.front()) == std::string_view::npos &&
         name.find_first_not_of(kLegal) == std::string_view::npos;
}

std::vector<WorkMetric> metrics_of(const ShardCode& code, Round round) {
  MetricsOfRound set;
  call_users("on_work_round", round, nullptr, [&] { code.set_metrics(set); });
  for (const WorkMetric& metric : set.metrics) {
    const char* mistake = nullptr;
    if (is_column_of_rounds(metric.name)) mistake = ", which rounds.csv has already; rename it";
    if (!is_metric_name(metric.name)) mistake = "; expected a letter, and then letters, digits or _";
    if (mistake != nullptr)
      throw WorkFault{fmt::format("your `on_work_round` has set the metric \"{}\" in round {}{}",
                                  printable(metric.name), round, mistake)};
  }
  return std::move(set.metrics);
}

void MetricTable::add(Round round, const std::vector<WorkMetric>& metrics) {
  constexpr std::size_t kMaxMetrics = 1000;
  std::vector<std::optional<double>> row;
  for (const WorkMetric& metric : metrics) {
    const auto column = static_cast<std::size_t>(std::ranges::find(names_, metric.name) - names_.begin());
    if (column == kMaxMetrics)
      throw WorkFault{fmt::format("your `on_work_round` has set more than {} different metrics", kMaxMetrics)};
    if (column == names_.size()) names_.push_back(metric.name);
    row.resize(names_.size());
    row[column] = metric.last;
  }
  rows_.emplace_back(round, std::move(row));
}

void MetricTable::remove(Round round) {
  if (!rows_.empty() && rows_.back().first == round) rows_.pop_back();
}

std::vector<WorkMetric> MetricTable::latest() const {
  std::vector<WorkMetric> metrics;
  for (const std::string& name : names_) metrics.push_back({name, std::numeric_limits<double>::quiet_NaN()});
  for (const auto& [round, row] : rows_)
    for (std::size_t column = 0; column < row.size(); ++column)
      metrics[column].last = row[column].value_or(metrics[column].last);
  return metrics;
}

std::optional<double> MetricTable::value_for_stop(Round round, std::string_view name) const {
  if (rows_.empty() || rows_.back().first != round) return std::nullopt;
  const auto column = static_cast<std::size_t>(std::ranges::find(names_, name) - names_.begin());
  if (column < names_.size()) return column < rows_.back().second.size() ? rows_.back().second[column] : std::nullopt;
  const std::vector<std::string_view> legal(names_.begin(), names_.end());
  throw UserError(
      fmt::format("/stop_when: rounds.csv has no column \"{}\" in round {}; expected {}a metric that your "
                  "`on_work_round` sets in every round",
                  name, round, legal.empty() ? "" : quoted_list(legal) + ", or another column or "));
}

protocol::ResultTable MetricTable::table() const {
  if (names_.empty()) return {};
  protocol::ResultTable made{.columns = {"round"}, .rows = Matrix{rows_.size(), 1 + names_.size()}};
  made.columns.insert(made.columns.end(), names_.begin(), names_.end());
  std::ranges::fill(made.rows.data, std::numeric_limits<double>::quiet_NaN());
  for (std::size_t index = 0; index < rows_.size(); ++index) {
    const auto& [round, row] = rows_[index];
    const std::span<double> cells = made.rows.row(index);
    cells.front() = static_cast<double>(round);
    for (std::size_t column = 0; column < row.size(); ++column)
      cells[1 + column] = row[column].value_or(cells[1 + column]);
  }
  return made;
}

}  // namespace stakemine::tasks

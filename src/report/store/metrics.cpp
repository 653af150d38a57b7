// SPDX-License-Identifier: Apache-2.0
#include "stakemine/report/metrics.hpp"

#include "stakemine/core/digest.hpp"
#include "stakemine/core/error.hpp"
#include "stakemine/input/json_writer.hpp"

#include "core/did_you_mean.hpp"
#include "core/input_notes.hpp"
#include "core/nearest_name.hpp"
#include "experiment/config/old_formats.hpp"
#include "experiment/figures/figures.hpp"
#include "input/text/cell_text.hpp"
#include "report/store/result_figures.hpp"
#include "report/store/summary_pointer.hpp"
#include "report/store/tables.hpp"
#include "report/store/work_metric_path.hpp"
#include "study/runs/run_view.hpp"

#include <algorithm>
#include <cmath>
#include <string_view>
#include <utility>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

using experiment::RunResult;
using study::MetricConfig;

void gather(const config::Value& value, const std::string& path, std::vector<SummaryNumber>& numbers) {
  const auto below = [&](std::string_view key) {
    return path.empty() ? std::string{key} : fmt::format("{}/{}", path, key);
  };
  if (value.is_object()) {
    for (const config::Entry& entry : value.object()) gather(entry.value, below(entry.key), numbers);
  } else if (value.is_array()) {
    for (std::size_t i = 0; i < value.array().size(); ++i)
      gather(value.array()[i], below(fmt::format("{}", i)), numbers);
  } else if (const auto number = number_in_summary(value)) {
    numbers.push_back({path, *number});
  }
}

std::string without_slash(const std::string& field) {
  return field.starts_with('/') ? field.substr(1) : field;
}

// The column of rounds.csv that a metric reads; empty if it reads the summary. A field may also name a column whose last
// value is that of the run, such as test_loss.
std::string column_of_metric(const MetricConfig& metric) {
  if (!metric.column.empty()) return metric.column;
  const std::string field = without_slash(metric.field);
  const auto is_final = [&](const protocol::Metric& column) {
    return column.name == field && column.combine == protocol::Combine::last;
  };
  const bool is_column =
      std::ranges::any_of(protocol::round_metrics(), is_final) && std::ranges::count(summary_patterns(), field) == 0;
  return is_column ? field : std::string{};
}

// Suggests a name with few other letters or, for "test_auc", the shortest path that ends with its last word.
std::optional<std::string_view> similar_path(const std::string& name, std::span<const std::string_view> legal) {
  if (const auto near = nearest_name(pattern_of(name), legal)) return near;
  for (const experiment::DescribedFigure& figure : experiment::described_figures())  // A user may write its label.
    if (config::name_key(figure.label) == config::name_key(name) && std::ranges::count(legal, figure.path) > 0)
      return figure.path;
  std::optional<std::string_view> shortest;
  for (const std::string& end : {"/" + name, "/" + name.substr(name.find_last_of("_/") + 1), "_" + name})
    for (const std::string_view path : legal)
      if (path.ends_with(end) && !path.starts_with("metrics/") && (!shortest || path.size() < shortest->size()))
        shortest = path;
  return shortest;
}

[[noreturn]] void refuse_name(const std::string& name, std::span<const std::string_view> legal,
                              const std::string& place, std::string_view kind) {
  const auto near = similar_path(experiment::renamed_figure(name), legal);
  throw UserError(
      fmt::format("{}: no {} \"{}\"; {}`stakemine list results` describes all{}", place, kind, name,
                  did_you_mean(near, "", " "),
                  near && near->find('*') != std::string_view::npos ? "; write an index or a name for *" : ""));
}

void check(const MetricConfig& metric, const std::string& place) {
  if (!work_metric_in(metric.column).empty()) return;
  if (!metric.column.empty()) {
    std::vector<std::string_view> columns;
    columns.emplace_back("round");
    for (const protocol::Metric& column : protocol::round_metrics()) {
      if (column.name == experiment::current_figure_name(metric.column)) return;
      columns.push_back(column.name);
    }
    if (metric.column == "round") return;
    refuse_name(metric.column, columns, place, "column of rounds.csv");
  }
  if (!column_of_metric(metric).empty()) return;
  if (without_slash(metric.field) == "wall_time_s")
    throw UserError(fmt::format("{}: wall_time_s is no result of the simulation; see times.csv", place));
  check_summary_number(without_slash(metric.field), place);
}

std::string name_of(const MetricConfig& metric) {
  if (!metric.name.empty()) return metric.name;
  if (metric.column.empty()) return without_slash(metric.field);
  return metric.round ? fmt::format("{}@{}", metric.column, *metric.round) : metric.column;
}

// The names of a work's metrics are known only when it has run.
void check_work_metric(const MetricConfig& metric, const experiment::Summary& summary) {
  const std::string_view name = work_metric_in(metric.column.empty() ? metric.field : metric.column);
  if (name.empty() || !summary.own_work || summary.own_work->metrics.empty()) return;
  std::vector<std::string_view> names;
  for (const tasks::WorkMetric& one : summary.own_work->metrics) names.emplace_back(one.name);
  if (std::ranges::find(names, name) == names.end())
    throw UserError(fmt::format("no figure \"{}\"; expected one of `stakemine list results`, or your work's {}", name,
                                quoted_list(names)));
}

std::optional<double> work_metric_of_round(const MetricConfig& metric, const protocol::ResultTable& table) {
  const auto found = std::ranges::find(table.columns, work_metric_in(metric.column));
  for (std::size_t row = 0; found != table.columns.end() && row < table.rows.rows; ++row)
    if (table.rows.row(row).front() == static_cast<double>(metric.round.value_or(0)))
      return table.rows.row(row)[static_cast<std::size_t>(found - table.columns.begin())];
  return std::nullopt;
}

std::optional<double> column_value(const MetricConfig& metric, const RunResult& result) {
  if (!work_metric_in(metric.column).empty()) return work_metric_of_round(metric, result.results);
  if (result.rounds.empty()) return std::nullopt;
  // Rounds measure the AUC only if a class is rare, but the final model always has one.
  if (!metric.round && column_of_metric(metric) == "test_auc" && !result.rounds.back()["test_auc"])
    return find_number(summary_document(result.summary), "scores/auc").value;
  const std::uint64_t wanted = metric.round.value_or(result.rounds.back().round);
  const auto round = std::ranges::lower_bound(result.rounds, wanted, {}, &experiment::RoundRecord::round);
  if (round == result.rounds.end() || round->round != wanted) return std::nullopt;
  if (metric.column == "round") return static_cast<double>(round->round);
  return (*round)[column_of_metric(metric)];
}

std::optional<double> last_value(const protocol::ResultTable& table, const std::string& column) {
  const auto found = std::ranges::find(table.columns, column);
  if (found == table.columns.end() || table.rows.rows == 0) return std::nullopt;
  return table.rows.row(table.rows.rows - 1)[static_cast<std::size_t>(found - table.columns.begin())];
}

bool is_among(const std::vector<std::string>& columns, const MetricConfig& metric) {
  return std::ranges::find(columns, metric.column) != columns.end();
}

// The default metrics have both efficiencies. Only the first metric, or one without the other, is the user's choice.
void warn_of_misleading_efficiency(std::span<const MetricConfig> metrics, const experiment::Summary& run) {
  constexpr double kTolerated = 0.1;
  const auto find = [&](std::string_view field) {
    return std::ranges::find_if(metrics, [&](const MetricConfig& one) { return without_slash(one.field) == field; });
  };
  const auto asked = find("efficiency");
  if (asked == metrics.end() || !run.speed_up || !run.parallel_efficiency) return;
  if (asked != metrics.begin() && find("parallel_efficiency") != metrics.end()) return;
  const double difference = *run.speed_up / static_cast<double>(run.miners) - *run.parallel_efficiency;
  if (std::abs(difference) > kTolerated * *run.parallel_efficiency)
    warn_of_input("efficiency", "assumes that all miners are as fast as the median one, which is off by over a tenth "
                                "here; use parallel_efficiency");
}

}  // namespace

Metrics::Metrics(const study::SweepConfig& sweep) : Metrics(sweep, {}) {}

Metrics::Metrics(const study::SweepConfig& sweep, std::vector<std::string> own_columns)
    : metrics_(sweep.metrics), own_columns_(std::move(own_columns)) {
  for (std::size_t i = 0; i < metrics_.size(); ++i) {
    const std::string place = metrics_[i].line == 0
                                  ? fmt::format("{}: /metrics/{}", sweep.file, i)
                                  : fmt::format("{}:{}: /metrics/{}", sweep.file, metrics_[i].line, i);
    if (!is_among(own_columns_, metrics_[i])) check(metrics_[i], place);
    if (std::ranges::find(names_, name_of(metrics_[i])) != names_.end())
      throw UserError(fmt::format("{}: a second metric \"{}\"; expected different names", place, name_of(metrics_[i])));
    names_.push_back(name_of(metrics_[i]));
    const std::string field = without_slash(metrics_[i].field);
    for (const std::string_view part : {"attack/accuracy_damage", "attack/loss_damage", "attack/baselines"})
      need_attack_baselines_ = need_attack_baselines_ || field.starts_with(part);
  }
}

std::vector<std::optional<double>> Metrics::measure(const RunResult& result) const {
  const config::Value summary = summary_document(result.summary);
  std::vector<std::optional<double>> values;
  warn_of_misleading_efficiency(metrics_, result.summary);
  for (const MetricConfig& metric : metrics_) {
    check_work_metric(metric, result.summary);
    if (!column_of_metric(metric).empty()) {
      values.push_back(is_among(own_columns_, metric) ? last_value(result.results, metric.column)
                                                      : column_value(metric, result));
      continue;
    }
    values.push_back(find_number(summary, metric.field).value);
    // A summary omits it if it is 0, but a mean must count the runs that the faults have spared.
    if (!values.back() && result.summary.faults && without_slash(metric.field) == "destroyed_work") values.back() = 0;
  }
  return values;
}

study::Figures Metrics::to_store(const study::FigureValues& values, const RunResult& result) const {
  study::Figures figures;
  for (std::size_t i = 0; i < metrics_.size(); ++i) {
    const std::string path = without_slash(metrics_[i].field);
    study::store_figure(figures, study::stored_name(metrics_[i]), values[i]);
    if (const std::optional<double> lost_share = study::lost_in_region_of(path, result.summary))
      study::store_figure(figures, study::name_of_regional_loss(path), lost_share);
  }
  const auto is_of_list = [](const MetricConfig& one) { return pattern_of(one.field).find('*') != std::string::npos; };
  if (std::ranges::none_of(metrics_, is_of_list)) return figures;
  const config::Value summary = summary_document(result.summary);
  for (const MetricConfig& metric : metrics_) {
    const std::string subject = find_number(summary, metric.field).subject;
    // A double holds 48 bits of the hash exactly.
    if (!subject.empty())
      study::store_figure(figures, study::name_of_subject(metric), static_cast<double>(hash_text(subject) >> 16U));
  }
  return figures;
}

void check_summary_number(const std::string& path, const std::string& place) {
  if (!own_figure_in(path).empty()) return;
  const std::vector<std::string_view> legal(summary_patterns().begin(), summary_patterns().end());
  const std::string pattern = pattern_of(experiment::current_figure_name(path));
  if (path.find('*') != std::string::npos || std::ranges::find(legal, pattern) == legal.end())
    refuse_name(path, legal, place, "number of summary.json");
}

std::string figure_path_of(const MetricConfig& metric) {
  const std::string column = column_of_metric(metric);
  return column.empty() ? without_slash(metric.field) : "rounds.csv/" + column;
}

std::vector<SummaryNumber> summary_numbers(const config::Value& summary) {
  std::vector<SummaryNumber> numbers;
  gather(summary, "", numbers);
  return numbers;
}

}  // namespace stakemine::report

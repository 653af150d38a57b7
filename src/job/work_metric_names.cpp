// SPDX-License-Identifier: Apache-2.0
#include "job/work_metric_names.hpp"

#include "stakemine/config/condition.hpp"

#include "report/store/result_figures.hpp"
#include "report/store/work_metric_path.hpp"
#include "tasks/own/own_work_task.hpp"
#include "tasks/own/work_metrics.hpp"

#include <algorithm>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

bool program_has_metrics() {
  const auto code = tasks::WorkScope::current();
  return code != nullptr && code->has_metrics();
}

bool is_unknown_column(std::string_view name) {
  return tasks::is_metric_name(name) && name != "round" &&
         std::ranges::none_of(protocol::round_metrics(), [&](const auto& metric) { return metric.name == name; });
}

// Both return whether they have changed something. \param text a figure, or a condition that begins with one.
bool write_out_path(std::string& text) {
  const std::string figure{config::figure_of_condition(text)};
  const std::string name = figure.starts_with('/') ? figure.substr(1) : figure;
  if (!is_unknown_column(name) || std::ranges::count(summary_patterns(), name) > 0) return false;
  text.replace(text.find(figure), figure.size(), fmt::format("{}{}/last", kWorkMetrics, name));
  return true;
}

bool write_out_path(study::MetricConfig& metric) {
  if (is_unknown_column(metric.column) && metric.round) {
    metric.column.insert(0, kWorkMetrics);
  } else if (is_unknown_column(metric.column)) {
    metric.field = fmt::format("{}{}/last", kWorkMetrics, std::exchange(metric.column, {}));
  } else if (!write_out_path(metric.field)) {
    return false;
  }
  if (metric.name.empty())
    metric.name = metric.round ? fmt::format("{}@{}", work_metric_in(metric.column), *metric.round)
                               : std::string{work_metric_in(metric.field)};
  return true;
}

}  // namespace

study::SweepConfig with_work_metrics(study::SweepConfig sweep, const study::CellMaker& make_cell) {
  study::SweepConfig named = sweep;
  bool is_changed = false;
  for (study::MetricConfig& metric : named.metrics) is_changed |= write_out_path(metric);
  if (named.least) is_changed |= write_out_path(*named.least);
  if (named.most) is_changed |= write_out_path(*named.most);
  if (named.require)
    for (std::string& condition : *named.require) is_changed |= write_out_path(condition);
  if (!is_changed) return sweep;
  const bool has_metrics = make_cell ? tasks::may_have_metrics(make_cell(0).task) : program_has_metrics();
  return has_metrics ? named : sweep;
}

std::string with_work_metric(const std::string& condition) {
  std::string text = condition;
  if (program_has_metrics()) write_out_path(text);
  return text;
}

bool are_only_times(const std::vector<study::MetricConfig>& metrics) {
  return std::ranges::all_of(metrics, [](const study::MetricConfig& metric) {
    return work_metric_in(metric.field).empty() && work_metric_in(metric.column).empty() &&
           own_figure_in(metric.field).empty();
  });
}

}  // namespace stakemine::report

// SPDX-License-Identifier: Apache-2.0
#include "experiment/config/stop_condition.hpp"

#include "stakemine/config/reader.hpp"
#include "stakemine/protocol/round_metrics.hpp"

#include "core/did_you_mean.hpp"
#include "core/nearest_name.hpp"
#include "experiment/config/old_formats.hpp"
#include "experiment/config/refusals.hpp"
#include "input/text/cell_text.hpp"
#include "tasks/own/own_work_task.hpp"
#include "tasks/own/work_metrics.hpp"

#include <algorithm>
#include <vector>

#include <fmt/core.h>

namespace stakemine::experiment {
namespace {

// Returns nothing if rounds.csv never has this column.
std::optional<config::Dimension> dimension_of_column(std::string_view name) {
  using config::Dimension;
  if (name == "round") return Dimension::none;
  for (const protocol::Metric& metric : protocol::round_metrics()) {
    if (metric.name != name) continue;
    if (metric.unit == "s") return Dimension::duration;
    if (metric.unit == "bytes") return Dimension::size;
    return metric.unit.empty() ? Dimension::share : Dimension::none;
  }
  return std::nullopt;
}

std::string unknown_column(std::string_view name) {
  std::vector<std::string_view> legal{"round"};
  for (const protocol::Metric& metric : protocol::round_metrics()) legal.push_back(metric.name);
  auto near = nearest_name(renamed_figure(name), legal);
  if (const auto longer = std::ranges::find(legal, fmt::format("test_{}", name)); longer != legal.end()) near = *longer;
  return fmt::format("rounds.csv has no column \"{}\"; {}`stakemine list results` describes all",
                     config::shown_text(name), did_you_mean(near, "", " "));
}

}  // namespace

bool stops_on_work_metric(const ExperimentConfig& config) {
  if (!config.stop_when) return false;
  const std::string_view column = config::figure_of_condition(*config.stop_when);
  return !dimension_of_column(column) && tasks::is_metric_name(column) && tasks::may_have_metrics(config.task);
}

std::optional<config::Condition> stop_condition(const ExperimentConfig& config) {
  if (!config.stop_when) return std::nullopt;
  if (stops_on_work_metric(config)) return config::parse_condition(*config.stop_when, config::Dimension::none);
  const auto dimension = dimension_of_column(config::figure_of_condition(*config.stop_when));
  return dimension ? config::parse_condition(*config.stop_when, *dimension) : std::nullopt;
}

void check_stop_when(const ExperimentConfig& config, config::Reader& reader) {
  if (!config.stop_when) return;
  const std::string& text = *config.stop_when;
  const std::string_view column = config::figure_of_condition(text);
  if (text.find_first_of("<>") != std::string::npos && !dimension_of_column(column) && !stops_on_work_metric(config)) {
    refuse(reader, "/stop_when",
           unknown_column(column) +
               (tasks::own_work_of(config.task) != nullptr ? "; your work can add one in `on_work_round`" : ""));
    return;
  }
  const std::optional<config::Condition> condition = stop_condition(config);
  if (!condition) {
    refuse(reader, "/stop_when",
           fmt::format(R"("{}" is not legal; expected a column of rounds.csv, one of <, <=, >= and >, and a )"
                       R"(limit, such as "test_accuracy >= 0.95" or "virtual_time_s > 2 h")",
                       config::shown_text(text)));
    return;
  }
  if ((column == "test_accuracy" || column == "test_auc" || column == "attack_success") && condition->limit > 1)
    refuse(reader, "/stop_when", fmt::format(R"({} is at most 1; expected a limit such as 0.95 or 95 %)", column));
}

bool stops_on_faults(const ExperimentConfig& config) {
  if (!config.stop_when) return false;
  const std::string_view column = config::figure_of_condition(*config.stop_when);
  return column == "lost_messages" || column == "retransmissions" || column == "duplicates";
}

}  // namespace stakemine::experiment

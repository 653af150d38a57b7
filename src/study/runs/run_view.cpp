// SPDX-License-Identifier: Apache-2.0
#include "study/runs/run_view.hpp"

#include <algorithm>
#include <utility>

namespace stakemine::study {
namespace {

// Returns the number of metrics if none has this path.
std::size_t index_of_stored_metric(const std::vector<StoredMetric>& metrics, std::string_view path) {
  const auto found = std::ranges::find(metrics, path, &StoredMetric::path);
  return static_cast<std::size_t>(found - metrics.begin());
}

// A journal cannot hold the control characters that the name of a user's miner or region may have.
std::string without_control_characters(std::string name) {
  std::ranges::replace_if(
      name, [](unsigned char character) { return character < ' '; }, ' ');
  return name;
}

// Returns RunWork::lost_in_region.
FigureValues losses_of_regions(const std::vector<StoredMetric>& metrics, const TrialRecord& record) {
  FigureValues losses;
  for (std::size_t i = 0; i < metrics.size(); ++i) {
    if (region_of_figure(metrics[i].path).empty()) continue;
    losses.resize(metrics.size());
    losses[i] = record.figure(name_of_regional_loss(metrics[i].path));
  }
  return losses;
}

}  // namespace

std::string stored_name(const MetricConfig& metric) {
  std::string name = metric.column.empty() ? metric.field : "rounds.csv/" + metric.column;
  if (name.starts_with('/')) name.erase(0, 1);
  if (metric.round) name += "@" + std::to_string(*metric.round);
  return without_control_characters(std::move(name));
}

std::string name_of_regional_loss(const std::string& path) {
  return without_control_characters("/lost_share/" + region_of_figure(path));
}

std::string name_of_subject(const MetricConfig& metric) {
  return "/subject/" + stored_name(metric);
}

std::optional<double> RunView::metric(std::string_view path) const {
  const std::size_t index = index_of_stored_metric(*metrics, path);
  return index < values.size() ? values[index] : std::nullopt;
}

StudyMetrics::StudyMetrics(std::vector<StoredMetric> metrics)
    : metrics_(std::make_shared<const std::vector<StoredMetric>>(std::move(metrics))) {}

std::size_t StudyMetrics::index_of(std::string_view path) const {
  return index_of_stored_metric(*metrics_, path);
}

FigureValues StudyMetrics::values_in(const TrialRecord& record) const {
  FigureValues values;
  for (const StoredMetric& metric : *metrics_) {
    const bool is_key_figure = metric.name.empty();
    values.push_back(is_key_figure ? named_value(record.key_figures, metric.path) : record.figure(metric.name));
  }
  return values;
}

RunView StudyMetrics::view(const TrialRecord& record, std::uint64_t seed) const {
  RunView run{record, seed, metrics_, values_in(record), judgement_of(record), work_of(record), facts_of(record)};
  if (run.work) run.work->lost_in_region = losses_of_regions(*metrics_, record);
  return run;
}

}  // namespace stakemine::study

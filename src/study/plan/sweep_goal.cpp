// SPDX-License-Identifier: Apache-2.0
/// The parts of a Sweep that `least` and `most` need: the metrics of the goal, and cells that the config refuses.
#include "stakemine/config/condition.hpp"
#include "stakemine/config/json.hpp"
#include "stakemine/core/error.hpp"
#include "stakemine/study/sweep.hpp"

#include "experiment/setup/listed_nodes.hpp"
#include "study/judge/useful_work.hpp"

#include <algorithm>
#include <filesystem>
#include <numbers>
#include <numeric>

#include <fmt/core.h>

namespace stakemine::study {

std::uint64_t Sweep::spread_cell(std::uint64_t index) const {
  auto stride = static_cast<std::uint64_t>(static_cast<double>(cell_count_) / std::numbers::phi);
  while (std::gcd(stride, cell_count_) != 1) ++stride;
  return index % cell_count_ * stride % cell_count_;
}

std::vector<config::Override> Sweep::axis_changes(std::uint64_t cell) const {
  std::vector<config::Override> all = changes(cell);
  all.erase(all.begin(), all.begin() + std::ssize(config_.set.list));
  return all;
}

experiment::ExperimentConfig Sweep::config_with(const std::vector<config::Override>& of_axes) const {
  config::Value document = base_;
  for (const config::Override& change : of_axes) config::apply_override(document, change);
  const std::string folder = std::filesystem::path{config_.base.path}.parent_path();
  // The changes go through the config's reader, because only it adapts the counts of places to a new number of miners.
  const config::Value* const network = document.find("network");
  const bool has_places =
      network != nullptr && (network->find("regions") != nullptr || network->find("nodes") != nullptr);
  experiment::ExperimentConfig made =
      has_places && experiment::resizes_only_groups(of_axes)
          ? experiment::read_config_text(config::to_json(base_), config_.base.path, folder, of_axes)
          : experiment::read_config_value(document, config_.base.path, folder);
  if (!attack_baselines_) made.report.attack_baselines = false;
  return made;
}

std::string Sweep::refusal_of(const std::vector<config::Override>& of_axes) const {
  try {
    (void)config_with(of_axes);
    return {};
  } catch (const UserError& error) {
    std::string line = error.lines().front();
    if (const std::string file = config_.base.path + ":"; line.starts_with(file))
      line.erase(0, line.find(' ', file.size()) + 1);
    return line;
  }
}

bool Sweep::skips(std::uint64_t cell) const {
  return config_.has_goal() && !make_cell_ && !refusal_of(axis_changes(cell)).empty();
}

// If the config refuses all of these cells, the file has a mistake, and the first cell's error names it.
void Sweep::find_valid_cell() {
  constexpr std::uint64_t kMostTried = 4096;
  for (std::uint64_t index = 0; index < std::min(cell_count_, kMostTried); ++index) {
    valid_cell_ = spread_cell(index);
    if (!skips(valid_cell_)) return;
  }
  (void)config(0);
}

void Sweep::add_goal_metrics() {
  const auto add = [&](std::string_view figure) {
    const std::string path{figure.starts_with('/') ? figure.substr(1) : figure};
    for (const MetricConfig& metric : config_.metrics)
      if (metric.field == path || metric.field == "/" + path) return;
    MetricConfig& added = config_.metrics.emplace_back();
    added.field = path;
    if (std::ranges::count(axes_, path, &config::Axis::name) > 0) added.name = "summary/" + path;
  };
  add(config_.least.value_or(config_.most.value_or("")));
  for (const std::string& text : config_.require.value_or(std::vector<std::string>{}))
    add(config::figure_of_condition(text));
  add("lost_share");
  const experiment::ExperimentConfig valid = config(valid_cell_);
  if (valid.privacy) add("rounds");  // A budget may end a run early.
  if (valid.stop_when) add("stop_when/reached");
  bool may_have_tree = valid.exchange.is_tree();
  for (std::size_t i = 0; i < axes_.size(); ++i) {
    for (const config::Override& change : axes_[i].points.front().changes) {
      may_have_tree = may_have_tree ||
                      (change.path.front() == "exchange" && (change.path.size() == 1 || change.path.back() == "type"));
      if (change.path.front() == "seed")
        throw UserError(fmt::format(R"({}: /axes/{}: a seed is no part of a design; remove it, and set "repetitions")",
                                    config_.file, i));
    }
  }
  if (may_have_tree) add("tree/aggregators");
  if (const std::string_view flop = objective_in_flop(*this); !flop.empty()) add(flop);
}

}  // namespace stakemine::study

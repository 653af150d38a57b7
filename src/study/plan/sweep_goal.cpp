// SPDX-License-Identifier: Apache-2.0
/// The parts of a Sweep that `least` and `most` need: the metrics of the goal, and cells that the config refuses.
#include "stakemine/config/condition.hpp"
#include "stakemine/core/error.hpp"
#include "stakemine/study/sweep.hpp"

#include "experiment/config/old_formats.hpp"
#include "experiment/setup/listed_nodes.hpp"
#include "input/json/json.hpp"
#include "study/judge/useful_work.hpp"

#include <algorithm>
#include <filesystem>
#include <numbers>
#include <numeric>

#include <fmt/core.h>

namespace stakemine::study {
namespace {

// Whether the change replaces the exchange, or sets a "type" within it.
bool may_set_exchange_type(const config::Override& change) {
  if (change.path.front() != "exchange") return false;
  return change.path.size() == 1 || change.path.back() == "type";
}

}  // namespace

std::uint64_t Sweep::spread_cell(std::uint64_t index) const {
  // Step through the cells by the golden section of their number, which spreads them evenly. The stride must be coprime
  // to that number, so that it reaches every cell.
  auto stride = static_cast<std::uint64_t>(static_cast<double>(cell_count_) / std::numbers::phi);
  while (std::gcd(stride, cell_count_) != 1) ++stride;
  const std::uint64_t steps = index % cell_count_;
  return (steps * stride) % cell_count_;
}

experiment::ExperimentConfig Sweep::config_with(const std::vector<config::Override>& of_axes) const {
  return with_fixed_values(read_with_changes(of_axes));
}

experiment::ExperimentConfig Sweep::read_with_changes(const std::vector<config::Override>& of_axes) const {
  if (make_design_) return make_design_(of_axes);
  config::Value document = base_;
  for (const config::Override& change : of_axes) config::apply_override(document, change);
  if (config_.has_old_defaults) document = experiment::with_old_defaults(std::move(document), config_.base.path);
  const std::string folder = std::filesystem::path{config_.base.path}.parent_path();

  // The places of a network (regions, or nodes of a graph) must follow if a group of miners or validators is resized.
  // The reader adapts them only for changes that it applies itself, so it then gets the base and the changes.
  const config::Value* const network = document.find("network");
  const bool has_places =
      network != nullptr && (network->find("regions") != nullptr || network->find("nodes") != nullptr);
  const bool must_adapt_places = has_places && experiment::resizes_only_groups(of_axes);
  const auto read = [&] {
    if (!must_adapt_places) return experiment::read_config_value(document, config_.base.path, folder);
    const config::Value base =
        config_.has_old_defaults ? experiment::with_old_defaults(base_, config_.base.path) : base_;
    return experiment::read_config_text(config::to_json(base), config_.base.path, folder, of_axes);
  };
  experiment::ExperimentConfig made = read();
  if (!attack_baselines_) made.report.attack_baselines = false;
  return made;
}

std::string Sweep::refusal_of(const std::vector<config::Override>& of_axes) const {
  try {
    (void)config_with(of_axes);
    return {};
  } catch (const UserError& error) {
    std::string line = error.lines().front();
    // Remove the file's name and the position that follows it, up to the next space.
    const std::string file_prefix = config_.base.path + ":";
    if (line.starts_with(file_prefix)) {
      const std::size_t message_begin = line.find(' ', file_prefix.size()) + 1;
      line.erase(0, message_begin);
    }
    return line;
  }
}

bool Sweep::skips(std::uint64_t cell) const {
  // Only a sweep with a goal skips cells. Cells that a function makes are never skipped, since refusal_of() can only
  // test JSON.
  if (!config_.has_goal() || make_cell_) return false;
  return !refusal_of(axis_changes(cell)).empty();
}

// Looks for a cell that the config accepts, among cells that are spread over the grid.
void Sweep::find_valid_cell() {
  constexpr std::uint64_t kMaxTried = 4096;
  for (std::uint64_t index = 0; index < std::min(cell_count_, kMaxTried); ++index) {
    valid_cell_ = spread_cell(index);
    if (!skips(valid_cell_)) return;
  }
  // The config refuses all of these cells, so the file has a mistake. Let the first cell throw the error that names it.
  (void)config(0);
}

// Adds the figures that are needed to judge the goal to the metrics. It also refuses an axis that changes the seed.
void Sweep::add_goal_metrics() {
  const auto add_metric = [&](std::string_view figure) {
    const std::string path{figure.starts_with('/') ? figure.substr(1) : figure};
    const auto has_path = [&](const MetricConfig& metric) {
      return metric.field == path || metric.field == "/" + path;
    };
    if (std::ranges::any_of(config_.metrics, has_path)) return;
    MetricConfig& added = config_.metrics.emplace_back();
    added.field = path;
    // Name the metric differently if an axis has its name.
    const bool is_name_of_axis = std::ranges::count(axes_, path, &config::Axis::name) > 0;
    if (is_name_of_axis) added.name = "summary/" + path;
  };

  // Add the objective and the figures of the conditions.
  if (!config_.preferred_end) add_metric(config_.least.value_or(config_.most.value_or("")));
  for (const std::string& condition : config_.require.value_or(std::vector<std::string>{}))
    add_metric(config::figure_of_condition(condition));

  // Add the figures that show whether a design has done all its work.
  add_metric("lost_share");
  const experiment::ExperimentConfig valid = config(valid_cell_);
  if (valid.privacy) add_metric("rounds");  // A privacy budget may end a run early.
  if (valid.stop_when) add_metric("stop_when/reached");

  // Add the number of aggregators if some cell may have a tree. On the way, refuse an axis of seeds.
  bool may_have_tree = valid.exchange.is_tree();
  for (std::size_t i = 0; i < axes_.size(); ++i) {
    for (const config::Override& change : axes_[i].points.front().changes) {
      if (may_set_exchange_type(change)) may_have_tree = true;
      if (change.path.front() == "seed")
        throw UserError(fmt::format(R"({}: /axes/{}: a seed is no part of a design; remove it, and set "repetitions")",
                                    config_.file, i));
    }
  }
  if (may_have_tree) add_metric("tree/aggregators");
  // Add the objective in flop, if it counts shards whose work may differ between the cells.
  const std::string_view flop_figure = objective_in_flop(*this);
  if (!flop_figure.empty()) add_metric(flop_figure);
}

}  // namespace stakemine::study

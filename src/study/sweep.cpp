// SPDX-License-Identifier: Apache-2.0
#include "stakemine/study/sweep.hpp"

#include "stakemine/config/changes.hpp"
#include "stakemine/core/digest.hpp"
#include "stakemine/core/error.hpp"

#include "config/parameter_units.hpp"
#include "config/stress_file.hpp"
#include "config/value_like.hpp"
#include "core/nearest_name.hpp"
#include "experiment/config/changed_in_code.hpp"
#include "experiment/config/fixed_defaults.hpp"
#include "experiment/config/identity_text.hpp"
#include "experiment/config/old_formats.hpp"
#include "experiment/config/reference_speed.hpp"
#include "input/json/json.hpp"
#include "study/old_identity.hpp"
#include "study/runs/recorded_counts.hpp"
#include "tasks/own/started_work.hpp"

#include <algorithm>
#include <set>

#include <fmt/core.h>

namespace stakemine::study {
namespace {

constexpr std::size_t kMostShown = 10;

std::vector<std::string> prefixed(const std::string& prefix, const UserError& error) {
  std::vector<std::string> lines;
  for (const std::string& line : error.lines()) lines.push_back(prefix + line);
  return lines;
}

std::uint64_t cell_at(const std::vector<config::Axis>& axes, const std::vector<std::size_t>& points) {
  std::uint64_t cell = 0;
  for (std::size_t i = 0; i < axes.size(); ++i) cell = cell * axes[i].points.size() + points[i];
  return cell;
}

// Rounding makes neighbours equal if a range has more points than whole numbers.
config::Axis without_repeated_points(config::Axis axis) {
  const auto value_of = [](const config::AxisPoint& point) { return config::to_json(point.changes.front().value); };
  const auto repeated = std::ranges::unique(axis.points, {}, value_of);
  axis.points.erase(repeated.begin(), repeated.end());
  return axis;
}

config::AxisConfig as_list(const config::Axis& range) {
  config::AxisConfig list;
  list.name = range.name;
  list.pointer = config::pointer_of(range.points.front().changes.front().path);
  for (const config::AxisPoint& point : range.points) {
    list.values.push_back(point.changes.front().value);
    list.labels.push_back(point.label);
  }
  return list;
}

// Axes such as "/miners/0/count" and "/miners/1/count" have the same default name, so their paths name them instead.
void name_ambiguous_axes(std::vector<config::AxisConfig>& axes) {
  const auto pointer_of = [](const config::AxisConfig& axis) {
    return axis.linked.empty() ? axis.pointer : axis.linked.front().pointer;
  };
  std::vector<std::string> names;
  for (const config::AxisConfig& axis : axes) {
    const std::vector<std::string> path = config::pointer_tokens(pointer_of(axis));
    names.push_back(axis.name.empty() && !path.empty() ? path.back() : axis.name);
  }
  for (std::size_t i = 0; i < axes.size(); ++i)
    if (axes[i].name.empty() && std::ranges::count(names, names[i]) > 1) axes[i].name = pointer_of(axes[i]).erase(0, 1);
}

// The limit changes no result, so a sweep may be resumed with another one.
config::Value without_memory_limit(config::Value base) {
  const config::Value* const runtime = base.find("runtime");
  if (runtime == nullptr || !runtime->is_object()) return base;
  config::apply_override(base, {{"runtime", "memory_limit"}, {}});
  if (runtime->object().empty()) config::apply_override(base, {{"runtime"}, {}});
  return base;
}

}  // namespace

Sweep::Sweep(SweepConfig config) : Sweep(config, experiment::parse_config_file(config.base.path)) {}

Sweep::Sweep(SweepConfig config, config::Value base) : Sweep(std::move(config), std::move(base), {}) {}

Sweep::Sweep(SweepConfig config, config::Value base, CellMaker make_cell, DesignMaker make_design)
    : config_(std::move(config)),
      base_(std::move(base)),
      make_cell_(std::move(make_cell)),
      make_design_(std::move(make_design)) {
  if (!base_.is_object())
    throw UserError(fmt::format("{}: found {}; expected an object", config_.base.path, base_.kind()));
  config::refuse_stress_file(base_, config_.base.path);
  if (!config_.set.list.empty()) unchanged_base_ = base_;
  for (const config::Override& change : config_.set.list) config::apply_override(base_, change);
  if (!make_cell_ && !make_design_)
    experiment::check_reference_speed_of_base(base_, [this] { return config_with({}); });
  name_ambiguous_axes(config_.axes);
  std::set<std::string> names;
  for (std::size_t i = 0; i < config_.axes.size(); ++i) {
    const std::string place = fmt::format("{}: /axes/{}", config_.file, i);
    if (std::optional<config::RangeConfig>& range = config_.axes[i].range)
      for (config::Value* const end : {&range->from, &range->to})
        *end = config::in_digits(*end, config_.axes[i].pointer);
    axes_.push_back(config::make_axis(config_.axes[i], place));
    if (config_.has_goal() && config_.axes[i].range) axes_.back() = without_repeated_points(axes_.back());
    if (!names.insert(axes_.back().name).second)
      throw UserError(fmt::format("{}/name: another axis also has the name \"{}\"; names must be unique", place,
                                  axes_.back().name));
    // A plan never runs its grid, and must only be able to number the cells. SweepJob refuses to run it.
    constexpr std::uint64_t kMostNumberedCells = 1'000'000'000'000'000;
    if (cell_count_ > kMostNumberedCells / axes_.back().points.size())
      throw UserError(fmt::format("{}: the grid has more than 10^15 cells; lower the \"count\" of its ranges", place));
    cell_count_ *= axes_.back().points.size();
    if (!config_.has_goal() && cell_count_ * config_.repetitions > kMostTrials)
      throw UserError(
          fmt::format("{}: the grid has more than {} runs; expected fewer values or repetitions", place, kMostTrials));
  }
  keep_recorded_counts();
  for (std::size_t i = 0; i < axes_.size(); ++i) {
    config::AxisConfig axis = config_.axes[i];
    if (axis.range && !axis.range->whole && takes_only_whole_numbers(i)) {
      axis.range->whole = true;
      cell_count_ /= axes_[i].points.size();
      axes_[i] = without_repeated_points(config::make_axis(axis, ""));
      cell_count_ *= axes_[i].points.size();
      // A program without the user's work must find the same cells in the stored sweep.
      if (tasks::is_work_option(axis.pointer)) config_.axes[i] = config_.has_goal() ? axis : as_list(axes_[i]);
    }
    whole_ranges_.push_back(axis.range && axis.range->whole);
    // Sweeps without a goal keep the exact labels, by which stored ones are known.
    if (config_.has_goal() && axis.range && axis.labels.empty())
      for (config::AxisPoint& point : axes_[i].points)
        point.label = config::label_of(config::in_large_unit(point.changes.front().value));
  }
  if (config_.has_goal()) {
    find_valid_cell();
    fix_defaults();
    if (fixed_ != nullptr && fixed_->ignores_leaves()) find_valid_cell();  // Cells without a deadline become illegal.
    add_goal_metrics();
  } else {
    fix_defaults();
    check_axes();
  }
  find_baseline();
  find_seeds();
}

// The changes join the sweep's "set", so that the printed commands have them too.
void Sweep::keep_recorded_counts() {
  if (make_cell_ || make_design_) return;
  std::set<std::vector<std::string>> paths;
  for (const config::Axis& axis : axes_)
    for (const config::AxisPoint& point : axis.points)
      for (const config::Override& change : point.changes) paths.insert(change.path);
  for (const config::Override& change : record_counts_for_study(base_, paths, [this] { return config_with({}); })) {
    if (!unchanged_base_) unchanged_base_ = base_;
    config::apply_override(base_, change);
    config_.set.list.push_back(change);
  }
}

std::vector<std::size_t> Sweep::points(std::uint64_t cell) const {
  std::vector<std::size_t> points(axes_.size());
  for (std::size_t i = axes_.size(); i-- > 0; cell /= axes_[i].points.size()) points[i] = cell % axes_[i].points.size();
  return points;
}

std::string Sweep::name(std::uint64_t cell) const {
  std::string text;
  const std::vector<std::size_t> point = points(cell);
  for (std::size_t i = 0; i < axes_.size(); ++i)
    text += fmt::format("{}{} = {}", i == 0 ? "" : ", ", axes_[i].name, axes_[i].points[point[i]].label);
  return text.empty() ? "the only cell" : text;
}

std::vector<config::Override> Sweep::changes(std::uint64_t cell) const {
  return all_changes(axis_changes(cell));
}

std::vector<config::Override> Sweep::axis_changes(std::uint64_t cell) const {
  std::vector<config::Override> all;
  const std::vector<std::size_t> point = points(cell);
  for (std::size_t i = 0; i < axes_.size(); ++i)
    for (const config::Override& change : axes_[i].points[point[i]].changes) all.push_back(change);
  return all;
}

std::vector<NamedHash> Sweep::identity() const {
  std::string grid = fmt::format("{}", config_.repetitions);
  for (const config::Axis& axis : axes_) {
    grid += "|" + axis.name;
    for (const config::AxisPoint& point : axis.points) {
      grid += "|" + point.label;
      for (const config::Override& change : point.changes)
        grid += "|" + config::pointer_of(change.path) + "=" + config::to_json(change.value);
    }
  }
  for (const MetricConfig& metric : config_.metrics)
    grid += fmt::format("|{}|{}|{}", metric.field, metric.column, metric.round.value_or(0));
  if (config_.target) grid += fmt::format("|target {}", *config_.target);
  const auto hash = [](const std::string& text) { return fmt::format("{:016x}", hash_text(text)); };
  // The complete configs of made cells have the checksums of what JSON only names.
  std::string base = config::to_json(without_memory_limit(base_));
  // A further value of an axis may turn this switch off in the cells that have already run.
  if (fixed_ != nullptr && fixed_->ignores_leaves()) base += "|notice_leave off";
  const config::BareParameters bare;
  for (std::uint64_t cell = 0; make_cell_ && cell < cell_count_; ++cell) {
    experiment::ExperimentConfig made = make_cell_(cell);
    made.runtime.memory_limit_bytes.reset();
    base += hash(experiment::text_without_bound_arguments(made));
  }
  return {{"axes, repetitions and metrics", hash(grid)},
          {"base config", hash(base)},
          {"seed", hash(fmt::format("{}{}", first_seed_, first_seeds_.empty() ? "" : " by axis"))}};
}

NamedHash base_hash_with_resources(const Sweep& sweep) {
  config::Value base = sweep.base_document();
  for (const config::Override& change : sweep.sweep_config().set.list) config::apply_override(base, change);
  return {"base config", fmt::format("{:016x}", hash_text(config::to_json(base)))};
}

Trial Sweep::trial(std::uint64_t index) const {
  const std::uint64_t cell = index / config_.repetitions, repetition = index % config_.repetitions;
  const std::uint64_t first = first_seeds_.empty() ? first_seed_ : first_seeds_[points(cell)[seed_axis_]];
  return {.cell = cell, .repetition = repetition, .seed = first + repetition};
}

experiment::ExperimentConfig Sweep::config(std::uint64_t cell) const {
  try {
    experiment::ExperimentConfig config = read_cell(points(cell));
    if (!attack_baselines_) config.report.attack_baselines = false;
    return config;
  } catch (const UserError& error) {
    if (config_.preferred_end) throw;  // The user has written no sweep file.
    throw UserError(prefixed(fmt::format("{}: {}: ", config_.file, name(cell)), error));
  }
}

std::vector<Round> Sweep::wanted_rounds() const {
  std::set<Round> wanted;
  for (const MetricConfig& metric : config_.metrics)
    if (metric.round) wanted.insert(*metric.round);
  return {wanted.begin(), wanted.end()};
}

experiment::ExperimentConfig Sweep::read_cell(const std::vector<std::size_t>& points) const {
  if (make_cell_) return with_fixed_values(experiment::completed(make_cell_(cell_at(axes_, points))));
  return config_with(axis_changes(cell_at(axes_, points)));
}

// Other axes may decide whether the field exists at all, so several cells are asked.
bool Sweep::takes_only_whole_numbers(std::size_t axis) const {
  constexpr std::uint64_t kMostAsked = 32;
  const config::AxisConfig& given = config_.axes[axis];
  if (make_cell_ || !given.range) return false;
  for (std::uint64_t index = 0; index < std::min(cell_count_, kMostAsked); ++index) {
    const auto read = [&](const config::Value& value) {
      std::vector<config::Override> asked = axis_changes(spread_cell(index));
      asked.push_back({config::pointer_tokens(given.pointer), value});
      const experiment::ExperimentConfig made = config_with(asked);
      if (tasks::is_work_option(given.pointer)) tasks::check_work_options(made.task, made.seed, made.file);
    };
    if (const auto is_whole = config::is_range_of_whole_numbers(given.range->from, given.range->to, read))
      return *is_whole;
  }
  return false;
}

void Sweep::check_axes() const {
  std::vector<std::size_t> first(axes_.size());
  (void)config(0);
  std::vector<std::string> lines;
  for (std::size_t i = 0; i < axes_.size(); ++i) {
    for (std::size_t k = 1; k < axes_[i].points.size(); ++k) {
      std::vector<std::size_t> varied = first;
      varied[i] = k;
      try {
        (void)read_cell(varied);
      } catch (const UserError& error) {
        const std::string prefix =
            fmt::format("{}: /axes/{}: {} = {}: ", config_.file, i, axes_[i].name, axes_[i].points[k].label);
        for (const std::string& line : prefixed(prefix, error)) lines.push_back(line);
      }
    }
  }
  if (lines.size() > kMostShown) {
    const std::size_t more = lines.size() - kMostShown;
    lines.resize(kMostShown);
    lines.push_back(fmt::format("{}: … and {} more", config_.file, more));
  }
  if (!lines.empty()) throw UserError(std::move(lines));
}

void Sweep::find_baseline() {
  baseline_ = valid_cell_;
  if (!config_.baseline.is_object()) return;
  std::vector<std::size_t> chosen(axes_.size());
  for (const config::Entry& entry : config_.baseline.object()) {
    const std::string place = fmt::format("{}:{}: /baseline/{}", config_.file, entry.value.line, entry.key);
    const auto axis = std::ranges::find(axes_, entry.key, &config::Axis::name);
    if (axis == axes_.end()) {
      std::vector<std::string_view> names;
      for (const config::Axis& one : axes_) names.emplace_back(one.name);
      throw UserError(fmt::format("{}: there is no axis with this name; expected {}", place, quoted_list(names)));
    }
    const std::string label = config::label_of(entry.value);
    const auto point = std::ranges::find(axis->points, label, &config::AxisPoint::label);
    if (point == axis->points.end()) {
      std::vector<std::string_view> labels;
      for (const config::AxisPoint& one : axis->points) labels.emplace_back(one.label);
      throw UserError(
          fmt::format("{}: \"{}\" is not a value of this axis; expected {}", place, label, quoted_list(labels)));
    }
    chosen[static_cast<std::size_t>(axis - axes_.begin())] = static_cast<std::size_t>(point - axis->points.begin());
  }
  baseline_ = cell_at(axes_, chosen);
}

void Sweep::find_seeds() {
  first_seed_ = config_.seed.value_or(config(baseline_).seed);
  const auto is_seed = [](const config::Override& change) { return change.path == std::vector<std::string>{"seed"}; };
  for (std::size_t axis = 0; axis < axes_.size(); ++axis) {
    if (std::ranges::none_of(axes_[axis].points.front().changes, is_seed)) continue;
    seed_axis_ = axis;
    first_seeds_.clear();
    std::vector<std::size_t> point = points(baseline_);
    for (point[axis] = 0; point[axis] < axes_[axis].points.size(); ++point[axis])
      first_seeds_.push_back(config(cell_at(axes_, point)).seed);
    first_seed_ = first_seeds_[points(baseline_)[axis]];
  }
}

}  // namespace stakemine::study

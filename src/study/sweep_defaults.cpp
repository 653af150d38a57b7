// SPDX-License-Identifier: Apache-2.0
/// The parts of a Sweep that keep defaults equal in all its cells (experiment/config/fixed_defaults.hpp).
#include "stakemine/core/error.hpp"
#include "stakemine/study/sweep.hpp"

#include "core/input_transcript.hpp"
#include "experiment/config/fixed_defaults.hpp"

#include <algorithm>
#include <array>
#include <set>
#include <string_view>

namespace stakemine::study {
namespace {

// Whether the axis may add audits, a tree, leaves, or a feature that forbids "notice_leave".
bool may_change_features(const config::Axis& axis) {
  constexpr std::array<std::string_view, 5> kSections{"protocol", "exchange", "faults", "privacy", "runtime"};
  for (const config::AxisPoint& point : axis.points)
    for (const config::Override& change : point.changes)
      if (std::ranges::count(kSections, change.path.front()) > 0) return true;
  return false;
}

// Returns cells that show all features of the sweep. The grid of a plan is too large to read every cell.
std::set<std::uint64_t> cells_with_all_features(const Sweep& sweep) {
  constexpr std::uint64_t kSpreadCells = 64;
  std::set<std::uint64_t> cells{sweep.valid_cell()};
  if (std::ranges::none_of(sweep.axes(), may_change_features)) return cells;

  // Try each choice, and both ends of each range, beside the other values of a valid cell.
  const std::vector<std::size_t> valid = sweep.points(sweep.valid_cell());
  std::uint64_t stride = sweep.cell_count();
  for (std::size_t axis = 0; axis < valid.size(); ++axis) {
    const std::size_t points = sweep.axes()[axis].points.size();
    stride /= points;
    if (!may_change_features(sweep.axes()[axis])) continue;
    const std::uint64_t first = sweep.valid_cell() - valid[axis] * stride;
    const bool is_range = sweep.sweep_config().axes[axis].range.has_value();
    const std::size_t step = is_range ? std::max<std::size_t>(1, points - 1) : 1;
    for (std::size_t point = 0; point < points; point += step) cells.insert(first + point * stride);
  }
  // Some choices are legal only together with others.
  for (std::uint64_t index = 0; index < std::min(kSpreadCells, sweep.cell_count()); ++index)
    cells.insert(sweep.spread_cell(index));
  return cells;
}

}  // namespace

void Sweep::fix_defaults() {
  const MutedInputNotes repeated_by_each_run;
  auto fixed = std::make_shared<experiment::FixedDefaults>();
  for (const std::uint64_t cell : cells_with_all_features(*this)) {
    try {
      const experiment::ExperimentConfig made = read_cell(points(cell));
      fixed->add_cell(made, [&] {
        try {
          return experiment::assumed_hardware(read_with_changes({}));
        } catch (const UserError&) {  // The base is complete only with the axes, or it has objects of a program.
          return experiment::assumed_hardware(made);
        }
      });
    } catch (const UserError&) {  // The sweep skips this cell, or reports it later.
      continue;
    }
  }
  if (!fixed->is_empty()) fixed_ = std::move(fixed);
}

experiment::ExperimentConfig Sweep::with_fixed_values(experiment::ExperimentConfig cell) const {
  if (fixed_ == nullptr) return cell;
  return fixed_->applied(std::move(cell));
}

std::vector<config::Override> Sweep::all_changes(const std::vector<config::Override>& of_axes) const {
  std::vector<config::Override> all = config_.set.list;
  all.insert(all.end(), of_axes.begin(), of_axes.end());
  if (fixed_ == nullptr || make_cell_) return all;
  try {
    const MutedInputNotes repeated_by_each_run;
    const std::vector<config::Override> of_defaults = fixed_->changes_of(read_with_changes(of_axes));
    all.insert(all.end(), of_defaults.begin(), of_defaults.end());
    return all;
  } catch (const UserError&) {  // A cell that is refused has no defaults.
    return all;
  }
}

}  // namespace stakemine::study

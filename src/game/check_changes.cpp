// SPDX-License-Identifier: Apache-2.0
#include "stakemine/core/error.hpp"

#include "game/options.hpp"
#include "game/play.hpp"

#include <ranges>

#include <fmt/core.h>

namespace stakemine::game {
namespace {

void check_deviation(const experiment::ExperimentConfig& config, const experiment::DeviationConfig& deviation,
                     const std::string& place) {
  for (const auto& points : grid_of(deviation, place)) {
    const std::vector<config::Override> changes = changes_at(deviation, points);
    for (const config::Override& change : changes)
      if (change.path.empty() || change.path.front() == "name" || change.path.front() == "count")
        throw UserError(
            "a member cannot change the name or count of its group; expected a pointer such as \"/behavior\" or "
            "\"/identities\"");
    (void)with_group_changes(config, deviation.group, changes);
  }
}

void check_repair(const experiment::ExperimentConfig& config, config::AxisConfig rule, const std::string& place) {
  infer_whole_numbers(config, rule);
  const config::Axis axis = config::make_axis(rule, place);
  // The first value stands for the present rules, and is never applied.
  for (const config::AxisPoint& point : axis.points | std::views::drop(1) | std::views::reverse)
    (void)experiment::edit_config(config, point.changes);
}

}  // namespace

void check_changes(const experiment::ExperimentConfig& config) {
  std::vector<std::string> lines;
  const std::string file = config.file + ": ";
  const auto check_each = [&](std::string_view key, const auto& items, const auto& check) {
    for (std::size_t index = 0; index < items.size(); ++index) {
      const std::string place = fmt::format("{}/game/{}/{}", file, key, index);
      try {
        check(config, items[index], place);
      } catch (const UserError& error) {
        const std::string& line = error.lines().front();
        lines.push_back(line.starts_with(place) ? line
                                                : place + ": " + line.substr(line.starts_with(file) ? file.size() : 0));
      }
    }
  };
  check_each("deviations", config.game.deviations, check_deviation);
  if (config.game.repairs) check_each("repairs", *config.game.repairs, check_repair);
  if (!lines.empty()) throw UserError(std::move(lines));
}

}  // namespace stakemine::game

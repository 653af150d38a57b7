// SPDX-License-Identifier: Apache-2.0
#include "stakemine/experiment/game_config.hpp"

#include "stakemine/config/description.hpp"

#include "experiment/config/check_config.hpp"

#include <algorithm>
#include <span>

#include <fmt/core.h>

namespace stakemine::experiment {
namespace {

using config::Description;
using config::ReportError;

template <class Groups>
auto count_named(const Groups& groups, const std::string& name) {
  return std::ranges::count_if(groups, [&](const auto& group) { return group.name == name; });
}

void check_repairs(const GameConfig& game, const ReportError& report_error) {
  if (!game.repairs) return;
  for (const config::AxisConfig& repair : *game.repairs)
    if (!repair.range && repair.values.size() < 2)
      report_error("repairs", "expected a \"pointer\" with a \"range\" or at least two \"values\" for each rule");
}

}  // namespace

const config::ObjectDescription& DeviationConfig::description() {
  static const auto described =
      Description<DeviationConfig>("deviation", "A strategy that members of a group may choose instead of their own.")
          .field("name", &DeviationConfig::name, "Name in tables and charts.", {.required = true})
          .field("group", &DeviationConfig::group, "The group of miners or validators whose members may deviate.",
                 {.required = true})
          .field("set", &DeviationConfig::set,
                 "Changes of the members' description, with pointers such as \"/behavior\" or \"/identities\".")
          .field("axes", &DeviationConfig::axes,
                 "Fields of this description for which the search finds the most profitable value.")
          .field("with", &DeviationConfig::with, "Groups that share the profit.");
  return described;
}

const config::ObjectDescription& GameConfig::description() {
  static const auto described =
      Description<GameConfig>("game",
                              "How `stakemine incentives` searches for strategies that earn more than honest work. "
                              "Other commands ignore this section.")
          .field("deviations", &GameConfig::deviations, "Strategies to try. Default: the built-in ones.")
          .field(
              "repairs", &GameConfig::repairs,
              "Rules that may change to make honest work the best strategy: fields of this config, each with a range "
              "from its present value to the strictest. Default: the built-in ones.")
          .field("coalitions", &GameConfig::coalitions,
                 "Whether to find out how much stake a coalition needs for a deviation to be profitable.")
          .field("dynamics", &GameConfig::dynamics,
                 "Whether to find out where the network ends if all members maximise their profit.")
          .field("tolerance", &GameConfig::tolerance, "Gains up to this share of honest pay do not count.",
                 {.dimension = config::Dimension::share, .range = config::between(0, 1)})
          .field("pairs", &GameConfig::pairs, "Most paired runs for a deviation: 64, 256 or 1024.")
          .check([](const GameConfig& game, const ReportError& report_error) {
            if (game.pairs != 64 && game.pairs != 256 && game.pairs != 1024)
              report_error("pairs", fmt::format("{} is not legal; expected 64, 256 or 1024", game.pairs));
            check_repairs(game, report_error);
          });
  return described;
}

void check_game(const ExperimentConfig& config, config::Reader& reader) {
  const config::Value no_line;
  const auto section = reader.enter("game");
  const auto list = reader.enter("deviations");
  const auto& deviations = config.game.deviations;
  if (deviations.empty()) return;
  std::string names;
  const auto add_name = [&](const auto& group) {
    names += fmt::format("{}\"{}\"", names.empty() ? "" : ", ", group.name);
  };
  std::ranges::for_each(config.miners, add_name);
  std::ranges::for_each(config.validators, add_name);
  for (std::size_t index = 0; index < deviations.size(); ++index) {
    const DeviationConfig& deviation = deviations[index];
    const auto item = reader.enter(index);
    if (count_named(std::span{deviations}.first(index), deviation.name) > 0)
      reader.error_at("name", no_line,
                      fmt::format("another deviation also has the name \"{}\"; names must be unique", deviation.name));
    const auto check_group = [&](const char* field, const std::string& name) {
      const auto groups = count_named(config.miners, name) + count_named(config.validators, name);
      if (groups == 1) return;
      reader.error_at(
          field, no_line,
          groups == 0 ? fmt::format("there is no group of miners or validators \"{}\"; expected one of {}", name, names)
                      : fmt::format("several groups have the name \"{}\"; names must be unique", name));
    };
    check_group("group", deviation.group);
    for (const std::string& partner : deviation.with) check_group("with", partner);
    if (std::ranges::count(deviation.with, deviation.group) > 0)
      reader.error_at("with", no_line,
                      fmt::format("\"{}\" is the group that deviates; expected other groups", deviation.group));
  }
}

}  // namespace stakemine::experiment

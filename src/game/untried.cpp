// SPDX-License-Identifier: Apache-2.0
/// Lists what a study does not try, so that its verdict claims no more than it knows.
#include "game/game_study.hpp"
#include "game/members.hpp"
#include "input/json/json.hpp"

#include <algorithm>
#include <map>
#include <set>

#include <fmt/core.h>

namespace stakemine::game {
namespace {

// Returns the name of the behaviour that a member has after these changes.
std::string behavior_after(const std::vector<config::Override>& changes) {
  std::string behavior = "honest";
  for (const config::Override& change : changes) {
    const config::Value* const type = change.value.is_object() ? change.value.find("type") : &change.value;
    const bool is_type = change.path.size() == 1 || (change.path.size() == 2 && change.path.back() == "type");
    if (change.path.front() == "behavior" && is_type && type != nullptr && type->is_string()) behavior = type->string();
  }
  return behavior;
}

// Whether a deviation of the config sets the field or the behaviour after which a built-in one is named. A field counts
// only with the built-in one's behaviour: many free riders say nothing about many honest identities.
bool covers(const experiment::DeviationConfig& configured, const experiment::DeviationConfig& built_in) {
  const auto sets_field = [&](const config::Override& change) { return change.path.front() == built_in.name; };
  return configured.group == built_in.group && std::ranges::any_of(grid_of(configured, ""), [&](const auto& points) {
           const std::vector<config::Override> changes = changes_at(configured, points);
           const std::string behavior = behavior_after(changes);
           return behavior == built_in.name ||
                  (behavior == behavior_after(built_in.set.list) && std::ranges::any_of(changes, sets_field));
         });
}

void add_built_in(const experiment::ExperimentConfig& config, std::vector<Untried>& untried) {
  experiment::ExperimentConfig without = config;
  without.game.deviations.clear();
  for (const Option& option : options_of(without))
    if (std::ranges::none_of(config.game.deviations,
                             [&](const auto& configured) { return covers(configured, option.change); }))
      untried.push_back({option.change.group, option.change.name, "/game/deviations lists others"});
}

}  // namespace

std::vector<Untried> untried_of(const Study& study) {
  std::vector<Untried> untried;
  const experiment::GameConfig& game = study.rules.game;
  if (!game.deviations.empty()) add_built_in(study.rules, untried);
  std::map<std::string, std::uint64_t> deviations;  // by group
  for (const Option& option : study.options) ++deviations[option.change.group];
  for (const auto& [group, count] : deviations) {
    Deviation any;
    any.group = group;
    if (const auto each = for_each_member(study.rules, any); !each.empty() && each.front().span > 1)
      untried.push_back(
          {group, "each single member",
           fmt::format("{} strata stand for its {} members", each.size(), owners_of(study.rules, group))});
    if (count > 1 && !game.deviations.empty() && !game.dynamics)
      untried.push_back({group, "several deviations at once", "/game/dynamics is false"});
  }
  if (!game.coalitions) untried.push_back({"", "coalitions", "/game/coalitions is false"});
  return untried;
}

}  // namespace stakemine::game

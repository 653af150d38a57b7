// SPDX-License-Identifier: Apache-2.0
/// The strategies and rules that a study tries: those of the config, or the built-in ones.
#pragma once

#include "stakemine/experiment/config.hpp"
#include "stakemine/game/report.hpp"

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace stakemine::game {

/// A deviation with fixed parameters. A strategy may consist of several that change different fields.
struct StrategyPart {
  StrategyReport strategy;
  std::vector<config::Override> changes;  ///< of the member's description
  std::vector<std::string> with;          ///< groups that share the profit
};

/// A strategy with free parameters.
struct Option {
  experiment::DeviationConfig change;
  bool is_built_in = false;          ///< is left out if the config does not allow it
  bool leaves = false;               ///< the member leaves the network
  bool attacks = false;              ///< the member may harm the model, and with it the pay of others
  bool is_derived = false;           ///< the search has made it from a built-in behaviour and several identities
  std::vector<StrategyPart> base{};  ///< what the member does besides
  std::size_t varied_axes = 0;       ///< the number of last axes that vary_numbers() has added
};

/// The names of the groups whose members do not work honestly in this config.
[[nodiscard]] std::vector<std::string> cheating_groups(const experiment::ExperimentConfig& config);

/// The name of the strategy that such a group has in the config.
inline constexpr const char* kAsConfigured = "as_configured";

/// The strategies that members may choose instead of their own.
[[nodiscard]] std::vector<Option> options_of(const experiment::ExperimentConfig& config);

/// These figures from the runs of a network set the ranges of its rules.
struct RuleLimits {
  double stake = 0;         ///< of a typical miner, in tokens; it limits the registration cost and the minimum stake
  double cost_per_pay = 1;  ///< ≥ 1: the costs of the group that loses most, divided by its pay
  double largest_stake = 0;
};

/// Makes the range of a user's rule one of whole numbers, if its field takes no others.
void infer_whole_numbers(const experiment::ExperimentConfig& config, config::AxisConfig& rule);
/// The rules that may change, with their ranges from the present value to the strictest.
[[nodiscard]] std::vector<config::AxisConfig> repairs_of(const experiment::ExperimentConfig& config,
                                                         const RuleLimits& limits);

/// The built-in rule for the emission; absent if the emission cannot rise.
[[nodiscard]] std::optional<config::AxisConfig> emission_rule(const experiment::ExperimentConfig& config,
                                                              const RuleLimits& limits);

/// The change that gives a network audits of this share of the updates.
[[nodiscard]] config::Override audits_with(double probability);

/// Returns the value that a pointer into a group's description has in the config, if it is a number.
[[nodiscard]] std::optional<config::Value> own_number(const experiment::ExperimentConfig& config,
                                                      std::string_view group, const std::string& pointer);

/// Returns all combinations of the values of a deviation's axes. \param place of the deviation, for errors. \throws
/// UserError
[[nodiscard]] std::vector<std::vector<config::AxisPoint>> grid_of(const experiment::DeviationConfig& deviation,
                                                                  const std::string& place);

/// Returns the changes of a member's description at one point of the grid.
[[nodiscard]] std::vector<config::Override> changes_at(const experiment::DeviationConfig& deviation,
                                                       const std::vector<config::AxisPoint>& points);

/// Returns the value halfway between two others in the range or the list of an axis; nothing if there is none.
[[nodiscard]] std::optional<config::Value> value_between(const config::AxisConfig& axis, const config::Value& a,
                                                         const config::Value& b);

/// Returns the config with these changes of a group's description. In all that they leave alone, the group is honest.
/// \throws UserError
[[nodiscard]] experiment::ExperimentConfig with_group_changes(const experiment::ExperimentConfig& config,
                                                              std::string_view group,
                                                              std::vector<config::Override> changes);

/// Lets the group work honestly. Rules that the config has derived from its attackers stay. \throws UserError
void make_honest(experiment::ExperimentConfig& config, std::string_view group);

/// The part of a deviation's name that says what its parameters are.
[[nodiscard]] StrategyReport describe(const Option& option, const std::vector<config::AxisPoint>& points);

}  // namespace stakemine::game

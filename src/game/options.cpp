// SPDX-License-Identifier: Apache-2.0
#include "game/options.hpp"

#include "stakemine/adversary/behavior.hpp"
#include "stakemine/consensus/rater.hpp"
#include "stakemine/core/assert.hpp"

#include "input/json/json.hpp"

#include <algorithm>
#include <cmath>
#include <optional>
#include <utility>

#include <fmt/core.h>

#include "config/value_like.hpp"
#include "experiment/config/leaders.hpp"
#include "game/members.hpp"

namespace stakemine::game {
namespace {

using config::AxisConfig;
using config::Value;
using experiment::ExperimentConfig;

AxisConfig values(std::string pointer, std::vector<Value> list) {
  AxisConfig axis;
  axis.pointer = std::move(pointer);
  axis.values = std::move(list);
  return axis;
}

AxisConfig range(std::string pointer, Value from, Value to, bool whole = false) {
  AxisConfig axis;
  axis.pointer = std::move(pointer);
  axis.range = config::RangeConfig{.from = std::move(from), .to = std::move(to), .whole = whole};
  return axis;
}

Value type(const char* name) {
  return Value::make_object({{"type", name}});
}

bool is_attack(const adversary::Behavior& behavior) {
  return !behavior.is_honest();
}

bool is_attack(const consensus::Rater& rater) {
  const bool rates_honestly = rater.evaluates() || rater.rates_all();
  return !rates_honestly || rater.delay_s() > 0 || rater.voting() != consensus::VotingBehavior::faithful;
}

// The changes that make the members of a group honest; none if they are.
std::vector<config::Override> honest_changes(const experiment::MinerGroup& group) {
  if (!is_attack(*group.behavior.make())) return {};
  std::vector<config::Override> changes{{{"behavior"}, "honest"}};
  if (group.whitewash) changes.push_back({{"whitewash"}, false});
  return changes;
}

std::vector<config::Override> honest_changes(const experiment::ValidatorGroupConfig& group) {
  std::vector<config::Override> changes;
  if (is_attack(*group.behavior.make())) changes.push_back({{"behavior"}, "honest"});
  if (group.as_leader) changes.push_back({{"as_leader"}, Value{}});
  return changes;
}

// Collects the built-in strategies of a group.
class BuiltIn {
 public:
  BuiltIn(std::vector<Option>& options, std::string group) : options_(options), group_(std::move(group)) {}

  void add(const char* name, std::vector<config::Override> set, std::vector<AxisConfig> axes = {}) {
    Option& option = options_.emplace_back();
    option.change.name = name;
    option.change.group = group_;
    option.change.set.list = std::move(set);
    option.change.axes = std::move(axes);
    option.is_built_in = true;
  }
  // Adds one strategy that chooses among all behaviours of the family that are not honest and have no strategy of
  // their own.
  template <class Base>
  void add_attack(const config::Family<Base>& family) {
    std::vector<Value> names;
    for (const std::string_view name : family.names()) {
      const auto is_named = [&](const Option& option) {
        return option.change.group == group_ && option.change.name == name;
      };
      if (is_attack(*family.choose(name).make()) && std::ranges::none_of(options_, is_named)) names.emplace_back(name);
    }
    add("attack", {}, {values("/behavior", std::move(names))});
    options_.back().attacks = true;
  }
  void add_leave() {
    add("leave", {});
    options_.back().leaves = true;
  }

 private:
  std::vector<Option>& options_;
  std::string group_;
};

// The search leaves out the strategies that the task or the protocol does not accept.
void add_miners(const ExperimentConfig& config, const experiment::MinerGroup& group, std::vector<Option>& options) {
  BuiltIn built_in{options, group.name};
  built_in.add("free_rider", {{{"behavior"}, type("free_rider")}},
               {values("/behavior/sends", {"zeros", "last_update"})});
  built_in.add("copier", {{{"behavior"}, type("copier")}});
  built_in.add("lazy", {{{"behavior"}, type("lazy")}}, {range("/behavior/share", 0.05, 0.95)});
  const Value sometimes = Value::make_object({{"type", "intermittent"}, {"behavior", "free_rider"}});
  built_in.add("intermittent", {{{"behavior"}, sometimes}}, {range("/behavior/share", 0.05, 0.95)});
  // A good record can save copies, or lower the rate of audits.
  if (const auto& checks = config.protocol.verification;
      checks && (checks.make()->maximum_copies() > 1 || config.protocol.reputation))
    built_in.add("free_rider_when_trusted", {{{"behavior"}, sometimes}},
                 {range("/behavior/after_checks", 1, 100, true)});
  if (config.protocol.reputation)
    built_in.add("whitewash", {{{"behavior"}, type("free_rider")}, {{"whitewash"}, true}});
  built_in.add_attack(adversary::Behavior::family());
  built_in.add("identities", {}, {range("/identities", 2, 64, true)});
  built_in.add_leave();
}

void add_validators(const experiment::ValidatorGroupConfig& group, std::vector<Option>& options) {
  BuiltIn built_in{options, group.name};
  built_in.add("lazy", {{{"behavior"}, "lazy"}});
  built_in.add("weight_copier", {{{"behavior"}, type("weight_copier")}}, {values("/behavior/lag", {1, 4, 16})});
  built_in.add("silent", {{{"behavior"}, "silent"}});
  built_in.add_attack(consensus::Rater::family());
  built_in.add_leave();
}

void add_leaders(const ExperimentConfig& config, std::vector<Option>& options) {
  for (const experiment::ValidatorGroupConfig& group : config.validators) {
    BuiltIn built_in{options, group.name};
    built_in.add("never_checks", {{{"as_leader"}, Value::make_object({})}});
    built_in.add("forges", {{{"as_leader"}, Value::make_object({{"forges", "sign_flip"}})}});
  }
}

// Returns null if the objects on the way do not have the keys.
const Value* value_at(const Value& document, const std::string& pointer) {
  const Value* value = &document;
  for (const std::string& key : config::pointer_tokens(pointer)) value = value != nullptr ? value->find(key) : nullptr;
  return value;
}

// What a group does in the config is a deviation like any other. with_group_changes() keeps these fields.
void add_configured(const ExperimentConfig& config, std::vector<Option>& options) {
  const auto add = [&](const auto& groups) {
    for (const auto& group : groups) {
      std::vector<config::Override> kept = honest_changes(group);
      if (kept.empty() || owners_of(config, group.name) == 0) continue;
      for (config::Override& change : kept) change.value = kAsConfigured;
      BuiltIn{options, group.name}.add(kAsConfigured, std::move(kept));
    }
  };
  add(config.miners);
  add(config.validators);
}

// The first value of a rule stands for the present rules. If the config has another number, the search begins there.
void begin_at_present_value(const Value& document, AxisConfig& rule) {
  const Value* const present = value_at(document, rule.pointer);
  Value& first = rule.range ? rule.range->from : rule.values.front();
  const auto is_present = [&](const Value& value) { return value.is_number() && value.number() == present->number(); };
  if (present == nullptr || !present->is_number() || !first.is_number() || is_present(first)) return;
  if (rule.range) {
    first = *present;
    if (present->number() <= 0) rule.range->spacing = config::Spacing::linear;
  } else if (const auto listed = std::ranges::find_if(rule.values, is_present); listed != rule.values.end()) {
    rule.values.erase(rule.values.begin(), listed);
  } else {
    rule.values.insert(rule.values.begin(), *present);
  }
}

}  // namespace

void infer_whole_numbers(const ExperimentConfig& config, AxisConfig& rule) {
  if (!rule.range || rule.range->whole || !rule.range->from.is_number() || !rule.range->to.is_number()) return;
  const auto read = [&](const Value& value) {
    (void)experiment::edit_config(config, {{config::pointer_tokens(rule.pointer), value}});
  };
  const auto [low, high] = std::ranges::minmax(rule.range->from, rule.range->to, {}, &Value::number);
  rule.range->whole = config::is_range_of_whole_numbers(low, high, read).value_or(false);
}

std::vector<std::string> cheating_groups(const ExperimentConfig& config) {
  std::vector<std::string> names;
  const auto add = [&](const auto& groups) {
    for (const auto& group : groups)
      if (!honest_changes(group).empty()) names.push_back(group.name);
  };
  add(config.miners);
  add(config.validators);
  return names;
}

std::vector<Option> options_of(const ExperimentConfig& config) {
  std::vector<Option> options;
  for (const experiment::DeviationConfig& deviation : config.game.deviations)
    options.push_back({.change = deviation, .is_built_in = false, .leaves = false});
  if (!options.empty()) return options;
  for (const experiment::MinerGroup& group : config.miners)
    if (*group.count > 0) add_miners(config, group, options);
  for (const experiment::ValidatorGroupConfig& group : config.validators)
    if (group.count > 0) add_validators(group, options);
  if (experiment::leader_options(config)) add_leaders(config, options);
  add_configured(config, options);
  return options;
}

std::vector<AxisConfig> repairs_of(const ExperimentConfig& config, const RuleLimits& limits) {
  std::vector<AxisConfig> repairs;
  if (config.game.repairs) {
    const Value document = config::parse_json(experiment::resolved_text(config), config.file);
    for (const AxisConfig& rule : *config.game.repairs) begin_at_present_value(document, repairs.emplace_back(rule));
    for (AxisConfig& rule : repairs) infer_whole_numbers(config, rule);
    return repairs;
  }
  const auto& verification = config.protocol.verification;
  if (!verification) {
    std::vector<Value> audits{Value{}};
    for (const double probability : {0.01, 0.02, 0.05, 0.1, 0.2, 0.3, 0.5, 0.7, 1.0})
      audits.push_back(audits_with(probability).value);
    repairs.push_back(values("/protocol/verification", std::move(audits)));
  }
  if (const auto* audit = verification ? verification.options_as<protocol::AuditVerification::Options>() : nullptr)
    if (audit->probability < 1) repairs.push_back(range("/protocol/verification/probability", audit->probability, 1));
  if (const auto* majority =
          verification ? verification.options_as<protocol::MajorityVerification::Options>() : nullptr)
    if (const auto most = std::min<std::uint64_t>(31, config.miner_count()); majority->copies < most)
      repairs.push_back(range("/protocol/verification/copies", std::uint64_t{majority->copies}, most, true));
  if (const auto& slashing = config.incentives.slashing; verification && (!slashing || slashing->wrong_result < 1))
    repairs.push_back(range("/incentives/slashing/wrong_result", slashing ? slashing->wrong_result : 0.0, 1));
  if (experiment::leader_options(config))
    if (const double penalty = config.incentives.slashing.value_or(incentive::SlashingConfig{}).forgery.value_or(0);
        penalty < 1)
      repairs.push_back(range("/incentives/slashing/forgery", penalty, 1));
  const double stake = limits.stake;
  if (const double cost = config.identity.registration_cost; limits.largest_stake / 2 > cost)
    repairs.push_back(range("/identity/registration_cost", cost, std::max(cost, stake / 2)));
  if (const double least = config.identity.minimum_stake; limits.largest_stake > least)
    repairs.push_back(range("/identity/minimum_stake", least, std::max(least, stake)));
  if (config.consensus && config.consensus.make()->ratings()) {
    const std::uint64_t epochs = config.consensus.make()->ratings()->reveal_epochs;
    repairs.push_back(range("/consensus/commit_reveal_epochs", epochs, std::max<std::uint64_t>(epochs, 20), true));
  }
  if (auto emission = emission_rule(config, limits)) repairs.push_back(std::move(*emission));
  return repairs;
}

std::optional<AxisConfig> emission_rule(const ExperimentConfig& config, const RuleLimits& limits) {
  // The range ends at ten times the emission that covers the costs. Ranges have whole numbers only below 2^53.
  constexpr double kTimesTheCosts = 10, kMost = 9e15;
  const std::uint64_t present = config.incentives.emission_per_epoch;
  const double most = std::min(kMost, static_cast<double>(present) * kTimesTheCosts * std::ceil(limits.cost_per_pay));
  if (most <= static_cast<double>(present)) return std::nullopt;
  AxisConfig rule = range("/incentives/emission_per_epoch", present, static_cast<std::uint64_t>(most), true);
  rule.range->spacing = config::Spacing::logarithmic;
  return rule;
}

config::Override audits_with(double probability) {
  return {{"protocol", "verification"}, Value::make_object({{"type", "audit"}, {"probability", probability}})};
}

std::optional<Value> own_number(const ExperimentConfig& config, std::string_view group, const std::string& pointer) {
  const Value document = config::parse_json(experiment::resolved_text(config), config.file);
  for (const char* key : {"miners", "validators"}) {
    const Value* const groups = document.find(key);
    if (groups == nullptr) continue;
    for (const Value& description : groups->array()) {
      const Value *const name = description.find("name"), *const value = value_at(description, pointer);
      if (name != nullptr && name->string() == group && value != nullptr && value->is_number()) return *value;
    }
  }
  return std::nullopt;
}

std::vector<std::vector<config::AxisPoint>> grid_of(const experiment::DeviationConfig& deviation,
                                                    const std::string& place) {
  std::vector<std::vector<config::AxisPoint>> grid{{}};
  for (std::size_t i = 0; i < deviation.axes.size(); ++i) {
    const config::Axis axis = config::make_axis(deviation.axes[i], fmt::format("{}/axes/{}", place, i));
    std::vector<std::vector<config::AxisPoint>> longer;
    for (const auto& points : grid)
      for (const config::AxisPoint& point : axis.points) longer.emplace_back(points).push_back(point);
    grid = std::move(longer);
  }
  return grid;
}

std::vector<config::Override> changes_at(const experiment::DeviationConfig& deviation,
                                         const std::vector<config::AxisPoint>& points) {
  std::vector<config::Override> changes = deviation.set.list;
  for (const config::AxisPoint& point : points)
    changes.insert(changes.end(), point.changes.begin(), point.changes.end());
  return changes;
}

std::optional<Value> value_between(const AxisConfig& axis, const Value& a, const Value& b) {
  if (axis.range) return config::halfway(axis, a, b);
  const auto find = [&](const Value& value) {
    return std::ranges::find(axis.values, config::to_json(value),
                             [](const Value& one) { return config::to_json(one); });
  };
  const auto distance = find(b) - find(a);
  if (std::abs(distance) < 2) return std::nullopt;
  return *(find(a) + distance / 2);
}

ExperimentConfig with_group_changes(const ExperimentConfig& config, std::string_view group,
                                    std::vector<config::Override> changes) {
  const auto place_in = [&](const auto& groups, const char* key) {
    const auto found = std::ranges::find(groups, group, [](const auto& one) -> std::string_view { return one.name; });
    const auto index = static_cast<std::size_t>(found - groups.begin());
    if (found == groups.end()) return std::optional<std::size_t>{};
    for (config::Override& honest : honest_changes(*found)) {
      const auto is_of_field = [&](const config::Override& change) { return change.path.front() == honest.path.front(); };
      if (std::ranges::none_of(changes, is_of_field)) changes.insert(changes.begin(), std::move(honest));
    }
    std::erase_if(changes, [](const config::Override& change) {
      return change.value.is_string() && change.value.string() == kAsConfigured;
    });
    for (config::Override& change : changes) change.path.insert(change.path.begin(), {key, std::to_string(index)});
    return std::optional{index};
  };
  if (place_in(config.miners, "miners")) return experiment::edit_config(config, changes);
  const auto place = place_in(config.validators, "validators");
  STAKEMINE_ASSERT(place.has_value(), "the group exists");
  // A validator that stops evaluating no longer has the costs and settings of evaluation.
  ExperimentConfig idle = config;
  experiment::ValidatorGroupConfig& own = idle.validators[*place];
  own.evaluation.reset();
  own.evaluation_rows.reset();
  own.evaluation_noise = own.evaluation_time_s = own.evaluation_cost = 0;
  idle = experiment::edit_config(idle, changes);
  if (!idle.validators[*place].behavior.make()->evaluates()) return idle;
  return experiment::edit_config(config, changes);
}

void make_honest(ExperimentConfig& config, std::string_view group) {
  ExperimentConfig honest = with_group_changes(config, group, {});
  config.miners = std::move(honest.miners);
  config.validators = std::move(honest.validators);
}

StrategyReport describe(const Option& option, const std::vector<config::AxisPoint>& points) {
  StrategyReport strategy{.name = option.change.name};
  for (const config::AxisPoint& point : points)
    for (const config::Override& change : point.changes)
      strategy.parameters.emplace_back(config::pointer_of(change.path), change.value);
  return strategy;
}

bool operator==(const StrategyReport& a, const StrategyReport& b) {
  const auto same = [](const auto& one, const auto& other) {
    return one.first == other.first && config::to_json(one.second) == config::to_json(other.second);
  };
  return a.name == b.name && std::ranges::equal(a.parameters, b.parameters, same);
}

std::string StrategyReport::text() const {
  if (parameters.size() == 1 && name == "identities" && parameters.front().first == "/identities")
    return fmt::format("splitting into {} identities", config::to_json(parameters.front().second));
  std::string list;
  for (const auto& [pointer, value] : parameters)
    list += fmt::format("{}{} {}", list.empty() ? "" : ", ", config::pointer_tokens(pointer).back(),
                        value.is_string() ? value.string() : config::to_json(value));
  return list.empty() ? name : fmt::format("{} ({})", name, list);
}

std::vector<config::Override> RepairReport::changes() const {
  std::vector<config::Override> all = with;
  const std::vector<std::string> path = config::pointer_tokens(pointer);
  std::erase_if(all, [&](const config::Override& change) { return change.path == path; });
  all.push_back({path, high.value()});
  return all;
}

std::span<const std::pair<std::string_view, Honesty>> enum_names(Honesty) {
  static constexpr std::pair<std::string_view, Honesty> kNames[] = {{"best_response", Honesty::best_response},
                                                                    {"exploitable", Honesty::exploitable},
                                                                    {"undecided", Honesty::undecided}};
  return kNames;
}

}  // namespace stakemine::game

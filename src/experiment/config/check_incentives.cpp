// SPDX-License-Identifier: Apache-2.0
#include "adversary/behavior/behaviors.hpp"
#include "experiment/config/check_config.hpp"
#include "experiment/config/emission_limit.hpp"

#include <algorithm>
#include <string>
#include <vector>

#include <fmt/core.h>

namespace stakemine::experiment {
namespace {

const config::Value kNoLine;

// Names of the groups whose members have stake.
struct Names {
  explicit Names(const ExperimentConfig& config) {
    for (const MinerGroup& group : config.miners) holders.push_back(group.name);
    for (const ValidatorGroupConfig& group : config.validators) holders.push_back(group.name);
    for (const incentive::DelegationConfig& delegation : config.incentives.delegation)
      for (const incentive::DelegatorGroup& group : delegation.delegators) delegators.push_back(group.name);
  }
  [[nodiscard]] bool holds(const std::string& name) const { return std::ranges::find(holders, name) != holders.end(); }
  [[nodiscard]] bool lends(const std::string& name) const {
    return std::ranges::find(delegators, name) != delegators.end();
  }

  std::vector<std::string> holders, delegators;
};

void check_whitewash(const ExperimentConfig& config, config::Reader& reader) {
  const auto miners = reader.enter("miners");
  for (std::size_t index = 0; index < config.miners.size(); ++index) {
    if (!config.miners[index].whitewash || config.protocol.reputation) continue;
    const auto item = reader.enter(index);
    reader.error_at("whitewash", kNoLine, "has no effect without a \"reputation\" in the section \"protocol\"");
  }
}

void check_intermittence(const ExperimentConfig& config, config::Reader& reader) {
  const auto miners = reader.enter("miners");
  for (std::size_t index = 0; index < config.miners.size(); ++index) {
    const auto* options = config.miners[index].behavior.options_as<adversary::Intermittent::Options>();
    if (options == nullptr) continue;
    const auto item = reader.enter(index);
    const auto behavior = reader.enter("behavior");
    if (options->after_checks == 0 || config.protocol.verification) continue;
    reader.error_at(
        "after_checks", kNoLine,
        "is never reached, because updates are not checked; add a \"verification\" to the section \"protocol\"");
  }
}

void check_delegation(const ExperimentConfig& config, const Names& names, config::Reader& reader) {
  const auto list = reader.enter("delegation");
  const auto& all = config.incentives.delegation;
  for (std::size_t index = 0; index < all.size(); ++index) {
    const auto item = reader.enter(index);
    if (!names.holds(all[index].to)) {
      reader.error_at("to", kNoLine, fmt::format("there is no group of miners or validators \"{}\"", all[index].to));
    } else if (std::ranges::count(names.holders, all[index].to) > 1) {
      reader.error_at("to", kNoLine,
                      fmt::format("several groups have the name \"{}\"; names must be unique", all[index].to));
    }
    for (std::size_t earlier = 0; earlier < index; ++earlier)
      if (all[earlier].to == all[index].to)
        reader.error_at("to", kNoLine,
                        fmt::format("\"{}\" already has delegators; put all of them into one entry", all[index].to));
    const auto groups = reader.enter("delegators");
    for (std::size_t group = 0; group < all[index].delegators.size(); ++group) {
      const std::string& name = all[index].delegators[group].name;
      if (!names.holds(name) && std::ranges::count(names.delegators, name) == 1) continue;
      const auto entry = reader.enter(group);
      reader.error_at("name", kNoLine,
                      fmt::format("another group also has the name \"{}\"; names must be unique", name));
    }
  }
}

void check_withdrawals(const ExperimentConfig& config, const Names& names, config::Reader& reader) {
  const incentive::IncentivesConfig& incentives = config.incentives;
  const auto list = reader.enter("withdrawals");
  for (std::size_t index = 0; index < incentives.withdrawals.size(); ++index) {
    const incentive::WithdrawalConfig& withdrawal = incentives.withdrawals[index];
    const auto item = reader.enter(index);
    if (!names.holds(withdrawal.group) && !names.lends(withdrawal.group))
      reader.error_at("group", kNoLine, fmt::format("there is no group \"{}\"", withdrawal.group));
    if (withdrawal.round > config.rounds)
      reader.error_at("round", kNoLine, fmt::format("is after the end of the run; expected at most {}", config.rounds));
  }
}

// A run that may end early gets a warning instead.
void check_emissions(const ExperimentConfig& config, config::Reader& reader) {
  if (config.stop_when || (config.privacy && config.privacy->budget)) return;
  const auto section = reader.enter("incentives");
  if (const std::string excess = excess_of_emissions(config, config.rounds); !excess.empty())
    reader.error_at("emission_per_epoch", kNoLine, excess);
}

}  // namespace

void check_incentives(const ExperimentConfig& config, config::Reader& reader) {
  check_whitewash(config, reader);
  check_intermittence(config, reader);
  check_emissions(config, reader);
  if (config.incentives.delegation.empty() && config.incentives.withdrawals.empty()) return;
  const Names names{config};
  const auto section = reader.enter("incentives");
  check_delegation(config, names, reader);
  check_withdrawals(config, names, reader);
}

}  // namespace stakemine::experiment

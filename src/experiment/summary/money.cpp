// SPDX-License-Identifier: Apache-2.0
#include "stakemine/statistics/statistics.hpp"

#include "core/tree_sum.hpp"
#include "experiment/run/network_run.hpp"
#include "incentive/agreement.hpp"

#include <algorithm>
#include <cmath>

namespace stakemine::experiment {
namespace {

std::optional<Agreement> agreement(const std::vector<double>& pay, const incentive::RankCorrelation& correlation,
                                   const std::vector<double>& other) {
  const auto is_positive = [](double value) { return value > 0; };
  if (std::ranges::none_of(pay, is_positive) || std::ranges::none_of(other, is_positive)) return std::nullopt;
  std::vector<double> shares = other;
  for (double& share : shares) share = std::max(0.0, share);  // negative contributions deserve no pay
  return Agreement{.distance = incentive::share_distance(pay, shares), .rank_correlation = correlation.with(other)};
}

std::vector<GroupPay> pay_by_group(const MinerTable& miners, const std::vector<double>& pay) {
  constexpr std::size_t kMostGroups = 30;
  const double all_work = tree_sum(miners.shards_done), all_pay = tree_sum(pay);
  std::vector<GroupPay> groups;
  if (miners.group_names.size() < 2 || miners.group_names.size() > kMostGroups || all_work <= 0 || all_pay <= 0)
    return groups;
  for (const std::string& name : miners.group_names) groups.push_back({.group = name});
  for (std::size_t miner = 0; miner < miners.size(); ++miner) {
    groups[miners.group[miner]].work += miners.shards_done[miner] / all_work;
    groups[miners.group[miner]].pay += pay[miner] / all_pay;
  }
  return groups;
}

std::vector<double> absolute(std::vector<double> values) {
  for (double& value : values) value = std::abs(value);
  return values;
}

// Converts tokens to units of money.
std::uint64_t money_of(double tokens) {
  constexpr double kUnits = 1e9, kMaximum = 0x1p63;
  return static_cast<std::uint64_t>(std::llround(std::min(kUnits * tokens, kMaximum - 1024)));
}

// The indices of a group's delegators in a pool.
struct Place {
  std::uint32_t first = 0, count = 0;
};

Place place_of(std::string_view name, const protocol::Population& population, std::uint32_t pool) {
  const auto& names = population.delegator_groups;
  const auto index = static_cast<std::uint32_t>(std::ranges::find(names, name) - names.begin());
  const auto [first, last] = std::ranges::equal_range(population.delegated[pool].group, index);
  return {.first = static_cast<std::uint32_t>(first - population.delegated[pool].group.begin()),
          .count = static_cast<std::uint32_t>(last - first)};
}

}  // namespace

incentive::PayrollSetup payroll_setup(const ExperimentConfig& config, const protocol::Population& population,
                                      const incentive::RewardRule& reward) {
  const incentive::IncentivesConfig& incentives = config.incentives;
  incentive::PayrollSetup setup{.rule = &reward,
                                .emission_per_epoch = incentives.emission_per_epoch,
                                .rounds_per_epoch = incentives.rounds_per_epoch.value_or(1),
                                .unpaid = incentives.unpaid,
                                .compound = incentives.compound,
                                .fee = incentives.fee,
                                .slashing = incentives.slashing,
                                .registration_cost = money_of(config.identity.registration_cost),
                                .unbonding_rounds = incentives.unbonding_rounds,
                                .emission_schedule = incentives.emission_schedule.make(),
                                .vesting_epochs = incentives.vesting_epochs};
  if (config.consensus)
    if (const auto ratings = config.consensus.make()->ratings()) setup.rounds_per_epoch = ratings->rounds_per_epoch;
  if (const IdentityConfig& identity = config.identity; identity.registration_cost > 0 || identity.minimum_stake > 0) {
    setup.needed_stake.resize(population.size() + population.validators.size());
    std::fill_n(setup.needed_stake.begin(), population.size(), population.stake.units_of(identity.minimum_stake));
    for (std::size_t miner = 0; miner < population.refused.size(); ++miner)
      if (population.refused[miner] != 0) setup.needed_stake[miner] = incentive::PayrollSetup::kUnreachable;
  }
  for (const double tokens : population.registration_paid) setup.first_registrations += money_of(tokens);
  for (const double tokens : population.refused_stake) setup.refused_stake += money_of(tokens);
  for (const protocol::DelegatedStake& delegated : population.delegated)
    setup.pools.push_back({.holder = delegated.holder, .commission = delegated.commission, .stakes = delegated.units});
  for (const incentive::WithdrawalConfig& withdrawal : incentives.withdrawals) {
    for (const protocol::PopulationGroup& group : population.groups)
      if (group.name == withdrawal.group)
        setup.withdrawals.push_back(
            {.first = group.first, .count = group.count, .round = withdrawal.round, .share = withdrawal.share});
    for (const protocol::ValidatorGroup& group : population.validators.groups)
      if (group.name == withdrawal.group)
        setup.withdrawals.push_back({.first = population.size() + group.first,
                                     .count = group.count,
                                     .round = withdrawal.round,
                                     .share = withdrawal.share});
    for (std::uint32_t pool = 0; pool < population.delegated.size(); ++pool)
      if (const Place place = place_of(withdrawal.group, population, pool); place.count > 0)
        setup.delegator_withdrawals.push_back({.pool = pool,
                                               .first = place.first,
                                               .count = place.count,
                                               .round = withdrawal.round,
                                               .share = withdrawal.share});
  }
  return setup;
}

MoneyReport report_money(const NetworkRun& run, const MinerTable& miners) {
  const std::vector<double> pay(miners.reward.begin(), miners.reward.end());
  MoneyReport report{.ledger = run.ledger,
                     .flows = run.flows,
                     .stakes_moved = !miners.stake_at_end.empty(),
                     .stake_at_end = incentive::fairness_figures(miners.stake_at_end),
                     .pay_work = std::nullopt,
                     .pay_stake = std::nullopt,
                     .pay_contribution = std::nullopt,
                     .groups = pay_by_group(miners, pay),
                     .contribution_error = std::nullopt,
                     .evaluations = run.evaluations};
  for (std::size_t kind = 0; kind < incentive::kOffenceNames.size(); ++kind)
    if (const std::uint64_t count = run.flows.offences_by_kind[kind]; count > 0)
      report.by_offence.push_back(
          {std::string{incentive::kOffenceNames[kind]}, count, run.flows.slashed_by_kind[kind]});
  const incentive::RankCorrelation correlation{pay};
  report.pay_work = agreement(pay, correlation, miners.shards_done);
  report.pay_stake = agreement(pay, correlation, miners.stake);
  if (!miners.contribution.empty()) report.pay_contribution = agreement(pay, correlation, miners.contribution);
  if (!miners.contribution_error.empty()) {
    const double usual = statistics::median(absolute(miners.contribution));
    if (usual > 0) report.contribution_error = statistics::median(miners.contribution_error) / usual;
  }
  return report;
}

}  // namespace stakemine::experiment

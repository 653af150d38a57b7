// SPDX-License-Identifier: Apache-2.0
#include "stakemine/statistics/statistics.hpp"

#include "core/tree_sum.hpp"
#include "experiment/run/network_run.hpp"
#include "incentive/token.hpp"

#include <algorithm>

namespace stakemine::experiment {
namespace {

bool is_honest(const protocol::ValidatorGroup& group, const protocol::Population& miners) {
  if (group.as_leader || group.rater->voting() != consensus::VotingBehavior::faithful) return false;
  return group.rater->evaluates() || group.rater->rates_all() ||
         (group.favoured && miners.groups[*group.favoured].behavior->is_honest());
}

// Converts units of stake to units of money, so that pay can be divided by stake.
double stake_as_money(const stake::StakeTable& table, std::uint64_t units) {
  double money = static_cast<double>(units);
  for (int decimals = table.decimals; decimals < stake::StakeTable::kMaximumDecimals; ++decimals) money *= 10;
  return money;
}

void add_leaders(const protocol::ValidatorPopulation& validators, const protocol::LeaderTotals& totals,
                 QuorumReport& report) {
  report.has_leaders = true;
  report.forgeries_committed = totals.forgeries_committed;
  report.forgeries_rejected = totals.forgeries_rejected;
  LeaderReport& leaders = report.leaders;
  leaders = {.void_rounds = totals.void_rounds,
             .timeouts = totals.timeouts,
             .checks = totals.checks,
             .extra_s = totals.extra_s,
             .extra_bytes = totals.extra_bytes};
  for (std::uint32_t v = 0; v < validators.size(); ++v)
    leaders.check_cost += validators.group_of(v).evaluation_cost * static_cast<double>(totals.checked_updates[v]);
  leaders.check_cost /= incentive::kUnitsPerToken;
  for (const protocol::CensoredWork& work : totals.censored) {
    leaders.censored.push_back({work.leader, work.group, work.shards});
    leaders.censored_shards += work.shards;
  }
}

}  // namespace

std::optional<ConsensusReport> report_consensus(const Network& network, const NetworkRun& run) {
  const protocol::Population& miners = network.population;
  const protocol::ValidatorPopulation& validators = miners.validators;
  if (run.validator_totals.epochs == 0) return std::nullopt;
  ConsensusReport report;
  report.type = network.config.consensus.name();
  report.epochs = run.validator_totals.epochs;
  report.validators = validators.size();
  if (const auto ratings = network.config.consensus.make()->ratings(); ratings && ratings->yuma.kappa != 0.5)
    report.kappa = ratings->yuma.kappa;
  double miner_pay = 0, honest_pay = 0, validator_pay = 0, all_stake = 0, honest_validator_pay = 0,
         honest_validator_stake = 0;
  for (MinerIndex miner = 0; miner < miners.size(); ++miner) {
    const auto pay = static_cast<double>(run.rewards[miner]);
    miner_pay += pay;
    if (!miners.behavior(miner).is_honest()) continue;
    honest_pay += pay;
    if (run.shards[miner] == 0) continue;
    ++report.honest_miners;
    if (pay == 0) ++report.unpaid_honest_miners;
  }
  const double epochs = static_cast<double>(report.epochs);
  double awaited_ratings = 0, arrived_ratings = 0;
  for (const protocol::ValidatorGroup& group : validators.groups) {
    ValidatorGroupReport& one = report.groups.emplace_back();
    one.name = group.name;
    one.behavior = group.rater_name;
    for (const auto& [name, method] : enum_names(group.evaluation))
      if (group.rater->evaluates() && method == run.rating_methods[report.groups.size() - 1]) one.evaluation = name;
    one.count = group.count;
    if (group.sample && *group.sample < miners.size()) one.sample = *group.sample;
    double pay = 0, stake = 0, arrived = 0;
    for (std::uint32_t v = group.first; v < group.first + group.count; ++v) {
      pay += static_cast<double>(run.validator_rewards[v]);
      stake += stake_as_money(miners.stake, validators.stake_units[v]);
      arrived += static_cast<double>(run.validator_totals.arrived[v]);
      one.trust += run.validator_totals.trust[v];
      one.evaluated += run.validator_totals.evaluated[v];
      if (run.leaders) one.evaluated += run.leaders->checked_updates[v];
    }
    const double times = epochs * static_cast<double>(group.count);
    one.trust = times > 0 ? one.trust / times : 0;
    one.ratings_arrived = times > 0 ? arrived / times : 0;
    if (group.rater->voting() != consensus::VotingBehavior::silent) awaited_ratings += times;
    arrived_ratings += arrived;
    one.stake_share = stake;
    one.pay_share = pay;
    one.pay_per_stake = stake > 0 ? pay / stake : 0;
    one.profit_per_stake = stake > 0 ? (pay - group.evaluation_cost * static_cast<double>(one.evaluated)) / stake : 0;
    all_stake += stake;
    if (group.rater->evaluates() && group.rater->voting() == consensus::VotingBehavior::faithful) {
      honest_validator_pay += pay;
      honest_validator_stake += stake;
    }
    validator_pay += pay;
    if (is_honest(group, miners)) honest_pay += pay;
  }
  for (ValidatorGroupReport& group : report.groups) {
    if (honest_validator_pay > 0)
      group.pay_against_honest = group.pay_per_stake / (honest_validator_pay / honest_validator_stake);
    group.stake_share = all_stake > 0 ? group.stake_share / all_stake : 0;
    group.pay_share = validator_pay > 0 ? group.pay_share / validator_pay : 0;
  }
  if (epochs > 0) report.missed_ratings = awaited_ratings > 0 ? 1 - arrived_ratings / awaited_ratings : 1;
  const double all_pay = miner_pay + validator_pay;
  report.validators_share = all_pay > 0 ? validator_pay / all_pay : 0;
  report.honest_share = all_pay > 0 ? honest_pay / all_pay : 0;
  return report;
}

std::optional<QuorumReport> report_quorum(const Network& network, const NetworkRun& run) {
  if (!run.commits) return std::nullopt;
  const protocol::ValidatorPopulation& validators = network.population.validators;
  QuorumReport report{.validators = validators.size(),
                      .byzantine_stake_share = 0,
                      .committed = run.commits->committed,
                      .uncommitted = run.commits->uncommitted,
                      .forged = run.commits->forged,
                      .attempts = run.commits->attempts,
                      .timeouts = run.commits->timeouts,
                      .equivocations = run.commits->equivocations,
                      .safety_violations = run.commits->violations,
                      .latency_mean_s = std::nullopt,
                      .latency_median_s = std::nullopt,
                      .latency_largest_s = std::nullopt};
  if (run.leaders) add_leaders(validators, *run.leaders, report);
  double all = 0, byzantine = 0;
  for (std::uint32_t v = 0; v < validators.size(); ++v) {
    const auto stake = static_cast<double>(validators.stake_units[v]);
    all += stake;
    const protocol::ValidatorGroup& group = validators.group_of(v);
    if (group.as_leader || group.rater->voting() != consensus::VotingBehavior::faithful) byzantine += stake;
  }
  if (all > 0) report.byzantine_stake_share = byzantine / all;
  std::vector<double> latencies;
  for (const RoundRecord& round : run.rounds)
    if (const auto latency_s = round["commit_latency_s"]) latencies.push_back(*latency_s);
  report.latency_mean_s = run.totals["commit_latency_s"].mean();
  if (!report.latency_mean_s) return report;
  report.latency_largest_s = run.totals["commit_latency_s"].maximum;
  // The kept rounds give the exact median only if they are all.
  report.latency_median_s =
      run.rounds.size() < run.totals.rounds() ? run.median_commit_latency_s : statistics::median(latencies);
  return report;
}

}  // namespace stakemine::experiment

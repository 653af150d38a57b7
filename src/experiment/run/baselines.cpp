// SPDX-License-Identifier: Apache-2.0
#include "stakemine/config/description.hpp"
#include "stakemine/experiment/population.hpp"

#include "experiment/run/network_run.hpp"

#include <algorithm>

#include <fmt/core.h>

namespace stakemine::experiment {
namespace {

constexpr std::string_view kWithout = "without ";

Baseline baseline(std::string name, const std::string& rule, const RunResult& run) {
  Baseline result;
  result.name = std::move(name);
  result.aggregation = rule;
  for (const RoundRecord& round : run.rounds) {
    result.rounds.push_back(round.round);
    if (const auto accuracy = round["test_accuracy"]) result.accuracy_by_round.push_back(*accuracy);
    if (const auto loss = round["train_loss"]) result.loss_by_round.push_back(*loss);
  }
  result.train_loss = run.summary.train_loss;
  result.test_accuracy = run.summary.test_accuracy;
  return result;
}

// The attackers' share of a column's sum.
template <class T>
double share_of(const std::vector<T>& column, const std::vector<bool>& dishonest) {
  double held = 0, total = 0;
  for (std::size_t miner = 0; miner < column.size(); ++miner) {
    total += static_cast<double>(column[miner]);
    if (dishonest[miner]) held += static_cast<double>(column[miner]);
  }
  return total > 0 ? held / total : 0;
}

Variant all_honest(const Network& network) {
  Variant variant{.name = "nobody attacks"};
  for (std::size_t group = 0; group < network.population.groups.size(); ++group)
    if (!network.population.groups[group].behavior->is_honest())
      variant.edits.push_back({{"miners", std::to_string(group), "behavior"}, "honest"});
  return variant;
}

// The assumed hostile weight stays the same. If none is configured, it is the attackers' actual weight.
std::optional<double> assumed_share(const aggregation::AggregationConfig& config, double attackers) {
  constexpr double kLimit = 0.5, kBelowIt = 0.49;
  if (config.byzantine_weight) return std::nullopt;
  const double share = config.byzantine_share.value_or(std::min(attackers, kBelowIt));
  return share < kLimit ? share : kBelowIt;
}

Variant attacked_under(const std::string& rule, const aggregation::AggregationConfig& config,
                       std::optional<double> share) {
  Variant variant{.name = "attacked under " + rule, .edits = {{{"aggregation", "type"}, rule}}};
  for (const auto& option : config.rule.info().options->fields())
    variant.edits.push_back({{"aggregation", option->name()}, nullptr});
  variant.edits.push_back({{"aggregation", "pre"}, nullptr});
  if (share) variant.edits.push_back({{"aggregation", "byzantine_share"}, *share});
  return variant;
}

void add_attack_baselines(const Network& network, const SimulateOptions& options, AttackReport& report) {
  const ExperimentConfig& config = network.config;
  std::vector<std::string> rules{config.aggregation.rule.name()};
  std::vector<Variant> variants{all_honest(network)};
  const std::optional<double> share = assumed_share(config.aggregation, report.weight_share);
  for (const char* rule : {"mean", "trimmed_mean"}) {
    if (rules.front() == rule) continue;
    rules.emplace_back(rule);
    variants.push_back(attacked_under(rule, config.aggregation, share));
    // Both need the rule "mean". What is learned does not depend on the type of exchange.
    if (config.privacy) variants.back().edits.push_back({{"privacy"}, nullptr});
    if (config.exchange.is_direct()) variants.back().edits.push_back({{"exchange", "type"}, "hub"});
  }
  for (Variant& variant : variants) variant.edits.push_back({{"runtime", "clock"}, "virtual"});
  run_variants(config, network.task, variants, {&config.seed, 1}, options,
               [&](std::size_t index, std::uint64_t, const RunResult& other) {
                 report.baselines.push_back(baseline(variants[index].name, rules[index], other));
                 report.baselines.back().attacked = index > 0;
                 if (index > 0 && rules[index] != "mean" && share != config.aggregation.byzantine_share)
                   report.baselines.back().byzantine_share = share;
               });
  const Baseline &own = report.baselines[0], &unharmed = report.baselines[1];
  if (own.test_accuracy) report.accuracy_damage = *unharmed.test_accuracy - *own.test_accuracy;
  if (own.train_loss) report.loss_damage = *own.train_loss - *unharmed.train_loss;
}

// One variant without any faults and, if there are several kinds of faults, one without each kind.
std::vector<Variant> fault_variants(const network::FaultsConfig& faults) {
  std::vector<Variant> variants;
  const auto leave_out = [&](std::string kind, bool is_configured) {
    if (!is_configured) return;
    variants.push_back({.name = std::string{kWithout} + kind, .edits = {{{"faults", kind}, nullptr}}});
    std::ranges::replace(variants.back().name, '_', ' ');
  };
  const auto happens = [](const auto& fault) { return fault.rate > 0 || !fault.windows.empty(); };
  leave_out("loss", happens(faults.loss));
  leave_out("duplicates", happens(faults.duplicates));
  leave_out("reordering", happens(faults.reordering));
  leave_out("churn", !faults.churn.empty());
  leave_out("partitions", !faults.partitions.empty());
  leave_out("hub_outage", !faults.hub_outage.empty());
  if (variants.size() == 1) variants.clear();
  variants.insert(variants.begin(), {.name = std::string{kWithout} + "any fault", .edits = {{{"faults"}, nullptr}}});
  return variants;
}

}  // namespace

std::optional<AttackReport> report_attack(const Network& network, const RunResult& run,
                                          const SimulateOptions& options) {
  const protocol::Population& population = network.population;
  AttackReport report;
  std::vector<bool> dishonest(population.size());
  for (MinerIndex miner = 0; miner < population.size(); ++miner) {
    dishonest[miner] = !population.behavior(miner).is_honest();
    if (dishonest[miner]) ++report.attackers;
  }
  if (report.attackers == 0) return std::nullopt;
  for (const protocol::PopulationGroup& group : population.groups)
    if (!group.behavior->is_honest() && group.count > 0) {
      report.behaviors.push_back(fmt::format("{}: {}", group.name, group.behavior_name));
      report.knowledge.emplace_back(group.behavior->data() == adversary::VisibleData::all_data
                                        ? "all data"
                                        : adversary::describe_knowledge(group.behavior->knowledge()));
    }
  report.stake_share = share_of(population.stake.units, dishonest);
  report.work_share = share_of(run.miners.shards, dishonest);
  report.reward_share = share_of(run.miners.reward, dishonest);
  report.weight_share = run.totals["attacker_weight_share"].mean().value_or(0);
  report.rejected_share = run.totals["attack_rejected"].mean();
  report.honest_rejected_share = run.totals["honest_rejected"].mean();
  report.let_through = run.totals["attack_let_through"].mean();
  if (!run.rounds.empty()) report.targeted_success_rate = run.rounds.back()["attack_success"];

  report.baselines.push_back(baseline("this run", network.config.aggregation.rule.name(), run));
  report.baselines.back().attacked = true;
  const bool is_complete = run.summary.rounds == network.config.rounds;
  if (!run.parameters.empty() && network.config.report.attack_baselines && is_complete)
    add_attack_baselines(network, options, report);
  return report;
}

std::vector<FaultBaseline> report_fault_costs(const Network& network, const RunResult& run,
                                              const SimulateOptions& options) {
  const ExperimentConfig& config = network.config;
  std::vector<FaultBaseline> baselines;
  if (!config.report.fault_baselines || !config.faults.any() || run.summary.rounds != config.rounds) return baselines;
  const std::vector<Variant> variants = fault_variants(config.faults);
  run_variants(config, network.task, variants, {&config.seed, 1}, options,
               [&](std::size_t index, std::uint64_t, const RunResult& other) {
                 const Summary& summary = other.summary;
                 baselines.push_back({variants[index].name.substr(kWithout.size()), summary.virtual_time_s,
                                      summary.train_loss, summary.test_accuracy});
               });
  return baselines;
}

}  // namespace stakemine::experiment

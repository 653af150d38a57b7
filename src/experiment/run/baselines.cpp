// SPDX-License-Identifier: Apache-2.0
#include "stakemine/config/changes.hpp"
#include "stakemine/core/error.hpp"
#include "stakemine/experiment/judgement.hpp"

#include "aggregation/rule/rules.hpp"
#include "experiment/config/defaults.hpp"
#include "experiment/config/protocol_defaults.hpp"
#include "experiment/run/network_run.hpp"
#include "experiment/run/population.hpp"
#include "input/json/json.hpp"

#include <algorithm>
#include <cmath>

#include <fmt/core.h>

namespace stakemine::experiment {
namespace {

constexpr std::string_view kWithout = "without ";

Baseline baseline(std::string name, const std::string& rule, const RunResult& run) {
  Baseline result;
  result.name = std::move(name);
  result.aggregation = rule;
  for (const RoundRecord& round : run.rounds) {
    if (round["parameter_norm"]) result.rounds.push_back(round.round);  // The round was evaluated.
    if (const auto accuracy = round["test_accuracy"]) result.accuracy_by_round.push_back(*accuracy);
    if (const auto loss = round["train_loss"]) result.loss_by_round.push_back(*loss);
  }
  result.train_loss = run.summary.train_loss;
  result.test_accuracy = run.summary.test_accuracy;
  result.test_rmse = run.summary.test_rmse;
  if (!run.rounds.empty()) result.targeted_success_rate = run.rounds.back()["attack_success"];
  result.rounds_without_update = run.summary.rounds_without_update;
  result.failure = run.summary.failure;
  if (run.summary.scores) result.test_auc = run.summary.scores->figures.auc;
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

// The share that a robust rule must assume: that of the config, but at least the attackers' largest in any round. It
// has three decimals, so that an advice can state it exactly.
double needed_share(const aggregation::AggregationConfig& config, const RunResult& run) {
  constexpr double kBelowHalf = 0.49, kSteps = 1000, kRounding = 1e-9;
  const double largest = std::ceil(kSteps * run.totals["attacker_weight_share"].maximum - kRounding) / kSteps;
  return std::min(kBelowHalf, std::max({0.0, largest, config.byzantine_share.value_or(0)}));
}

// A run of the same attack under another rule.
struct OtherRule {
  std::string rule;
  std::optional<double> share;
  Variant variant;
};

OtherRule attacked_under(const ExperimentConfig& config, const std::string& rule, std::optional<double> share) {
  config::Value section = config::Value::make_object({{"type", rule}});
  if (share) section.set("byzantine_share", *share);
  for (const auto& [name, source] : enum_names(aggregation::WeightSource{}))
    if (source == config.aggregation.weighting) section.set("weighting", std::string{name});
  Variant variant{.name = "attacked under " + rule, .edits = {{{"aggregation"}, std::move(section)}}};
  // Keep the buffer, whose default follows the rule, so that all runs have equally many updates.
  if (config.protocol.is_asynchronous())
    variant.edits.push_back({{"protocol", "asynchronous", "buffer"}, buffer_size(config)});
  return {.rule = rule, .share = share, .variant = std::move(variant)};
}

bool is_legal_variant(const ExperimentConfig& config, const Variant& variant) {
  try {
    (void)vary_config(config, variant);
  } catch (const UserError&) {
    return false;
  }
  return true;
}

// Rules that the config's privacy does not allow are left out, since a run without privacy would prove nothing.
// So are those for which the asynchronous buffer is too small.
std::vector<OtherRule> other_rules(const ExperimentConfig& config, const RunResult& run) {
  const auto& own = config.aggregation.rule;
  const double share = needed_share(config.aggregation, run);
  const bool assumed_too_little = !judge(run.summary).is_usable() && share > config.aggregation.byzantine_share;
  std::vector<OtherRule> rules;
  if (!own.is<aggregation::Mean>()) rules.push_back(attacked_under(config, "mean", std::nullopt));
  if (!own.is<aggregation::TrimmedMean>() || assumed_too_little)
    rules.push_back(attacked_under(config, "trimmed_mean", share));
  if (config.privacy || config.protocol.is_asynchronous())
    std::erase_if(rules, [&](const OtherRule& other) { return !is_legal_variant(config, other.variant); });
  return rules;
}

void add_attack_baselines(const Network& network, const RunResult& run, const SimulateOptions& options,
                          AttackReport& report) {
  const ExperimentConfig& config = network.config;
  const std::vector<OtherRule> others = other_rules(config, run);
  std::vector<Variant> variants{all_honest(network)};
  for (const OtherRule& other : others) variants.push_back(other.variant);
  for (Variant& variant : variants) variant.edits.push_back({{"runtime", "clock"}, "virtual"});
  const auto add = [&](std::size_t index, std::uint64_t, const RunResult& result) {
    Baseline& added =
        report.baselines.emplace_back(baseline(variants[index].name, config.aggregation.rule.name(), result));
    if (run.summary.scores)
      if (const auto scores = network.task->final_model(result.parameters, {}).scores)
        added.test_auc = scores->figures.auc;
    if (index == 0) return;
    const OtherRule& other = others[index - 1];
    added.attacked = true;
    added.aggregation = other.rule;
    if (other.share != config.aggregation.byzantine_share) added.byzantine_share = other.share;
    for (const config::Override& edit : other.variant.edits)
      added.changes.push_back(config::pointer_of(edit.path) + "=" + config::to_json(edit.value));
    // This run has the rounds of the main run, whenever it meets the condition.
    if (const auto& stop = run.summary.stop_when)
      added.changes.push_back(stop->reached ? fmt::format("/stop_when=round >= {}", run.summary.rounds)
                                            : "/stop_when=null");
  };
  run_variants(config, network.task, variants, {&config.seed, 1}, options, add);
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
  if (!run.parameters.empty() && !run.work && network.config.report.attack_baselines && has_all_rounds(run.summary))
    add_attack_baselines(network, run, options, report);
  return report;
}

std::vector<FaultBaseline> report_fault_costs(const Network& network, const RunResult& run,
                                              const SimulateOptions& options) {
  const ExperimentConfig& config = network.config;
  std::vector<FaultBaseline> baselines;
  if (!config.report.fault_baselines || !config.faults.any() || !has_all_rounds(run.summary)) return baselines;
  std::vector<Variant> variants = fault_variants(config.faults);
  if (retries_only_after_leaves(config))
    for (Variant& variant : variants) variant.edits.push_back({config::pointer_tokens(kNoticeLeaveKey), true});
  run_variants(config, network.task, variants, {&config.seed, 1}, options,
               [&](std::size_t index, std::uint64_t, const RunResult& other) {
                 const Summary& summary = other.summary;
                 baselines.push_back({variants[index].name.substr(kWithout.size()), summary.virtual_time_s,
                                      summary.train_loss, summary.test_accuracy});
               });
  return baselines;
}

}  // namespace stakemine::experiment

// SPDX-License-Identifier: Apache-2.0
#include "stakemine/core/assert.hpp"
#include "stakemine/core/digest.hpp"
#include "stakemine/experiment/judgement.hpp"
#include "stakemine/incentive/fairness.hpp"
#include "stakemine/statistics/statistics.hpp"

#include "core/byte_count.hpp"
#include "core/tree_sum.hpp"
#include "engine/workers.hpp"
#include "experiment/config/stop_condition.hpp"
#include "experiment/run/network_run.hpp"
#include "experiment/summary/approximation_warnings.hpp"
#include "experiment/summary/coordinator_load.hpp"
#include "experiment/summary/cost.hpp"
#include "experiment/summary/honest_losses.hpp"
#include "experiment/summary/median_miner.hpp"
#include "experiment/summary/median_time.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <functional>
#include <limits>
#include <numeric>

#include <fmt/core.h>

namespace stakemine::experiment {
namespace {

template <class T>
Concentration concentration(const std::vector<T>& amounts) {
  return incentive::fairness_figures(std::vector<double>(amounts.begin(), amounts.end()));
}

MinerTable miner_table(const protocol::Population& population, NetworkRun& run) {
  MinerTable table;
  for (const protocol::PopulationGroup& group : population.groups) {
    table.group_names.push_back(group.name);
    table.behavior_names.push_back(group.behavior_name);
  }
  table.group = population.group;
  table.names = population.names;
  table.stake.resize(population.size());
  for (MinerIndex miner = 0; miner < population.size(); ++miner) table.stake[miner] = population.stake.tokens(miner);
  table.speed_flops = population.speed_flops;
  table.latency_s.assign(population.latency_s.begin(), population.latency_s.begin() + population.size());
  table.bandwidth_bps.assign(population.bandwidth_bps.begin(), population.bandwidth_bps.begin() + population.size());
  table.shards = run.shards;
  table.shards_done = std::move(run.shards_done);
  table.quota = std::move(run.quota);
  table.results = std::move(run.results);
  table.compute_s = std::move(run.compute_s);
  table.reward = run.rewards;
  table.vesting = std::move(run.vesting);
  if (run.flows.slashed > 0) {
    const double units_of_token = std::pow(10.0, population.stake.decimals);
    for (MinerIndex miner = 0; miner < population.size(); ++miner) table.slashed.push_back(run.slashed[miner] / units_of_token);
  }
  if (!run.stakes_at_end.empty()) {
    const stake::StakeTable at_end{run.stakes_at_end, population.stake.decimals};
    for (MinerIndex miner = 0; miner < population.size(); ++miner) table.stake_at_end.push_back(at_end.tokens(miner));
  }
  if (!population.work_cost.empty())
    table.profit.assign(run.holders.profit.begin(), run.holders.profit.begin() + population.size());
  table.contribution = run.contributions;
  table.contribution_error = run.contribution_errors;
  table.reputation = run.reputations;
  table.selected = std::move(run.selected);
  if (run.privacy) table.epsilon = run.privacy->epsilons;
  if (!population.delegated.empty()) table.delegated.resize(population.size());
  for (const protocol::DelegatedStake& delegated : population.delegated) {
    if (delegated.holder >= population.size()) continue;
    const std::uint64_t units = std::accumulate(delegated.units.begin(), delegated.units.end(), std::uint64_t{0});
    table.delegated[delegated.holder] = stake::StakeTable{{units}, population.stake.decimals}.tokens(0);
  }
  return table;
}

std::vector<ValidatorRow> validator_rows(const protocol::Population& population, const NetworkRun& run) {
  const protocol::ValidatorPopulation& validators = population.validators;
  const stake::StakeTable stakes{validators.stake_units, population.stake.decimals};
  std::vector<ValidatorRow> rows;
  for (std::uint32_t validator = 0; validator < validators.size(); ++validator)
    rows.push_back({.group = validators.group_of(validator).name,
                    .behavior = validators.group_of(validator).rater_name,
                    .stake = stakes.tokens(validator),
                    .reward = run.validator_rewards[validator]});
  return rows;
}

// A `slowdown` below 1 lets a miner do more than its speed allows. Returns what the miners would have done at their
// nominal speeds in the time in which they computed; unlimited if they have no slowdown.
double flop_at_nominal_speed(const ExperimentConfig& config, const NetworkRun& run, const RunResult& result,
                             std::vector<double> speeds) {
  const auto is_steady = [](const MinerGroup& group) { return group.slowdown.name() == MinerGroup::no_slowdown().name(); };
  if (std::ranges::all_of(config.miners, is_steady)) return std::numeric_limits<double>::infinity();
  for (std::size_t miner = 0; miner < speeds.size(); ++miner) {
    const double idle_s = run.idle_cores_s.empty() ? 0 : run.idle_cores_s[miner];
    speeds[miner] *= std::min(result.miners.compute_s[miner] - idle_s, result.summary.virtual_time_s);
  }
  return tree_sum(speeds);
}

// Each part sorts all miners, so large networks compute the parts on several threads.
void report_distributions(const Network& network, const NetworkRun& run, RunResult& result) {
  constexpr std::uint32_t kManyMiners = 10'000;
  Summary& summary = result.summary;
  const std::array<std::function<void()>, 5> parts{
      [&] { summary.money = report_money(run, result.miners); },
      [&] { summary.stake = concentration(network.population.stake.units); },
      [&] { summary.rewards = concentration(run.rewards); },
      [&] { summary.work_share = concentration(run.shards); },
      [&] {
        if (!run.hub || summary.virtual_time_s <= 0 || !run.has_work) return;
        const std::vector<double> speeds = flops_of_miners(network.config, result.miners);
        summary.speed_up = run.work_flops / summary.virtual_time_s / statistics::median(speeds);
        const double flop = std::min(run.work_flops, flop_at_nominal_speed(network.config, run, result, speeds));
        summary.parallel_efficiency = std::min(1.0, flop / summary.virtual_time_s / tree_sum(speeds));
      },
  };
  const unsigned threads = network.population.size() < kManyMiners ? 1 : engine::worker_count(run.report.threads);
  (void)engine::run_jobs(parts.size(), threads, {}, [&](std::uint64_t part) {
    parts[part]();
    return [] {};
  });
}

FaultReport fault_report(const NetworkRun& run) {
  return FaultReport{.lost_shards = run.totals["lost_shards"].count(),
                     .reassigned_shards = run.totals["reassigned_shards"].count(),
                     .late_messages = run.totals["late_messages"].count(),
                     .retransmissions = run.messages.retransmissions,
                     .duplicates = run.messages.duplicates,
                     .reordered = run.messages.reordered,
                     .incomplete_rounds = run.totals["lost_shards"].nonzero,
                     .idle_wait_s = run.totals["idle_wait_s"].sum.value(),
                     .reassign_s = run.totals["reassign_s"].sum.value(),
                     .retransmission_s = seconds(run.messages.retransmission_delay),
                     .reordering_s = seconds(run.messages.reordering_delay),
                     .baselines = {}};
}

std::optional<StopReport> stop_report(const ExperimentConfig& config, const NetworkRun& run, const Summary& summary) {
  const std::optional<config::Condition> condition = stop_condition(config);
  if (!condition) return std::nullopt;
  const auto if_reached = [&](double value) { return run.stop_value ? std::optional{value} : std::nullopt; };
  StopReport report{.condition = *config.stop_when, .reached = run.stop_value.has_value()};
  report.round.emplace(if_reached(static_cast<double>(summary.rounds)));
  report.time_s.emplace(if_reached(summary.virtual_time_s));
  report.bytes.emplace(if_reached(run.totals["bytes"].sum.value()));
  if (condition->figure == "round") {
    report.value = static_cast<double>(summary.rounds);
  } else if (stops_on_work_metric(config)) {
    for (const tasks::WorkMetric& metric : run.own_work->metrics)
      if (metric.name == condition->figure) report.value = metric.last;
  } else if (const protocol::MetricTotal& column = run.totals[condition->figure]; column.rounds > 0) {
    report.value = column.last;
  }
  return report;
}

std::string_view weighting_text(aggregation::WeightSource weighting) {
  switch (weighting) {
    case aggregation::WeightSource::samples:
      return "by rows of data";
    case aggregation::WeightSource::stake:
      return "by stake";
    case aggregation::WeightSource::equal:
      return "equally";
  }
  STAKEMINE_ASSERT(false, "all values of WeightSource are handled");
}

// A rule of the user's own may ignore the hostile weight, so only a weight that the user has set counts there.
bool uses_hostile_weight(const aggregation::AggregationConfig& config) {
  if (std::ranges::any_of(config.make_steps(), [](const auto& step) { return step->uses_hostile_weight(); }))
    return true;
  if (!config.rule.info().is_built_in) return !config.share_is_assumed;
  return config.rule.make()->hostile_limit() < 1;
}

std::string aggregation_text(const aggregation::AggregationConfig& config, aggregation::WeightSource weighting) {
  std::string text = config.rule.name();
  for (const auto& step : config.pre)
    text += fmt::format("{}{}", &step == &config.pre.front() ? " after " : ", ", step.name());
  text += fmt::format("; updates count {}", weighting_text(weighting));
  if (!uses_hostile_weight(config)) return text;
  if (config.byzantine_share) text += fmt::format("; {:.3g} % assumed hostile", *config.byzantine_share * 100);
  if (config.byzantine_weight) text += fmt::format("; weight {} assumed hostile", *config.byzantine_weight);
  return text;
}

}  // namespace

void summarise(const Network& network, NetworkRun& run, RunResult& result) {
  const ExperimentConfig& config = network.config;
  result.rounds = run.rounds;
  result.totals = run.totals;
  result.miners = miner_table(network.population, run);
  result.validators = validator_rows(network.population, run);
  result.holders = std::move(run.holders);
  result.parameters = run.parameters;
  result.results = run.results_table;
  result.leakage = run.leakage;

  Summary& summary = result.summary;
  summary.description = config.description_text;
  EventDigest digest = run.report.totals.digest;
  digest.add(hash_numbers(run.parameters));
  digest.add(hash_bytes(std::as_bytes(std::span{run.rewards})));
  if (run.delegation) digest.add(run.delegation->hash);
  summary.digest = digest.text();
  summary.seed = config.seed;
  summary.rounds = run.totals.rounds();
  summary.metrics = run.totals.combined();
  if (run.rounds.size() < run.totals.rounds()) summary.rounds_kept = static_cast<double>(run.rounds.size());
  summary.rounds_configured = config.rounds;
  summary.failure = run.failure;
  summary.interrupted = run.report.interrupted();
  summary.clock = config.runtime.clock == Clock::wall ? "wall" : "virtual";
  summary.threads = run.report.threads;
  summary.miners = network.population.size();
  const bool bounds_staleness = config.protocol.asynchronous && config.protocol.asynchronous->max_staleness;
  if (config.faults.any() || config.protocol.may_end_early() || config.exchange.may_end_early() || bounds_staleness)
    summary.faults = fault_report(run);
  summary.lost_messages = run.messages.lost + (run.hub ? 0 : run.report.dropped);
  summary.messages = run.totals["messages"].count();
  summary.bytes = run.totals["bytes"].count();
  summary.huge_bytes = if_huge(run.totals["bytes"].sum.value());
  summary.outcomes = run.outcomes;
  summary.work_total = run.totals["shards"].count();
  if (network.config.protocol.is_asynchronous()) summary.work_given_up = static_cast<double>(run.given_up_shards);
  if (!run.parameters.empty()) summary.rounds_without_update = summary.rounds - run.totals["updated"].nonzero;
  if (!run.rounds.empty()) {
    summary.virtual_time_s = run.rounds.back()["virtual_time_s"].value_or(0);
    summary.longest_round_s = run.totals["duration_s"].maximum;
    summary.train_loss = run.rounds.back()["train_loss"];
    summary.test_accuracy = run.rounds.back()["test_accuracy"];
    summary.test_rmse = run.rounds.back()["test_rmse"];
  }
  if (run.rounds.size() > 1) summary.first_train_loss = run.rounds.front()["train_loss"];
  prepend_warnings(summary, run.warnings);
  summary.stop_when = stop_report(config, run, summary);
  if (run.destroyed_s > 0) summary.destroyed_work = std::min(1.0, run.destroyed_s / tree_sum(result.miners.compute_s));
  if (run.hub && summary.virtual_time_s > 0) {
    // An interrupted run without checkpoints has also counted the computing of its unfinished round.
    std::vector<double> busy_s = result.miners.compute_s;
    for (std::size_t miner = 0; miner < run.idle_cores_s.size(); ++miner) busy_s[miner] -= run.idle_cores_s[miner];
    for (double& time_s : busy_s) time_s = std::min(time_s, summary.virtual_time_s);
    summary.compute_utilisation = tree_sum(busy_s) / (static_cast<double>(summary.miners) * summary.virtual_time_s);
  }
  if (run.hub && summary.virtual_time_s > 0)
    summary.hub = HubUse{.bytes_to_nodes = run.hub->bytes_to_nodes,
                         .bytes_to_hub = run.hub->bytes_to_hub,
                         .utilisation_to_nodes = std::min(1.0, run.hub->busy_to_nodes_s / summary.virtual_time_s),
                         .utilisation_to_hub = std::min(1.0, run.hub->busy_to_hub_s / summary.virtual_time_s),
                         .huge_to_nodes = if_huge(run.hub->sent_bytes),
                         .huge_to_hub = if_huge(run.hub->received_bytes)};
  summary.tree = run.tree;
  summary.lengths = run.lengths;
  summary.response_time = run.response_time;
  report_coordinator(config, run, result);
  summary.last_refusal = run.last_refusal;
  if (run.totals["results"].count() > 0) {
    add_warning(summary, "late_in_tree", run.late_in_tree);
  } else if (!run.late_in_tree.empty()) {
    summary.last_refusal = run.late_in_tree;
  }
  summary.work_largest_deviation = run.largest_deviation;
  summary.task = network.task->summary();
  summary.step_time_s = time_on_median_miner_s(network);
  summary.skew = network.task->skew();
  summary.test_rows = network.task->test_rows();
  summary.allocation = summary.skew ? "none: miners hold the data"
                                    : fmt::format("{} by {}", config.allocation_or_default().rule.name(),
                                                  config.allocation_or_default().weighting.name());
  if (const stake::SpeedSource speed = config.allocation_or_default().speed; speed != stake::SpeedSource::none)
    summary.allocation += speed == stake::SpeedSource::nominal ? " and nominal speed" : " and measured speed";
  if (config.allocation_or_default().has_policy())
    summary.allocation += ", with the policy " + config.allocation->policy.name();
  summary.aggregation = run.parameters.empty() ? "none" : aggregation_text(config.aggregation, run.weighting);
  summary.not_modelled = {"packets, queues and slow start (bandwidth is shared as a fluid)"};
  if (config.network.make()->tcp() != nullptr)
    summary.not_modelled.front() = "packets, queues and TCP's losses (bandwidth is shared as a fluid)";
  if (!run.commits) summary.not_modelled.emplace_back("votes on aggregates");
  if (run.leaders) summary.not_modelled.emplace_back("attacks on the way of votes (they pass an honest relay)");
  if (!config.faults.any()) summary.not_modelled.emplace_back("lost messages and miners that leave");
  if (config.runtime.clock == Clock::wall)
    summary.not_modelled.front() =
        config.runtime.delay_scale > 0
            ? "shared links (under the wall clock, a message waits only for its own link)"
            : "the network (the wall clock measures the simulator), and the time that miners' speeds stand for";
  if (config.runtime.clock == Clock::wall && config.runtime.delay_scale == 0 && config.protocol.message_time_s > 0.0)
    summary.not_modelled.emplace_back("message_time (under the wall clock, it needs /runtime/delay_scale)");
  add_differences_from_chain(config, summary.not_modelled);
  if (config.not_modelled)
    summary.not_modelled.insert(summary.not_modelled.end(), config.not_modelled->begin(), config.not_modelled->end());
  report_cost(config, run.absent_s, summary);
  report_distributions(network, run, result);
  if (run.ledger.emitted > 0) summary.money.unpaid_share = unpaid_share_of(result.miners);
  if (config.incentives.slashing) summary.money.honest_slashed_share = honest_slashed_share_of(result.miners);
  summary.delegation = run.delegation;
  summary.consensus = report_consensus(network, run);
  summary.quorum = report_quorum(network, run);
  summary.verification = report_verification(config, run);
  summary.useful_shards = std::round(run.useful_shards);
  summary.useful_flop = run.useful_flop;
  summary.lost_work_share = run.lost_work_share.value_or(lost_share(summary));
  summary.reputation = report_reputation(network, run);
  summary.privacy = report_privacy(network, run);
}

}  // namespace stakemine::experiment

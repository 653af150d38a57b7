// SPDX-License-Identifier: Apache-2.0
#include "stakemine/learning/config.hpp"
#include "stakemine/statistics/statistics.hpp"

#include "core/tree_sum.hpp"
#include "experiment/run/network_run.hpp"
#include "experiment/setup/carried_privacy.hpp"
#include "experiment/setup/common_grid.hpp"
#include "protocol/differential_privacy.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <limits>
#include <map>

namespace stakemine::experiment {
namespace {

double record_rate_of(const ExperimentConfig& config) {
  const auto* const learning = config.task.options_as<learning::LearningTaskConfig>();
  return learning != nullptr ? learning->training.make()->record_rate().value_or(1) : 1;
}

std::optional<std::uint64_t> private_steps_of(const ExperimentConfig& config) {
  const auto* const learning = config.task.options_as<learning::LearningTaskConfig>();
  if (learning == nullptr || config.privacy->unit != privacy::Unit::record) return std::nullopt;
  return learning->training.make()->private_steps();
}

std::uint64_t record_steps_of(const ExperimentConfig& config) {
  return private_steps_of(config).value_or(1);
}

// The mean weighted with stake.
double mean_by_stake(const std::vector<double>& epsilons, const protocol::Population& population) {
  std::vector<double> stakes, weighted;
  for (MinerIndex miner = 0; miner < epsilons.size(); ++miner) {
    const double stake = population.stake.tokens(miner);
    if (stake == 0) continue;
    stakes.push_back(stake);
    weighted.push_back(stake * epsilons[miner]);
  }
  return stakes.empty() ? 0 : tree_sum(weighted) / tree_sum(stakes);
}

bool has_spent_budget(const Summary& summary) {
  const bool has_stopped = summary.stop_when && summary.stop_when->reached;
  return summary.rounds < summary.rounds_configured && summary.failure.empty() && !has_stopped;
}

std::string numbered_miner(const protocol::Population& population, MinerIndex miner) {
  return population.groups[population.group[miner]].name + " " + std::to_string(miner);
}

void report_phases(const Network& network, const protocol::SecureAggregationOutcome& outcome, PrivacyReport& report) {
  static constexpr std::array<const char*, privacy::kAggregationPhases> kNames{"keys", "shares", "update", "unmasking"};
  for (std::size_t phase = 0; phase < kNames.size(); ++phase) {
    const protocol::PhaseTotals& totals = outcome.phases[phase];
    report.phases.push_back({kNames[phase], totals.bytes_to_miners, totals.bytes_to_coordinator, totals.seconds});
  }
  report.rounds_given_up = outcome.rounds_given_up;
  for (const protocol::GivenUpRound& round : outcome.given_up) {
    report.given_up.push_back({.round = round.round, .missing = {}});
    for (const MinerIndex miner : round.missing)
      report.given_up.back().missing.push_back(numbered_miner(network.population, miner));
  }
}

}  // namespace

void name_missing_miners(const Network& network, RunResult& result) {
  if (!result.summary.privacy || result.summary.privacy->given_up.empty()) return;
  const std::vector<std::string>& names = result.miners.names;
  std::map<std::string, MinerIndex> named;
  for (MinerIndex miner = 0; miner < std::min<std::size_t>(names.size(), network.population.size()); ++miner)
    if (!names[miner].empty()) named.emplace(numbered_miner(network.population, miner), miner);
  for (GivenUpRound& round : result.summary.privacy->given_up)
    for (std::string& missing : round.missing)
      if (const auto found = named.find(missing); found != named.end()) missing = names[found->second];
}

std::optional<protocol::PrivacySetup> privacy_setup(const ExperimentConfig& config) {
  if (!config.privacy) return std::nullopt;
  const CommonGrid grid = common_grid(config);
  return protocol::PrivacySetup{.config = *config.privacy,
                                .record_rate = record_rate_of(config),
                                .record_steps = record_steps_of(config),
                                .has_private_steps = private_steps_of(config).has_value(),
                                .grid_bits = grid.bits,
                                .sum_bits = grid.sum_bits};
}

void protect_updates(const Network& network, tasks::TaskRequest& request) {
  const ExperimentConfig& config = network.config;
  if (!config.privacy || !config.privacy->clip) return;
  const privacy::PrivacyConfig& privacy = *config.privacy;
  request.protection = {.unit = privacy.unit, .clip = *privacy.clip};
  if (auto* const task = dynamic_cast<tasks::LearningTask*>(network.task.get())) task->load(request);
  const protocol::PrivacySetup setup = continued_privacy_setup(network).value();
  if (!setup.protects_single_updates()) return;
  if (privacy.noise_multiplier) {
    request.protection->noise_multiplier = *privacy.noise_multiplier;
  } else if (privacy.budget) {
    request.protection->noise_multiplier = protocol::noise_of_single_updates(setup, config.rounds);
  }
}

std::optional<PrivacyReport> report_privacy(const Network& network, const NetworkRun& run) {
  if (!network.config.privacy) return std::nullopt;
  constexpr double kInfinity = std::numeric_limits<double>::infinity();
  const privacy::PrivacyConfig& config = *network.config.privacy;
  PrivacyReport report;
  report.unit = config.unit == privacy::Unit::record ? "record" : "miner";
  report.trusts_coordinator = config.noise_by == privacy::NoiseBy::coordinator;
  report.epsilon = report.epsilon_median = report.epsilon_by_stake = kInfinity;
  report.budget = config.budget;
  report.delta = config.delta;
  if (run.privacy) {
    report.epsilon = run.privacy->epsilon;
    report.epsilon_median = statistics::median(run.privacy->epsilons);
    report.epsilon_by_stake = mean_by_stake(run.privacy->epsilons, network.population);
    report.epsilon_at_mean_rate = run.privacy->epsilon_at_mean_rate;
    report.noise_multiplier = run.privacy->noise_multiplier;
    report.best_guess = run.privacy->best_guess;
  }
  if (const std::uint64_t rows = most_records_of_a_group(network); rows > 1 && std::isfinite(report.epsilon)) {
    report.group_rows = static_cast<double>(rows);
    report.group_epsilon = run.privacy->group_epsilon;
    report.group_best_guess = run.privacy->group_best_guess;
  }
  if (run.secure_aggregation) report_phases(network, *run.secure_aggregation, report);
  if (run.leakage) {
    report.records = run.leakage->records;
    report.records_read = run.leakage->records_read;
    report.membership_auc = run.leakage->membership_auc;
  }
  return report;
}

std::optional<UnprotectedRun> run_unprotected(const Network& network, const RunResult& run,
                                              const SimulateOptions& options) {
  const ExperimentConfig& config = network.config;
  if (!config.privacy || !config.report.privacy_costs || run.summary.interrupted) return std::nullopt;
  SimulateOptions measuring = options;
  measuring.measures_leakage = true;
  Variant variant{.name = "without privacy", .edits = {{{"privacy"}, nullptr}}};
  // A smaller "rounds" would also change the schedules that depend on it.
  if (has_spent_budget(run.summary))
    variant.edits.push_back({{"stop_when"}, "round >= " + std::to_string(run.summary.rounds)});
  std::optional<UnprotectedRun> unprotected;
  run_variants(config, network.task, {&variant, 1}, {&config.seed, 1}, measuring,
               [&](std::size_t, std::uint64_t, const RunResult& other) {
                 const protocol::Leakage leakage = other.leakage.value_or(protocol::Leakage{});
                 unprotected = UnprotectedRun{.test_accuracy = other.summary.test_accuracy,
                                              .train_loss = other.summary.train_loss,
                                              .rounds = other.summary.rounds,
                                              .bytes = other.summary.bytes,
                                              .virtual_time_s = other.summary.virtual_time_s,
                                              .records_read = leakage.records_read,
                                              .membership_auc = leakage.membership_auc,
                                              .test_rmse = other.summary.test_rmse};
                 if (const auto scores = network.task->final_model(other.parameters, {}).scores)
                   unprotected->test_auc = scores->figures.auc;
               });
  return unprotected;
}

}  // namespace stakemine::experiment

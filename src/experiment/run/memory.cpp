// SPDX-License-Identifier: Apache-2.0
#include "experiment/run/memory.hpp"

#include "stakemine/core/error.hpp"
#include "stakemine/protocol/round_history.hpp"

#include "aggregation/pair_distances.hpp"
#include "core/branched_sum.hpp"
#include "core/input_notes.hpp"
#include "core/out_of_memory.hpp"
#include "core/platform/control_groups.hpp"
#include "core/platform/free_memory.hpp"
#include "core/tree_sum.hpp"
#include "engine/workers.hpp"
#include "experiment/config/check_tree.hpp"
#include "experiment/config/protocol_defaults.hpp"
#include "experiment/joining/joining_run.hpp"
#include "experiment/resources/feature_memory.hpp"
#include "experiment/run/run_keeper.hpp"
#include "experiment/run/streaming.hpp"
#include "network/regions.hpp"

#include <algorithm>

#include <fmt/core.h>

namespace stakemine::experiment {
namespace {

// Columns of the population, the coordinator and the result, and buffers for messages.
constexpr double kBytesPerMiner = 700;
constexpr double kBytesPerComparedMiner = 1200;
constexpr double kBytesPerValidator = 5000;
constexpr double kBytesPerRound = 2000;
constexpr double kBytesPerDelegator = 160;
constexpr double kBytesPerRegion = 1000;
constexpr double kRegionMatrixCopies = 4;  // The config, the model, the links and a tree or ring each have one.
constexpr double kBytesPerTally = 110;
constexpr double kBytesPerCopy = 100;       // of an entry in the round's plan
constexpr double kBytesPerWithdrawal = 40;  // of one holder or delegator, until it has ended
// Parameters, the aggregate, and buffers for training, aggregation and evaluation, each as large as an update.
constexpr double kModelVectors = 16;
constexpr double kUpdateCopies = 2;  // attackers may need a second copy of the honest updates
constexpr std::size_t kMostGroupsNamed = 1000;

// The largest number of holders and delegators whose withdrawals are pending at the same time.
double most_pending_withdrawals(const ExperimentConfig& config) {
  std::vector<std::pair<double, double>> changes;  // round, change of the number
  for (const incentive::WithdrawalConfig& withdrawal : config.incentives.withdrawals) {
    auto members = static_cast<double>(config.members_of(withdrawal.group));
    for (const incentive::DelegationConfig& delegation : config.incentives.delegation)
      for (const incentive::DelegatorGroup& group : delegation.delegators)
        if (group.name == withdrawal.group)
          members += static_cast<double>(group.size()) * static_cast<double>(config.members_of(delegation.to));
    const auto begins = static_cast<double>(withdrawal.round);
    changes.emplace_back(begins, members);
    changes.emplace_back(begins + static_cast<double>(config.incentives.unbonding_rounds) + 0.5, -members);
  }
  std::ranges::sort(changes);
  double pending = 0, most = 0;
  for (const auto& [round, change] : changes) most = std::max(most, pending += change);
  return most;
}

// The pay of each account in each epoch that is still vesting. A resumed run reads a second copy of it.
double vesting_bytes(const ExperimentConfig& config) {
  constexpr double kBytesPerPay = 16, kBytesPerEpoch = 64;
  constexpr double kOtherColumns = 3;
  const incentive::IncentivesConfig& incentives = config.incentives;
  std::uint64_t rounds_per_epoch = incentives.rounds_per_epoch.value_or(1);
  if (config.consensus)
    if (const auto ratings = config.consensus.make()->ratings()) rounds_per_epoch = ratings->rounds_per_epoch;
  std::uint64_t accounts = config.miner_count() + config.validator_count();
  for (const incentive::DelegationConfig& delegation : incentives.delegation)
    accounts += config.members_of(delegation.to);
  const auto epochs = static_cast<double>(std::min(incentives.vesting_epochs, config.rounds / rounds_per_epoch));
  return (epochs + kOtherColumns) * (kBytesPerPay * static_cast<double>(accounts) + kBytesPerEpoch);
}

double most_workers(const ExperimentConfig& config, const tasks::TaskNeeds& task) {
  const auto miners = static_cast<double>(config.miner_count());
  return std::min(
      {miners, task.clients.value_or(task.drawn_share * miners), task.most_updates > 0 ? task.most_updates : miners});
}

double most_compared_updates(const ExperimentConfig& config, const tasks::TaskNeeds& task) {
  const protocol::ProtocolConfig& protocol = config.protocol;
  if (protocol.is_asynchronous()) return static_cast<double>(buffer_size(config));
  return std::min(most_workers(config, task), static_cast<double>(updates_at_once(config).most));
}

double delegators_of(const ExperimentConfig& config) {
  double delegators = 0;
  for (const incentive::DelegationConfig& delegation : config.incentives.delegation)
    for (const incentive::DelegatorGroup& group : delegation.delegators)
      delegators += static_cast<double>(group.size()) * static_cast<double>(config.members_of(delegation.to));
  return delegators;
}

// Appends what only some runs of a config need.
std::vector<tasks::MemoryNeed> with_reserve(std::vector<tasks::MemoryNeed> needs, const ExperimentConfig& config,
                                            const tasks::TaskNeeds& task) {
  constexpr double kPoolReserveBytes = 700, kDelegatorReserveBytes = 40, kMeasuredWeightBytes = 80;
  const auto add = [&](const char* pointer, double bytes) {
    if (bytes > 0) needs.push_back({pointer, bytes});
  };
  double state_bytes = 0;
  for (const tasks::MemoryNeed& need : needs) state_bytes += need.pointer.starts_with("/miners") ? need.bytes : 0;
  // The latest checkpoint stays in memory if it is small.
  const double checkpoint = std::min<double>(RunKeeper::kMostBytesInMemory, state_bytes);
  add("/miners", checkpoint);
  constexpr double kLaneLogBytes = 32e6;  // The limits of protocol::LaneLog allow so much.
  if (config.protocol.dispatch) add("/protocol/dispatch", kLaneLogBytes);
  add("/report", comparison_bytes(config, task, checkpoint));
  if (!config.incentives.delegation.empty())
    add("/incentives/delegation", kPoolReserveBytes * static_cast<double>(config.miner_count()) +
                                      kDelegatorReserveBytes * delegators_of(config));
  // A rule refuses more updates, but fewer may arrive.
  if (most_compared_updates(config, task) > aggregation::PairDistances::kMaximumRows)
    add("/aggregation", config.aggregation.pair_bytes(aggregation::PairDistances::kMaximumRows));
  add("/protocol/dispatch", further_chunk_bytes(config, task));
  add("/protocol/deadline", further_timer_bytes(config));
  if (task.clients || task.drawn_share < 1)
    add("/task/training", kMeasuredWeightBytes * static_cast<double>(config.miner_count()));
  return needs;
}

}  // namespace

std::vector<tasks::MemoryNeed> usual_memory_needs(const ExperimentConfig& config, const tasks::TaskNeeds& task) {
  std::vector<tasks::MemoryNeed> needs = task.data;
  const auto miners = static_cast<double>(config.miner_count());
  for (const tasks::MemoryNeed& need : task.data_per_miner) needs.push_back({need.pointer, miners * need.bytes});
  const protocol::ProtocolConfig& protocol = config.protocol;
  const bool keeps = update_storage(config) == protocol::UpdateStorage::stored;
  const double copies = protocol.reassign + (protocol.verification ? protocol.verification.make()->most_updates()
                                                                   : protocol.replication.copies);
  const bool has_own_models = config.exchange.sharing().has_own_models() || config.exchange.is_gossip();
  const double state_bytes = task.state_bytes +
                             (config.exchange.compressor().has_residual() ? task.update_bytes : 0.0) +
                             (has_own_models ? task.update_bytes : 0.0);
  const double bytes_per_worker = state_bytes + (keeps ? copies * kUpdateCopies * task.update_bytes : 0.0);
  const double bytes_per_miner = kBytesPerMiner + feature_bytes_per_miner(config) +
                                 bytes_per_worker * std::min(miners, task.most_updates) / std::max(1.0, miners);
  // The sum over updates uses one vector per branch, whether or not updates are stored.
  const double branches = std::min<double>(kMostBranches, 1 + miners / kTreeLeaf);
  needs.push_back({"/task", (kModelVectors + branches) * task.update_bytes});
  if (compares_joining(config)) {  // The pooled rows are a copy, and so are those of the miners that train alone.
    double bytes = miners * kBytesPerComparedMiner + engine::worker_count(config.runtime.threads) *
                                                         (kModelVectors * task.update_bytes + task.state_bytes);
    for (const tasks::MemoryNeed& need : task.data) bytes += 2 * need.bytes;
    needs.push_back({"/task/compare", bytes});
  }
  if (config.miners.size() > kMostGroupsNamed) {
    needs.push_back({"/miners", miners * bytes_per_miner});
  } else {
    for (std::size_t index = 0; index < config.miners.size(); ++index)
      needs.push_back({fmt::format("/miners/{}/count", index),
                       static_cast<double>(config.miners[index].nodes()) * bytes_per_miner});
  }
  if (const auto* const regions = config.network.options_as<network::Regions::Options>())
    needs.push_back({"/network/regions", kBytesPerRegion * static_cast<double>(regions->regions.size()) +
                                             kRegionMatrixCopies * network::RegionPairs::memory_bytes(*regions)});
  const double workers = most_workers(config, task);
  if (copies > 1) needs.push_back({"/protocol", (copies - 1) * workers * kBytesPerCopy});
  const double buffered = static_cast<double>(buffer_size(config));
  if (protocol.is_asynchronous())
    needs.push_back(
        {"/protocol/asynchronous/buffer", buffered * ((1 + kUpdateCopies) * task.update_bytes + kBytesPerCopy)});
  const double at_once = std::min(workers, static_cast<double>(updates_at_once(config).most));
  if (const double pairs = config.aggregation.pair_bytes(most_compared_updates(config, task)); pairs > 0)
    needs.push_back({"/aggregation", pairs});
  constexpr double kBytesPerRelayedUpdate = 1000;  // on a few levels
  if (config.exchange.is_tree() &&
      (!reader_of_single_updates(config).empty() || (config.privacy && config.privacy->secure_aggregation)))
    needs.push_back({"/exchange", workers * kBytesPerRelayedUpdate});
  if (config.exchange.is_gossip() && !config.aggregation.make()->is_weighted_mean()) {
    // Each member has a step. A rule that compares pairs may remember each miner that the member has met.
    const auto rule = config.aggregation.rule.make();
    const double met = rule->bytes_per_pair() > 0 ? std::min(miners, at_once * static_cast<double>(config.rounds)) : 1;
    needs.push_back({"/aggregation", miners * task.update_bytes * (1 + (rule->has_memory() ? 3 * met : 0))});
  }
  if (const double pending = most_pending_withdrawals(config); pending > 0)
    needs.push_back({"/incentives/withdrawals", pending * kBytesPerWithdrawal});
  if (config.incentives.vesting_epochs > 0) needs.push_back({"/incentives/vesting_epochs", vesting_bytes(config)});
  // Bonds, ratings and buffers of the consensus.
  const auto validators = static_cast<double>(config.validator_count());
  const bool ratings_last =
      std::ranges::any_of(config.validators, [](const auto& group) { return group.sample.has_value(); });
  const bool has_skills =
      std::ranges::any_of(config.validators, [](const auto& group) { return group.behavior.make()->keeps_skills(); });
  const double bytes_per_rating = ratings_last || has_skills ? 72 : 24;
  const double mask_bytes = protocol.reputation ? miners + validators : 0;  // of ratings for replaced identities
  if (validators > 0)
    needs.push_back({"/validators", validators * (kBytesPerValidator + bytes_per_rating * miners + mask_bytes)});
  // Each miner's latest update of the epoch.
  if (validators > 0 && keeps)
    needs.push_back({"/validators", std::min(miners, task.most_updates) * task.update_bytes});
  if (const double delegators = delegators_of(config); delegators > 0)
    needs.push_back({"/incentives/delegation", delegators * kBytesPerDelegator});
  const auto kept = static_cast<double>(std::min<Round>(config.rounds, protocol::RoundHistory::kMaximum));
  // The counts of message faults are kept for each request.
  const double requests = protocol.is_asynchronous() ? buffered : 1;
  const double tallies =
      config.faults.concern_messages() ? kBytesPerTally * requests * static_cast<double>(config.rounds) : 0;
  needs.push_back({"/rounds", kept * kBytesPerRound + tallies});
  return needs;
}

std::vector<tasks::MemoryNeed> memory_needs(const ExperimentConfig& config, const tasks::TaskNeeds& task) {
  return with_reserve(usual_memory_needs(config, task), config, task);
}

double total_bytes(std::span<const tasks::MemoryNeed> needs) {
  double bytes = 0;
  for (const tasks::MemoryNeed& need : needs) bytes += need.bytes;
  return bytes;
}

namespace {

bool every_rank_needs_all_rows(const ExperimentConfig& config) {
  const auto sees_all = [](const auto& one) { return one.behavior.make()->data() == adversary::VisibleData::all_data; };
  const auto tests_own_data = [](const auto& one) { return one.behavior.make()->tests_own_data(); };
  return std::ranges::any_of(config.miners, sees_all) || std::ranges::any_of(config.validators, tests_own_data);
}

MemoryBudget check_memory_of_rank(const ExperimentConfig& config, const tasks::Task& task, std::size_t ranks,
                                  std::size_t on_machine) {
  const tasks::TaskNeeds of_task = task_needs_of_rank(config, task, ranks);
  const std::vector<tasks::MemoryNeed> needs = usual_memory_needs(config, of_task);
  const std::string free =
      "80 % of the free memory" + (on_machine > 1 ? fmt::format(", shared by {} ranks", on_machine) : "");
  MemoryBudget budget{
      .bound_bytes = total_bytes(with_reserve(needs, config, of_task)),
      .limit_bytes = config.runtime.memory_limit_bytes ? *config.runtime.memory_limit_bytes
                                                       : usable_memory_bytes() / static_cast<double>(on_machine),
      .origin = config.runtime.memory_limit_bytes ? "/runtime/memory_limit" : free};
  if (total_bytes(needs) <= budget.limit_bytes) return budget;
  const auto& largest = *std::ranges::max_element(needs, {}, &tasks::MemoryNeed::bytes);
  const auto gigabytes = [](double bytes) { return fmt::format("{:.3g} GB", bytes / 1e9); };
  throw OutOfMemory<UserError>(
      fmt::format("{}: {}: the run would need about {} of memory ({} for this field), and at most {}; {} may be used ({})",
                  config.file, largest.pointer, gigabytes(total_bytes(needs)), gigabytes(largest.bytes),
                  gigabytes(budget.bound_bytes), gigabytes(budget.limit_bytes), budget.origin));
}

// The warning is about this machine, so the result does not store it. It has no numbers, so a study shows it once.
void warn_of_throttling(double bytes) {
  constexpr double kSmallRunBytes = 10e6;  // Reading the system's files would slow down a study of many such runs.
  if (bytes > kSmallRunBytes && bytes > platform::unthrottled_memory_in_groups().value_or(bytes))
    InputListener::tell_all(
        "warning: memory.high: a run may need more memory than is free below this limit of the control group, and Linux "
        "would then slow it down; raise the limit, or simulate a smaller network");
}

}  // namespace

tasks::TaskNeeds task_needs_of_rank(const ExperimentConfig& config, const tasks::Task& task, std::size_t ranks) {
  tasks::TaskNeeds of_task = task.needs();
  if (ranks > 1 && of_task.divides_data && !every_rank_needs_all_rows(config))
    for (tasks::MemoryNeed& need : of_task.data) need.bytes /= static_cast<double>(ranks);
  return of_task;
}

MemoryBudget memory_budget_for(const Ranks& ranks, const ExperimentConfig& config, const tasks::Task& task) {
  MemoryBudget budget = check_memory_of_rank(config, task, ranks.count(), ranks.count_on_machine());
  warn_of_throttling(budget.bound_bytes * static_cast<double>(ranks.count_on_machine()));
  return budget;
}

void refuse_if_too_large(const ExperimentConfig& config, const tasks::Task& task, std::size_t ranks) {
  check_memory_of_rank(config, task, ranks, 1);
}

void refuse_if_too_large_for(const Ranks& ranks, const ExperimentConfig& config, const tasks::Task& task) {
  check_memory_of_rank(config, task, ranks.count(), ranks.count_on_machine());
}

}  // namespace stakemine::experiment

// SPDX-License-Identifier: Apache-2.0
#include "experiment/config/check_workload.hpp"

#include "stakemine/core/digest.hpp"
#include "stakemine/core/error.hpp"

#include "experiment/config/check_config.hpp"

#include <vector>

#include <fmt/core.h>

namespace stakemine::experiment {
namespace {

[[noreturn]] void throw_impossible(const ExperimentConfig& config, std::string_view place, std::string_view why) {
  throw UserError(fmt::format("{}: {} is impossible: {}", config.file, place, why));
}

// Some reward rules need updates or test rows, which not every task has.
void check_reward(const ExperimentConfig& config, const incentive::RewardRule& rule,
                  const protocol::Workload& workload) {
  const std::string place = fmt::format("/incentives/reward: \"{}\"", config.incentives.reward.name());
  if (rule.needs_single_updates() && workload.update_size() == 0)
    throw_impossible(config, place, "the task has no updates; choose a learning task");
  const bool evaluates =
      rule.measure() != nullptr && rule.measure()->method != incentive::ContributionMethod::gradient_similarity;
  if (evaluates && workload.held_out(0, KeyedRandom{0, Purpose::held_out}) == nullptr)
    throw_impossible(config, place,
                     "the task has no test rows; add some, or choose the method \"gradient_similarity\"");
}

// Verification compares updates bit by bit, so recomputing one must give the same bits.
void check_verification(const ExperimentConfig& config, const protocol::Verification& rule,
                        const protocol::Workload& workload) {
  const std::string place = fmt::format("/protocol/verification: \"{}\"", config.protocol.verification.name());
  if (!rule.recomputes()) {
    if (workload.update_size() == 0)
      throw_impossible(config, place, "the task's updates have no numbers; choose a learning task");
    return;
  }
  if (!workload.can_recompute())
    throw_impossible(config, place,
                     "the task's updates cannot be recomputed; choose a learning task without match_speed");
  if (rule.maximum_copies() == 1 || workload.merger() != nullptr) return;
  std::vector<double> first(workload.update_size()), second(workload.update_size());
  workload.recompute(0, {0, workload.shards()}, first);
  workload.recompute(1, {0, workload.shards()}, second);
  if (hash_numbers(first) != hash_numbers(second))
    throw_impossible(
        config, place,
        "miners draw different rows, so their updates on the same shards differ; choose training on full batches, or "
        "the type \"audit\"");
}

// The number of records is only known when they have been read.
void check_records(const ExperimentConfig& config, const protocol::Workload& workload) {
  if (!config.privacy || config.privacy->unit != privacy::Unit::record || workload.update_size() == 0) return;
  config::Reader reader{config.file, {}};
  check_delta(config, static_cast<std::uint64_t>(workload.samples({0, workload.shards()})), "records", reader);
  reader.throw_if_errors();
}

// If a miner computes several ranges of shards in a round, its updates are merged into one.
bool merges_updates(const protocol::ProtocolConfig& protocol) {
  return protocol.replication.copies > 1 || protocol.reassign > 0 || protocol.dispatch ||
         (protocol.verification && protocol.verification.make()->most_updates() > 1);
}

// A validator that tests own data needs the rows of each update, and test rows to compare them with.
void check_own_rows(const ExperimentConfig& config, std::size_t group, const protocol::Workload& workload) {
  const std::string place = fmt::format("/validators/{}/behavior/own_data:", group);
  if (workload.held_out(0, KeyedRandom{0, Purpose::held_out}) == nullptr)
    throw_impossible(config, place, "the task has no test rows; choose a learning task that has some, or remove it");
  if (workload.shards_of_miners().empty() && (merges_updates(config.protocol) || config.protocol.is_asynchronous()))
    throw_impossible(
        config, place,
        "an update may be merged from several assignments; choose a placement in which miners hold the data, or "
        "remove it");
}

}  // namespace

void check_workload(const ExperimentConfig& config, const incentive::RewardRule& reward,
                    const protocol::Verification* verification, const protocol::Workload& workload) {
  check_reward(config, reward, workload);
  if (verification != nullptr) check_verification(config, *verification, workload);
  check_records(config, workload);
}

protocol::ValidatorPopulation choose_evaluations(const ExperimentConfig& config, const protocol::Workload& workload,
                                                 protocol::ValidatorPopulation validators) {
  using Method = protocol::EvaluationMethod;
  const bool has_test_rows = workload.held_out(0, KeyedRandom{0, Purpose::held_out}) != nullptr;
  const bool has_updates = workload.update_size() > 0 && workload.merger() == nullptr;
  for (std::size_t index = 0; index < config.validators.size(); ++index) {
    Method& method = validators.groups[index].evaluation;
    const ValidatorGroupConfig& group = config.validators[index];
    // Recomputing pays equal miners equally. It needs the miners' rows, so it is not the default if miners hold them.
    const bool recomputes =
        !has_updates || (workload.can_recompute() && !workload.compute_has_effects() && !group.evaluation_rows);
    if (!group.evaluation)
      method = recomputes ? Method::recomputation : has_test_rows ? Method::loss_improvement : Method::similarity;
    if (validators.groups[index].rater->tests_own_data()) {
      method = Method::loss_improvement;
      check_own_rows(config, index, workload);
    }
    if ((method == Method::loss_improvement && !has_test_rows) || (method == Method::similarity && !has_updates))
      throw UserError(fmt::format("{}: /validators/{}/evaluation: the task has no {}; choose another evaluation",
                                  config.file, index, has_updates ? "test rows" : "updates"));
  }
  return validators;
}

}  // namespace stakemine::experiment

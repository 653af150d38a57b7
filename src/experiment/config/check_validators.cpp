// SPDX-License-Identifier: Apache-2.0
#include "consensus/rater/recorded_rater.hpp"
#include "experiment/config/check_config.hpp"
#include "experiment/config/leaders.hpp"
#include "experiment/config/refusals.hpp"

#include <algorithm>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <fmt/core.h>

namespace stakemine::experiment {
namespace {

template <class Group>
bool has_group(const std::vector<Group>& groups, std::string_view name) {
  return std::ranges::any_of(groups, [&](const Group& group) { return group.name == name; });
}

struct ValidatorTasks {
  bool rate = false, vote = false;
  bool may_be_silent = false;  // the coordinator does not wait forever for a rating
};

// Reports behaviours and options of validator groups that have no effect or would block the run.
void check_validator_groups(const ExperimentConfig& config, const ValidatorTasks& tasks, config::Reader& reader) {
  const config::Value no_value;
  const auto list = reader.enter("validators");
  for (std::size_t index = 0; index < config.validators.size(); ++index) {
    const ValidatorGroupConfig& group = config.validators[index];
    const auto item = reader.enter(index);
    const auto rater = group.behavior.make();
    if (!tasks.vote && rater->voting() == consensus::VotingBehavior::equivocating)
      reader.error_at("behavior", no_value, "equivocates, but validators do not vote; set \"quorum\" in the consensus");
    if (!tasks.may_be_silent && rater->voting() == consensus::VotingBehavior::silent)
      reader.error_at("behavior", no_value,
                      "would block the run, because the coordinator waits for all ratings; set \"rating_deadline\" in "
                      "the consensus");
    if (tasks.rate) continue;
    const bool checks = leader_options(config).has_value();
    const bool only_rates =
        rater->rates_all() || (!rater->evaluates() && rater->voting() == consensus::VotingBehavior::faithful);
    for (const auto& [field, is_given] : {std::pair{"behavior", only_rates},
                                          {"evaluation", group.evaluation.has_value()},
                                          {"evaluation_rows", group.evaluation_rows.has_value()},
                                          {"evaluation_noise", group.evaluation_noise > 0},
                                          {"evaluation_time", group.evaluation_time_s > 0 && !checks},
                                          {"evaluation_cost", group.evaluation_cost > 0 && !checks},
                                          {"sample", group.sample.has_value()}})
      if (is_given)
        reader.error_at(field, no_value, "has no effect, because these validators vote but do not rate; remove it");
  }
}

// Checks what a behaviour needs to know about the miners.
void check_rated_miners(const ExperimentConfig& config, config::Reader& reader) {
  for (std::size_t index = 0; index < config.validators.size(); ++index) {
    const ValidatorGroupConfig& group = config.validators[index];
    const auto* const record = group.behavior.options_as<consensus::RecordedRater::Options>();
    if (record == nullptr || config.miner_count() == 0) continue;
    const std::string unknown =
        consensus::RecordedRater{*record}.find_unknown(config.members_of(group.name), config.miner_count());
    if (!unknown.empty()) refuse(reader, fmt::format("/validators/{}/behavior", index), unknown);
  }
}

void refuse_steps_that_need_ratings(const ExperimentConfig& config, config::Reader& reader) {
  const auto section = reader.enter("aggregation");
  for (const auto& step : config.aggregation.pre)
    if (step.make()->uses_ratings())
      reader.error_at("pre", config::Value{},
                      fmt::format(R"("{}" needs the incentives of Yuma; add validators and a "consensus" of the type )"
                                  R"("yuma", or remove the step)",
                                  step.name()));
}

void check_favoured_groups(const ExperimentConfig& config, config::Reader& reader) {
  const config::Value no_value;
  for (std::size_t index = 0; index < config.validators.size(); ++index) {
    const std::string favoured = config.validators[index].behavior.make()->favours();
    if (favoured.empty() || has_group(config.miners, favoured)) continue;
    const auto list = reader.enter("validators");
    const auto item = reader.enter(index);
    reader.error_at("behavior", no_value, fmt::format("no group of miners has the name \"{}\"", favoured));
  }
}

}  // namespace

void check_validators(const ExperimentConfig& config, config::Reader& reader) {
  const config::Value no_value;
  const bool has_consensus = static_cast<bool>(config.consensus);
  if (has_consensus && config.validators.empty())
    reader.error_at("consensus", no_value, "needs validators; add a section \"validators\"");
  if (!has_consensus && !config.validators.empty())
    reader.error_at("validators", no_value, "have no effect without a consensus; add a section \"consensus\"");
  check_favoured_groups(config, reader);
  const auto rule = has_consensus ? config.consensus.make() : nullptr;
  const auto ratings = has_consensus ? rule->ratings() : std::nullopt;
  const bool votes = has_consensus && rule->vote_options().has_value();
  if (ratings && ratings->rounds_per_epoch > config.rounds)
    reader.error_at(
        "consensus", no_value,
        fmt::format("an epoch is longer than the run; expected at most {} rounds per epoch", config.rounds));
  if (has_consensus)
    check_validator_groups(
        config, {.rate = ratings.has_value(), .vote = votes, .may_be_silent = !ratings || ratings->deadline}, reader);
  check_leaders(config, reader);
  if (ratings) check_rated_miners(config, reader);
  if (!ratings) refuse_steps_that_need_ratings(config, reader);
  const auto section = reader.enter("incentives");
  const bool by_consensus = config.incentives.reward.make()->reads() == incentive::Evidence::consensus;
  if (by_consensus && !ratings)
    reader.error_at("reward", no_value, R"("consensus" needs ratings; add a section "consensus" of the type "yuma")");
  if (ratings && config.incentives.rounds_per_epoch)
    reader.error_at("rounds_per_epoch", no_value, "has no effect; set it only in the section \"consensus\"");
  if (!config.incentives.slashing) return;
  const auto slashing = reader.enter("slashing");
  if (config.incentives.slashing->equivocation > 0 && !votes)
    reader.error_at("equivocation", no_value, "has no effect without votes; set \"quorum\" in the consensus");
  if (config.incentives.slashing->wrong_result > 0 && !config.protocol.verification)
    reader.error_at("wrong_result", no_value, R"(has no effect without a "verification" in the section "protocol")");
}

}  // namespace stakemine::experiment

// SPDX-License-Identifier: Apache-2.0
#include "experiment/summary/offence_warnings.hpp"

#include <fmt/core.h>

namespace stakemine::experiment {
namespace {

void warn_of_paid_silence(const Network& network, const NetworkRun& run, Warnings& warnings) {
  const auto& slashing = network.config.incentives.slashing;
  if (!run.commits || (slashing && slashing->punishes_missed_votes())) return;
  for (std::uint32_t validator = 0; validator < run.validator_rewards.size(); ++validator) {
    const protocol::ValidatorGroup& group = network.population.validators.group_of(validator);
    if (run.validator_rewards[validator] == 0 || group.rater->voting() != consensus::VotingBehavior::silent) continue;
    add_warning(warnings, "paid_silence",
                fmt::format("a silent validator of \"{}\" was paid without voting, and "
                            "/incentives/slashing/missed_votes does not punish that",
                            group.name));
    return;
  }
}

}  // namespace

void add_offence_warnings(const Network& network, const NetworkRun& run, Warnings& warnings) {
  warn_of_paid_silence(network, run, warnings);
  if (run.verified.lone_quorums > 0)
    add_warning(warnings, "lone_quorum",
                fmt::format("one miner formed a quorum alone in {} of the checks, because checkers are drawn by stake "
                            "with repetition if "
                            "/protocol/verification/copies exceeds the number of miners",
                            run.verified.lone_quorums));
  const auto& slashing = network.config.incentives.slashing;
  if (run.rounds_in_jail > 0 && slashing && slashing->jail_rounds > 0)
    add_warning(warnings, "all_in_jail",
                fmt::format("all miners were in jail for {} of {} rounds, which passed without work; see "
                            "/incentives/slashing/jail_rounds",
                            run.rounds_in_jail, run.totals.rounds()));
}

}  // namespace stakemine::experiment

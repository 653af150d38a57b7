// SPDX-License-Identifier: Apache-2.0
// Law 7: nobody is punished for what others did.
#include "stress/checker/checked_run.hpp"
#include "stress/checker/leaders.hpp"

namespace stakemine::stress::checker {
namespace {

// Whether a message can be lost on a miner's own way, which the coordinator cannot tell from downtime.
bool own_link_can_fail(const network::FaultsConfig& faults) {
  return faults.loss.rate > 0 || !faults.loss.windows.empty() || !faults.partitions.empty();
}

bool others_can_fail(const CheckedRun& run) {
  const network::FaultsConfig& faults = run.config.faults;
  return !faults.hub_outage.empty() || run.is_secure || ((run.is_ring || run.is_tree) && !faults.churn.empty());
}

// The largest share of its stake that an assignment can cost its miner.
double largest_penalty(const CheckedRun& run, const incentive::SlashingConfig& slashing, const HistoryRow& row) {
  const bool is_missed = row.outcome == Outcome::late || row.outcome == Outcome::down ||
                         (row.outcome == Outcome::lost && own_link_can_fail(run.config.faults));
  if (!is_missed && row.outcome != Outcome::rejected) return 0;
  if (slashing.correlated.correlation > 0) return 1;
  return is_missed ? slashing.downtime : std::min(1.0, slashing.wrong_result + slashing.invalid_result);
}

void check_slashing(const CheckedRun& run, const incentive::SlashingConfig& slashing, const LawCheck& law) {
  std::vector<double> kept(run.population.size(), 1);
  for (const HistoryRow& row : run.rows) kept[row.miner] *= 1 - largest_penalty(run, slashing, row);
  for (std::uint32_t miner = 0; miner < kept.size(); ++miner) {
    if (run.population.groups[run.population.group[miner]].whitewashes) continue;  // New identities cost stake.
    const double stake = run.population.stake.tokens(miner);
    law.expect_between(run.tables.miners[miner].stake_at_end.value_or(stake), stake * (kept[miner] - 1e-9), kNoTime,
                       "a miner loses stake only for its own faults", {.miner = miner});
  }
}

}  // namespace

void check_blame(const CheckedRun& run, const LawCheck& law) {
  for (const HistoryRow& row : run.rows) {
    if (is_censored(run, row) || (row.outcome == Outcome::lost && may_be_void(run, run.rounds[row.round - 1])))
      continue;
    if (row.outcome == Outcome::lost)
      law.expect(own_link_can_fail(run.config.faults) || others_can_fail(run), "lost work has a possible cause", row);
    if (row.outcome == Outcome::late && !run.is_tree && !is_too_stale(run, row))
      law.expect(run.deadline_s != kNoTime, "nobody is called late without a deadline", row);
  }
  const incentive::IncentivesConfig& incentives = run.config.incentives;
  if (incentives.slashing && incentives.withdrawals.empty()) check_slashing(run, *incentives.slashing, law);
}

}  // namespace stakemine::stress::checker

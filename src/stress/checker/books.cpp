// SPDX-License-Identifier: Apache-2.0
// Pay and the summary's outcomes follow from the history.
#include "stress/checker/checked_run.hpp"

namespace stakemine::stress::checker {
namespace {

void check_outcomes(const CheckedRun& run, const LawCheck& law) {
  if (!run.tables.outcomes) return;
  std::array<double, kOutcomeNames.size()> sums{};
  for (const HistoryRow& row : run.rows)
    sums.at(static_cast<std::size_t>(row.outcome)) += static_cast<double>(row.shards);
  for (std::size_t outcome = 0; outcome < sums.size(); ++outcome)
    law.expect_between(static_cast<double>(run.tables.outcomes->at(outcome)), sums.at(outcome), sums.at(outcome),
                       "the summary's outcomes are the sums of the history", {});
}

// Returns for each miner the sum of its shares of the counted work of each epoch.
std::vector<double> shares_of_epochs(const CheckedRun& run, std::uint64_t epoch_rounds) {
  std::vector<double> totals(run.rounds.size() / epoch_rounds + 1), shares(run.population.size());
  for (const HistoryRow& row : run.rows)
    if (row.outcome == Outcome::counted) totals[(row.round - 1) / epoch_rounds] += run.costs.mean_shards(row);
  for (const HistoryRow& row : run.rows)
    if (row.outcome == Outcome::counted && row.shards > 0)
      shares[row.miner] += run.costs.mean_shards(row) / totals[(row.round - 1) / epoch_rounds];
  return shares;
}

// Whether each epoch has the same emission, and all of it goes to the miners.
bool pays_plain_emission(const incentive::IncentivesConfig& rules) {
  const bool recycles =
      rules.unpaid == incentive::Sink::recycle || (rules.slashing && rules.slashing->to == incentive::Sink::recycle);
  return rules.emission_schedule.name() == "constant" && !rules.fee && rules.delegation.empty() && !recycles;
}

void check_pay(const CheckedRun& run, const LawCheck& law) {
  const incentive::IncentivesConfig& rules = run.config.incentives;
  const std::string& reward = rules.reward.name();
  if (reward != "work" && reward != "work_times_quality") return;
  const std::uint64_t epoch_rounds = rules.rounds_per_epoch.value_or(1);
  // Asynchronous work is paid by windows of several epochs, which tests/system/money checks.
  const bool is_exact = reward == "work" && !run.config.protocol.is_asynchronous() && pays_plain_emission(rules) &&
                        run.rounds.size() % epoch_rounds == 0 && (epoch_rounds == 1 || !run.has_leaders());
  const std::vector<double> shares = shares_of_epochs(run, epoch_rounds);
  for (std::uint32_t miner = 0; miner < shares.size(); ++miner) {
    const double paid = run.tables.miners[miner].reward;
    const double due = shares[miner] * static_cast<double>(rules.emission_per_epoch);
    const double rounding = static_cast<double>(run.rounds.size()) + 1e-9 * due;
    if (shares[miner] == 0) {
      law.expect_between(paid, 0, 0, "only counted work is paid", {.miner = miner});
    } else if (is_exact) {
      law.expect_between(paid, due - rounding, due + rounding, "pay follows the counted shards", {.miner = miner});
    }
  }
}

}  // namespace

void check_books(const CheckedRun& run, const LawCheck& law) {
  check_outcomes(run, law);
  check_pay(run, law);
}

}  // namespace stakemine::stress::checker

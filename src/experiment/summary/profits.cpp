// SPDX-License-Identifier: Apache-2.0
#include "stakemine/core/assert.hpp"

#include "experiment/run/network_run.hpp"
#include "incentive/token.hpp"

#include <numeric>

namespace stakemine::experiment {
namespace {

// [holders] own stake at the beginning, in units of stake.
std::vector<std::uint64_t> opening_stakes(const protocol::Population& population) {
  std::vector<std::uint64_t> stakes = population.stake.units;
  const std::vector<std::uint64_t>& validators = population.validators.stake_units;
  stakes.insert(stakes.end(), validators.begin(), validators.end());
  for (const protocol::DelegatedStake& delegated : population.delegated)
    stakes[delegated.holder] -= std::accumulate(delegated.units.begin(), delegated.units.end(), std::uint64_t{0});
  return stakes;
}

// [holders] the change of what each owns, in units of money.
std::vector<double> gains_since(std::span<const std::uint64_t> stakes, const incentive::Ledger& ledger) {
  const std::vector<incentive::Money> worth = ledger.worth();
  std::vector<double> gains(stakes.size());
  for (std::size_t holder = 0; holder < gains.size(); ++holder) {
    const incentive::Money before = incentive::Money{stakes[holder]} * ledger.stake_unit(), after = worth[holder];
    gains[holder] = after >= before ? static_cast<double>(after - before) : -static_cast<double>(before - after);
  }
  return gains;
}

// [holders] the pay that each keeps after fees and after the part of its delegators.
std::vector<double> own_pay(const incentive::Payroll& payroll) {
  std::vector<std::uint64_t> pay(payroll.earned().begin(), payroll.earned().end());
  const auto pools = payroll.delegation().pools();
  for (std::uint32_t pool = 0; pool < pools.size(); ++pool)
    for (std::uint32_t delegator = 0; delegator < pools[pool].size(); ++delegator)
      pay[payroll.delegation().holder_of(pool)] -= pools[pool].earned(delegator);
  return {pay.begin(), pay.end()};
}

}  // namespace

HolderTable report_holders(const protocol::Population& population, const protocol::RunOutcome& run) {
  const incentive::Ledger& ledger = run.payroll->ledger();
  const std::vector<std::uint64_t> stakes = opening_stakes(population);
  const std::size_t holders = run.payroll->holders(), miners = population.size();
  STAKEMINE_ASSERT(stakes.size() == holders && ledger.size() >= holders, "one account for each miner and validator");
  HolderTable table;
  table.profit = gains_since(stakes, ledger);
  table.pay = own_pay(*run.payroll);
  table.stake.reserve(holders);
  for (const incentive::Money stake : stakes)
    table.stake.push_back(static_cast<double>(stake * ledger.stake_unit()) / incentive::kUnitsPerToken);
  for (std::size_t miner = 0; miner < population.registration_paid.size(); ++miner)
    table.profit[miner] -= incentive::kUnitsPerToken * population.registration_paid[miner];
  for (std::size_t miner = 0; miner < population.refused_stake.size(); ++miner)
    table.profit[miner] -= incentive::kUnitsPerToken * population.refused_stake[miner];
  for (std::size_t miner = 0; miner < population.work_cost.size(); ++miner)
    table.profit[miner] -= population.work_cost[miner] * run.shards_done[miner];
  for (std::uint32_t validator = 0; validator < run.validator_totals.evaluated.size(); ++validator)
    table.profit[miners + validator] -= population.validators.group_of(validator).evaluation_cost *
                                        static_cast<double>(run.validator_totals.evaluated[validator]);
  for (std::uint32_t validator = 0; run.leaders && validator < population.validators.size(); ++validator)
    table.profit[miners + validator] -= population.validators.group_of(validator).evaluation_cost *
                                        static_cast<double>(run.leaders->checked_updates[validator]);
  table.failed_checks = run.failed_checks;
  return table;
}

}  // namespace stakemine::experiment

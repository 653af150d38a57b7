// SPDX-License-Identifier: Apache-2.0
#include "stakemine/incentive/payroll.hpp"

#include "stakemine/core/assert.hpp"
#include "stakemine/core/error.hpp"

#include "config/member_calls.hpp"
#include "incentive/floor_of_share.hpp"

#include <algorithm>
#include <numeric>
#include <utility>

namespace stakemine::incentive {
namespace {

// Initial stakes of all ledger accounts: the holders', then the pools'.
std::vector<std::uint64_t> accounts_of(std::span<const std::uint64_t> stakes, std::span<const PoolSetup> pools) {
  std::vector<std::uint64_t> accounts(stakes.begin(), stakes.end());
  for (const PoolSetup& pool : pools)
    accounts.push_back(std::accumulate(pool.stakes.begin(), pool.stakes.end(), std::uint64_t{0}));
  return accounts;
}

// Empty for the built-in rules, which need only ratios.
std::vector<double> in_mean_shards(const PayrollSetup& setup, std::span<const std::uint64_t> work) {
  if (config::is_built_in(*setup.rule)) return {};
  std::vector<double> shards(work.begin(), work.end());
  for (double& amount : shards) amount *= setup.work_unit_shards;
  return shards;
}

}  // namespace

// The figures of the last kind are not stored, because they follow from the totals.
void PayrollTotals::serialize(Archive& archive) {
  std::array<std::uint64_t, kOffenceNames.size() - 1> counts{};
  std::copy_n(offences_by_kind.begin(), counts.size(), counts.begin());
  archive(epochs, offences, paid, fees, slashed, compounded, registration, counts);
  offences_by_kind.back() = offences;
  slashed_by_kind.back() = slashed;
  for (std::size_t kind = 0; kind < counts.size(); ++kind) {
    archive(slashed_by_kind[kind]);
    offences_by_kind[kind] = counts[kind];
    offences_by_kind.back() -= counts[kind];
    slashed_by_kind.back() -= slashed_by_kind[kind];
  }
}

Payroll::Payroll(PayrollSetup setup, std::span<const std::uint64_t> stakes, std::uint64_t stake_unit)
    : setup_(std::move(setup)),
      holders_(stakes.size()),
      ledger_(accounts_of(stakes, setup_.pools), stake_unit, setup_.vesting_epochs),
      needed_stake_(std::move(setup_.needed_stake)) {
  STAKEMINE_ASSERT(setup_.rule != nullptr && setup_.rounds_per_epoch > 0);
  if (!setup_.pools.empty()) {
    delegation_ = DelegationPools{setup_.pools, holders_, setup_.compound ? Yield::compounded : Yield::owed};
    stakes_.assign(stakes.begin(), stakes.end());
    delegation_.add_stakes(ledger_, stakes_);
  }
  if (setup_.compound || setup_.has_withdrawals() || !setup_.pools.empty() || setup_.vesting_epochs > 0)
    earned_.resize(stakes.size());
  begin_claims();
  ledger_.enter_taken(setup_.first_registrations, Sink::burn);
  ledger_.enter_taken(setup_.refused_stake, Sink::treasury);
  totals_.registration = setup_.first_registrations;
  if (setup_.registration_cost > 0) needed_stake_.resize(stakes.size());
  if (setup_.slashing) slashing_.emplace(setup_.slashing->correlated);
  if (setup_.slashing && setup_.slashing->jail_rounds > 0) jailed_until_.resize(stakes.size());
  update_excluded(0);
}

std::span<const std::uint64_t> Payroll::earned() const {
  return earned_.empty() ? ledger_.balances() : std::span<const std::uint64_t>{earned_};
}

std::vector<std::uint64_t> Payroll::locked() const {
  if (setup_.vesting_epochs == 0) return {};
  std::vector<std::uint64_t> locked(holders_);
  for (std::uint32_t account = 0; account < ledger_.size(); ++account) {
    const bool is_pool = account >= holders_;
    locked[is_pool ? delegation_.holder_of(account - static_cast<std::uint32_t>(holders_)) : account] +=
        ledger_.locked(account);
  }
  return locked;
}

std::span<const std::uint64_t> Payroll::effective_stakes() const {
  return effective_stakes_.empty() ? stakes() : std::span<const std::uint64_t>{effective_stakes_};
}

std::span<const std::uint64_t> Payroll::stakes() const {
  return stakes_.empty() ? ledger_.stakes() : std::span<const std::uint64_t>{stakes_};
}

void Payroll::serialize(Archive& archive) {
  archive.section("payroll");
  ledger_.serialize(archive);
  delegation_.serialize(archive);
  if (slashing_) archive(*slashing_, slashed_);
  archive(earned_, stakes_, jailed_until_, needed_stake_, excluded_, effective_stakes_, stake_version_, totals_);
  if (claims_) claims_->serialize(archive);
}

void Payroll::settle(const PayrollRound& round) {
  const std::uint64_t version = stake_version_;
  if (slashing_ && !round.offences.empty()) slash(round);
  if (setup_.registration_cost > 0 && !round.newcomers.empty()) charge_registration(round);
  if (setup_.has_withdrawals())
    ledger_.release(round.round, [this](std::uint32_t account, std::uint64_t stake) {
      if (!delegation_.empty()) delegation_.released(ledger_, account, stake);
    });
  if (claims_) add_claims(round, version);
  if (ends_epoch(round.round)) end_epoch(round);
  withdraw(round.round);
  const bool may_release = !jailed_until_.empty() && !excluded_.empty();
  if (stake_version_ != version || may_release || !delegation_.empty()) update_effective_stakes(round.round);
  if (!round.workers) ledger_.check_conserved();
  delegation_.check_accounts(ledger_);
}

void Payroll::slash(const PayrollRound& round) {
  std::vector<std::uint64_t> stakes(this->stakes().begin(), this->stakes().end());
  const auto least_due = [&](const Offence& offence) { return offence.round + setup_.unbonding_rounds; };
  const auto liable = [&](const Offence& offence) {
    return delegation_.slashable(ledger_, offence.offender, least_due(offence));
  };
  for (const Offence& offence : round.offences)
    stakes[offence.offender] = std::max(stakes[offence.offender], liable(offence));
  // Only the correlated part is used, because two offences of a holder may reach different withdrawals.
  slashing_->settle(round.round, round.offences, stakes);
  slashed_.resize(holders_);
  for (const Offence& offence : round.offences) {
    const std::uint32_t offender = offence.offender;
    const std::uint64_t due =
        floor_of_share(liable(offence), std::min(1.0, offence.fraction + slashing_->correlated_part()));
    const Money slashed = Money{ledger_.stake_unit()} *
                          delegation_.slash(ledger_, offender, due, setup_.slashing->to, least_due(offence));
    totals_.slashed += slashed;
    slashed_[offender] += static_cast<double>(slashed) / static_cast<double>(ledger_.stake_unit());
    totals_.slashed_by_kind[static_cast<std::size_t>(offence.kind)] += slashed;
    ++totals_.offences_by_kind[static_cast<std::size_t>(offence.kind)];
    if (!jailed_until_.empty()) jailed_until_[offender] = round.round + setup_.slashing->jail_rounds;
  }
  totals_.offences += round.offences.size();
  std::vector<std::uint32_t> offenders;
  for (const Offence& offence : round.offences) offenders.push_back(offence.offender);
  if (!offenders.empty()) apply_reduced_stakes(offenders);
}

// Takes the registration cost from the balance first, then from the holder's own stake, in whole units. A holder that
// has less loses everything, and is excluded.
void Payroll::charge_registration(const PayrollRound& round) {
  const std::uint64_t cost = setup_.registration_cost, unit = ledger_.stake_unit();
  for (const std::uint32_t holder : round.newcomers) {
    const std::uint64_t charged = ledger_.charge(holder, cost, Sink::burn), left = cost - charged;
    const std::uint64_t stake = ledger_.slash(holder, left / unit + (left % unit > 0 ? 1 : 0), Sink::burn);
    totals_.registration += charged + static_cast<Money>(stake) * unit;
    if (static_cast<Money>(stake) * unit < left) needed_stake_[holder] = PayrollSetup::kUnreachable;
  }
  apply_reduced_stakes(round.newcomers);
}

// Stake that was reduced in this round counts with its new value immediately; jail begins with the next round.
void Payroll::apply_reduced_stakes(std::span<const std::uint32_t> holders) {
  ++stake_version_;
  update_total_stakes();
  for (const std::uint32_t holder : holders)
    if (!effective_stakes_.empty() && effective_stakes_[holder] > 0) effective_stakes_[holder] = stakes()[holder];
}

void Payroll::update_total_stakes() {
  if (stakes_.empty()) return;
  std::copy_n(ledger_.stakes().begin(), holders_, stakes_.begin());
  delegation_.add_stakes(ledger_, stakes_);
}

void Payroll::begin_claims() {
  const Evidence evidence = setup_.rule->reads();
  if (setup_.rounds_per_epoch == 1 && setup_.window_shards == 0 && evidence != Evidence::weight) return;
  claims_.emplace(evidence, holders_, setup_.window_shards);
  delegation_.clear_claims();
}

void Payroll::add_claims(const PayrollRound& round, std::uint64_t version) {
  if (setup_.window_shards > 0) claims_->expect_emission(setup_.emission(totals_.epochs + claims_->epochs() + 1));
  claims_->add(round, effective_stakes(), version);
  for (std::uint32_t pool = 0; pool < delegation_.pools().size(); ++pool)
    delegation_.add_claim(ledger_, pool, claims_->of_round(round, effective_stakes(), delegation_.holder_of(pool)));
}

void Payroll::end_epoch(const PayrollRound& round) {
  if (!claims_ && round.workers && setup_.rule->pays_only_workers() && delegation_.empty() && !setup_.compound &&
      setup_.vesting_epochs == 0 && round.void_rounds == 0)
    return pay_workers(round, setup_.emission(++totals_.epochs));
  if (!claims_) return pay_epochs(round, 1);
  claims_->end_epoch(round);
  if (claims_->are_due()) pay_epochs(round, claims_->epochs());
}

void Payroll::close_window(const PayrollRound& last) {
  if (!claims_ || claims_->epochs() == 0) return;
  pay_epochs(last, claims_->epochs());
  update_effective_stakes(last.round);
  delegation_.check_accounts(ledger_);
}

std::vector<std::uint64_t> Payroll::earned_with_window(const PayrollRound& last) const {
  std::vector<std::uint64_t> sums(earned().begin(), earned().end());
  if (!claims_ || claims_->epochs() == 0 || !config::is_built_in(*setup_.rule)) return sums;
  std::uint64_t amount = 0;
  for (std::uint64_t epoch = 1; epoch <= claims_->epochs(); ++epoch)
    amount = std::min(kMaxEmission, amount + setup_.emission(totals_.epochs + epoch));
  std::vector<std::uint64_t> parts(holders_);
  PayrollRound preview = last;
  preview.is_preview = true;
  divide(preview, amount, parts);
  const DecimalShare fee{setup_.fee ? setup_.fee->share : 0};
  for (std::size_t i = 0; i < holders_; ++i) sums[i] += parts[i] - fee.of(parts[i]);
  return sums;
}

std::uint64_t PayrollSetup::emission(std::uint64_t epoch) const {
  const std::uint64_t full = emission_per_epoch;
  const double factor = emission_schedule ? emission_schedule->factor(epoch) : 1;
  return factor >= 1 ? full : floor_of_factor(full, factor);
}

// Vesting and recycling go from epoch to epoch. Without them, the emissions of a window are paid as one sum.
void Payroll::pay_epochs(const PayrollRound& round, std::uint64_t epochs) {
  const bool recycles = setup_.unpaid == Sink::recycle || (setup_.fee && setup_.fee->to == Sink::recycle);
  const bool adds_up = setup_.vesting_epochs == 0 && !recycles;
  for (std::uint64_t emitted = 0; epochs > 0; --epochs) {
    emitted += setup_.emission(++totals_.epochs);
    if (epochs == 1 || !adds_up || emitted > kMaxEmission - setup_.emission_per_epoch)
      pay(round, std::exchange(emitted, 0));
  }
  begin_claims();
}

std::uint64_t Payroll::divide(const PayrollRound& round, std::uint64_t amount, std::span<std::uint64_t> parts) const {
  Contributions columns{.work = round.work,
                        .stake = effective_stakes(),
                        .quality = round.quality,
                        .contribution = round.contribution,
                        .consensus = round.consensus,
                        .round = round.round,
                        .capacity = round.capacity,
                        .confirmed = round.confirmed};
  columns.validators = round.validators;
  columns.stake_unit = ledger_.stake_unit();
  columns.is_preview = round.is_preview;
  const std::vector<double> shards = in_mean_shards(setup_, claims_ ? claims_->work() : round.work);
  columns.shards = shards;
  columns.seed = setup_.seed;
  return claims_ ? claims_->divide(*setup_.rule, amount, columns, parts) : setup_.rule->reward(amount, columns, parts);
}

void Payroll::pay(const PayrollRound& round, std::uint64_t emitted) {
  const std::uint64_t recycled = std::min(ledger_.recycled(), kMaxEmission - emitted);
  std::vector<std::uint64_t> by_account(ledger_.size());
  const std::span<std::uint64_t> pay{by_account.data(), holders_};
  const auto withheld =
      static_cast<std::uint64_t>(Money{emitted + recycled} * round.void_rounds / setup_.rounds_per_epoch);
  const std::uint64_t unpaid = withheld + divide(round, emitted + recycled - withheld, pay);
  totals_.paid += emitted + recycled - unpaid;
  ledger_.pay(by_account, {unpaid, setup_.unpaid}, recycled);
  const DecimalShare fee_share{setup_.fee ? setup_.fee->share : 0};
  for (std::uint32_t i = 0; setup_.fee && i < holders_; ++i) pay[i] -= take_fee(i, fee_share.of(pay[i]));
  for (std::size_t i = 0; i < earned_.size(); ++i) earned_[i] += pay[i];
  ledger_.vest(by_account);
  totals_.compounded += static_cast<Money>(delegation_.share(ledger_, pay)) * ledger_.stake_unit();
  if (!setup_.compound) return;
  for (std::uint32_t i = 0; i < holders_; ++i)
    if (pay[i] > 0 || setup_.vesting_epochs > 0)
      totals_.compounded += static_cast<Money>(ledger_.bond(i)) * ledger_.stake_unit();
  ++stake_version_;
}

// Does what pay() does if only the accounts of the workers change.
void Payroll::pay_workers(const PayrollRound& round, std::uint64_t emitted) {
  const std::span<const std::uint32_t> workers = *round.workers;
  std::vector<std::uint64_t> work, stake, pay(workers.size());
  std::vector<double> quality;
  for (const std::uint32_t holder : workers) {
    work.push_back(round.work[holder]);
    stake.push_back(effective_stakes()[holder]);
    if (!round.quality.empty()) quality.push_back(round.quality[holder]);
  }
  const std::uint64_t recycled = std::min(ledger_.recycled(), kMaxEmission - emitted);
  const std::vector<double> shards = in_mean_shards(setup_, work);
  const Contributions columns{.work = work,
                              .stake = stake,
                              .quality = quality,
                              .round = round.round,
                              .stake_unit = ledger_.stake_unit(),
                              .shards = shards,
                              .seed = setup_.seed};
  const std::uint64_t unpaid = setup_.rule->reward(emitted + recycled, columns, pay);
  totals_.paid += emitted + recycled - unpaid;
  ledger_.pay_some(workers, pay, {unpaid, setup_.unpaid}, recycled);
  const DecimalShare fee_share{setup_.fee ? setup_.fee->share : 0};
  for (std::size_t i = 0; i < workers.size(); ++i) {
    if (setup_.fee) pay[i] -= take_fee(workers[i], fee_share.of(pay[i]));
    if (!earned_.empty()) earned_[workers[i]] += pay[i];
  }
}

std::uint64_t Payroll::take_fee(std::uint32_t holder, std::uint64_t fee) {
  const std::uint64_t taken = ledger_.charge(holder, fee, setup_.fee->to);
  totals_.fees += taken;
  return taken;
}

void Payroll::withdraw(std::uint64_t round) {
  for (const Withdrawal& withdrawal : setup_.withdrawals) {
    if (withdrawal.round != round) continue;
    for (std::uint32_t holder = withdrawal.first; holder < withdrawal.first + withdrawal.count; ++holder)
      ledger_.unbond(holder, floor_of_share(ledger_.stakes()[holder], withdrawal.share),
                     round + setup_.unbonding_rounds);
    ++stake_version_;
  }
  for (const DelegatorWithdrawal& withdrawal : setup_.delegator_withdrawals) {
    if (withdrawal.round != round) continue;
    delegation_.withdraw(ledger_, withdrawal, round + setup_.unbonding_rounds);
    ++stake_version_;
  }
}

// Holders stay in jail until the end of round jailed_until_.
bool Payroll::update_excluded(std::uint64_t round) {
  if (jailed_until_.empty() && needed_stake_.empty()) return false;
  std::vector<std::uint8_t> excluded(holders_);
  for (std::size_t i = 0; i < jailed_until_.size(); ++i) excluded[i] = jailed_until_[i] > round ? 1 : 0;
  for (std::size_t i = 0; i < needed_stake_.size(); ++i)
    if (stakes()[i] < needed_stake_[i]) excluded[i] = 1;
  if (std::ranges::find(excluded, 1) == excluded.end()) excluded.clear();
  const bool has_changed = excluded != excluded_;
  if (has_changed) excluded_ = std::move(excluded);
  effective_stakes_.clear();
  if (!excluded_.empty()) effective_stakes_.assign(stakes().begin(), stakes().end());
  for (std::size_t i = 0; i < excluded_.size(); ++i)
    if (excluded_[i] != 0) effective_stakes_[i] = 0;
  return has_changed;
}

// Recomputes the stakes that count in the next round.
void Payroll::update_effective_stakes(std::uint64_t round) {
  update_total_stakes();
  const bool has_changed = update_excluded(round);
  // Each round in which somebody is in jail counts as a change: it determines where sums of quotas are rounded.
  const auto lasts = [&](std::uint64_t until) { return until > round; };
  if (has_changed || std::ranges::any_of(jailed_until_, lasts)) ++stake_version_;
}

}  // namespace stakemine::incentive

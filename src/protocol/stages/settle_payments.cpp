// SPDX-License-Identifier: Apache-2.0
#include "protocol/stages/settle_payments.hpp"

#include "stakemine/incentive/fairness.hpp"

#include "protocol/nobody_can_work.hpp"
#include "protocol/round_state.hpp"
#include "protocol/run_outcome.hpp"

#include <algorithm>
#include <utility>
#include <string>

namespace stakemine::protocol {
namespace {

// Writes six columns, such as stake_gini. Does nothing if the total is 0.
void write_fairness(MetricRow& metrics, const std::string& quantity, std::span<const std::uint64_t> amounts) {
  const auto figures = incentive::fairness_figures(std::vector<double>(amounts.begin(), amounts.end()));
  if (figures.nakamoto == 0) return;
  metrics.set(MetricId{quantity + "_gini"}, figures.gini);
  metrics.set(MetricId{quantity + "_hhi"}, figures.hhi);
  metrics.set(MetricId{quantity + "_nakamoto"}, figures.nakamoto);
  metrics.set(MetricId{quantity + "_entropy"}, figures.entropy);
  metrics.set(MetricId{quantity + "_theil"}, figures.theil);
  metrics.set(MetricId{quantity + "_jain"}, figures.jain);
}

}  // namespace

SettlePayments::SettlePayments(RunParts& parts) : parts_(parts), miners_(parts.population.size()), offences_(parts) {}

void SettlePayments::serialize(Archive& archive) {
  parts_.presence.count_quotas();
  parts_.payroll.serialize(archive);
  parts_.assigner.serialize(archive, archive.reads() ? parts_.presence.standing() : Assigner::Standing{});
  if (parts_.downtime) archive(*parts_.downtime);
  archive(offences_, rounds_in_jail_);
}

std::optional<Request> SettlePayments::begin(RoundState& round, engine::Context&) {
  incentive::Payroll& payroll = parts_.payroll;
  const std::uint64_t version = payroll.stake_version();
  incentive::PayrollRound settled = payroll_round(round.number);
  if (round.few_have_worked()) {
    std::sort(round.workers.begin(), round.workers.end());
    round.workers.erase(std::unique(round.workers.begin(), round.workers.end()), round.workers.end());
    settled.workers = round.workers;
  }
  const bool changes_work = !round.aggregate.rejected.empty() || payroll.holders() > miners_;
  settled.work = changes_work ? paid_work(round) : parts_.book.paid_work(round);
  if (payroll.setup().rule->reads() == incentive::Evidence::quality) {
    settled.quality = round.contributions;
  } else {
    settled.contribution = round.contributions;
  }
  settled.consensus = round.consensus_rewards;
  settled.weight = parts_.assigner.weights();
  const OffenceBook::Judged judged = offences_.judge(round);
  settled.offences = judged.slashed;
  settled.offenders = judged.offenders;
  settled.newcomers = round.new_identities;
  if (parts_.leadership) settled.void_rounds = parts_.leadership->void_in_epoch;
  parts_.presence.end_round(round.number);
  if (!parts_.presence.somebody_is_admitted()) ++rounds_in_jail_;
  is_settling_ = true;
  payroll.settle(settled);
  is_settling_ = false;
  if (changes_work) clear_paid_work(round);
  if (payroll.stake_version() != version || !parts_.setup.protocol.is_asynchronous()) parts_.presence.count_quotas();
  if (payroll.stake_version() != version) parts_.assigner.reweigh(parts_.presence.standing(), round.number);
  if (!parts_.presence.somebody_is_admitted() && !some_miner_is_jailed(round.number + 1)) {
    round.ends_run = true;
    round.failure = kNobodyCanWork;
  }
  record_fairness(round.record);
  return std::nullopt;
}

std::span<const std::uint64_t> SettlePayments::paid_work(const RoundState& round) {
  const std::span<const std::uint64_t> accepted = parts_.book.paid_work(round);
  work_.resize(parts_.payroll.holders());
  if (round.few_have_worked()) {
    for (const MinerIndex miner : round.workers) work_[miner] = accepted[miner];
  } else {
    std::ranges::copy(accepted, work_.begin());
  }
  for (const std::size_t update : round.aggregate.rejected) work_[round.plan.miner[update]] = 0;
  return work_;
}

void SettlePayments::clear_paid_work(const RoundState& round) {
  if (!round.few_have_worked()) return work_.clear();
  for (const MinerIndex miner : round.workers) work_[miner] = 0;
}

incentive::PayrollRound SettlePayments::payroll_round(Round round) const {
  return {.round = round,
          .work = {},
          .capacity = parts_.population.capacity,
          .confirmed = parts_.population.confirmed,
          .validators = parts_.payroll.holders() - miners_};
}

bool SettlePayments::some_miner_is_jailed(Round round) const {
  for (MinerIndex miner = 0; miner < miners_; ++miner)
    if (parts_.payroll.is_jailed(miner, round)) return true;
  return false;
}

void SettlePayments::record_fairness(RoundRecord& record) const {
  constexpr std::size_t kMaxMiners = 100'000;  // sorting more miners would slow the run down noticeably
  constexpr Round kMaxPoints = 100;
  const Round rounds = parts_.setup.rounds, step = (rounds + kMaxPoints - 1) / kMaxPoints;
  if (miners_ > kMaxMiners || (record.round % step != 0 && record.round != rounds)) return;
  const std::vector<std::uint64_t> earned = parts_.payroll.earned_with_window(payroll_round(record.round));
  write_fairness(record.metrics, "reward", std::span{earned}.first(miners_));
  if (parts_.payroll.stake_version() > 0)
    write_fairness(record.metrics, "stake", parts_.payroll.stakes().first(miners_));
}

void SettlePayments::report(const RoundState& round, RunOutcome& outcome) const {
  parts_.presence.count_quotas();
  if (!std::exchange(is_settling_, true)) {
    parts_.payroll.close_window(payroll_round(round.finished));
    is_settling_ = false;
  }
  outcome.rounds_in_jail = rounds_in_jail_;
  const incentive::Payroll& payroll = parts_.payroll;
  const auto earned = payroll.earned();
  outcome.rewards.assign(earned.begin(), earned.begin() + static_cast<std::ptrdiff_t>(miners_));
  outcome.validator_rewards.assign(earned.begin() + static_cast<std::ptrdiff_t>(miners_), earned.end());
  outcome.ledger = payroll.ledger().check_conserved();
  outcome.vesting = payroll.locked();
  if (!outcome.vesting.empty()) outcome.vesting.resize(miners_);
  outcome.flows = payroll.totals();
  if (payroll.stake_version() > 0) {
    const auto stakes = payroll.stakes().first(miners_);
    outcome.stakes_at_end.assign(stakes.begin(), stakes.end());
  }
  outcome.payroll = &payroll;
}

}  // namespace stakemine::protocol

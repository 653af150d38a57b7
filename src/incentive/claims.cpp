// SPDX-License-Identifier: Apache-2.0
#include "stakemine/incentive/claims.hpp"

#include "stakemine/incentive/payroll.hpp"

#include <algorithm>
#include <cmath>
#include <numeric>
#include <utility>

namespace stakemine::incentive {
namespace {

double total_as_double(std::span<const std::uint64_t> amounts) {
  return static_cast<double>(std::accumulate(amounts.begin(), amounts.end(), Money{0}));
}

}  // namespace

void AccruedShares::add(std::span<const std::uint64_t> weights) {
  if (!std::ranges::equal(weights, latest_)) {
    earlier_.resize(latest_.size());
    for (std::size_t i = 0; i < earlier_.size(); ++i)
      earlier_[i] += static_cast<double>(latest_rounds_) * latest_share(i);
    latest_.assign(weights.begin(), weights.end());
    latest_total_ = total_as_double(weights);
    latest_rounds_ = 0;
  }
  ++latest_rounds_;
  ++rounds_;
  if (latest_total_ == 0) ++empty_rounds_;
}

double AccruedShares::latest_share(std::size_t holder) const {
  return holder < latest_.size() && latest_total_ > 0 ? static_cast<double>(latest_[holder]) / latest_total_ : 0;
}

std::vector<std::uint64_t> AccruedShares::weights() const {
  constexpr double kSteps = 1e15;  // A power of ten keeps round shares round.
  std::vector<std::uint64_t> accrued = latest_;
  for (std::size_t i = 0; i < earlier_.size(); ++i) {
    const double sum = earlier_[i] + static_cast<double>(latest_rounds_) * latest_share(i);
    accrued[i] = static_cast<std::uint64_t>(std::llround(kSteps * sum / static_cast<double>(rounds_)));
  }
  return accrued;
}

std::uint64_t AccruedShares::unclaimed(std::uint64_t amount) const {
  return rounds_ == 0 ? 0 : static_cast<std::uint64_t>(Money{amount} * empty_rounds_ / rounds_);
}

Claims::Claims(Evidence evidence, std::size_t holders, std::uint64_t window_shards)
    : evidence_(evidence), window_shards_(window_shards), work_(holders) {
  if (evidence == Evidence::quality || evidence == Evidence::contribution) sums_.resize(holders);
}

// Recycled money is paid also in epochs without an emission, so their work keeps some worth.
void Claims::expect_emission(std::uint64_t emission) {
  if (evidence_ == Evidence::stake || evidence_ == Evidence::weight) return;
  const double amount = std::max(1.0, static_cast<double>(emission));
  if (epochs_ == 0) first_emission_ = amount;
  worth_ = amount / first_emission_;
  if (worth_ != 1 && weighted_work_.empty()) weighted_work_.assign(work_.begin(), work_.end());
}

void Claims::add(const PayrollRound& round, std::span<const std::uint64_t> stakes, std::uint64_t version) {
  for (std::size_t i = 0; i < work_.size(); ++i) work_[i] += round.work[i];
  for (std::size_t i = 0; i < weighted_work_.size(); ++i)
    weighted_work_[i] += worth_ * static_cast<double>(round.work[i]);
  if (window_shards_ > 0) epoch_shards_ += total_as_double(round.work);
  switch (evidence_) {
    case Evidence::quality:
      for (std::size_t i = 0; i < sums_.size(); ++i)
        sums_[i] += worth_ * static_cast<double>(round.work[i]) * round.quality[i];
      break;
    case Evidence::contribution:
      for (std::size_t i = 0; i < sums_.size(); ++i) sums_[i] += worth_ * round.contribution[i];
      break;
    case Evidence::stake:
      shares_.add(stakes);
      break;
    case Evidence::weight:
      add_weights(round, version);
      break;
    case Evidence::work:
    case Evidence::consensus:
      break;
  }
}

void Claims::add_weights(const PayrollRound& round, std::uint64_t version) {
  conduct_.resize(round.weight.size());
  if (std::exchange(version_, version) == version && !shares_.latest().empty()) {
    shares_.add(shares_.latest());
  } else {
    // An offender keeps its weight until the epoch ends, so that its withheld pay goes to no other miner.
    std::vector<std::uint64_t> weights(round.weight.begin(), round.weight.end());
    for (std::size_t miner = 0; miner < weights.size(); ++miner)
      if (conduct_[miner].has_offended) weights[miner] = shares_.latest()[miner];
    shares_.add(weights);
  }
  for (std::size_t miner = 0; miner < conduct_.size(); ++miner)
    if (round.work[miner] > 0) conduct_[miner].has_worked = true;
  for (const std::uint32_t holder : round.offenders)
    if (holder < conduct_.size()) conduct_[holder].has_offended = true;
}

void Claims::end_epoch(const PayrollRound& round) {
  ++epochs_;
  const double shards = std::exchange(epoch_shards_, 0);
  shards_ += shards;
  version_ = UINT64_MAX;  // The next epoch reads the offenders' weights again.
  for (Conduct& miner : conduct_) {
    // An asynchronous update takes several epochs. If it is wrong or never comes, all of them are lost.
    if (miner.has_offended) miner.lost_epochs += 1 + (miner.has_worked ? 0 : miner.silent_epochs);
    miner.silent_epochs = miner.has_offended || miner.has_worked ? 0 : miner.silent_epochs + 1;
    miner.has_offended = miner.has_worked = false;
  }
  if (evidence_ != Evidence::consensus || (epochs_ == 1 && are_due())) return;
  sums_.resize(work_.size());
  const double total = total_as_double(round.consensus);
  for (std::size_t i = 0; total > 0 && i < sums_.size(); ++i)
    sums_[i] += worth_ * std::max(1.0, shards) * static_cast<double>(round.consensus[i]) / total;
}

double Claims::of_round(const PayrollRound& round, std::span<const std::uint64_t> stakes, std::uint32_t holder) const {
  switch (evidence_) {
    case Evidence::work:
      return worth_ * static_cast<double>(round.work[holder]);
    case Evidence::quality:
      return worth_ * static_cast<double>(round.work[holder]) * round.quality[holder];
    case Evidence::contribution:
      return worth_ * std::max(0.0, round.contribution[holder]);
    case Evidence::stake:
    case Evidence::weight:
      return shares_.latest_share(holder);
    case Evidence::consensus:
      break;
  }
  return worth_ * static_cast<double>(stakes[holder]);
}

std::uint64_t Claims::divide(const RewardRule& rule, std::uint64_t amount, Contributions columns,
                             std::span<std::uint64_t> pay) const {
  std::vector<std::uint64_t> weights = shares_.weights();
  std::vector<double> quality;
  std::vector<std::uint8_t> offended;
  std::vector<std::uint64_t> weighted(weighted_work_.size());
  if (!weighted.empty()) split(kMaxEmission, weighted_work_, weighted);
  columns.work = work_;
  if (!weighted.empty()) columns.work = weighted;
  switch (evidence_) {
    case Evidence::work:
      break;
    case Evidence::quality:
      quality = sums_;
      for (std::size_t i = 0; i < quality.size(); ++i)
        if (work_[i] > 0) quality[i] /= weighted.empty() ? static_cast<double>(work_[i]) : weighted_work_[i];
      columns.quality = quality;
      break;
    case Evidence::contribution:
      columns.contribution = sums_;
      break;
    case Evidence::stake:
      columns.stake = weights;
      break;
    case Evidence::weight:
      for (const Conduct& miner : conduct_) offended.push_back(miner.lost_epochs == epochs_ ? 1 : 0);
      columns.weight = weights;
      columns.offended = offended;
      break;
    case Evidence::consensus:
      if (sums_.empty()) break;
      weights.resize(sums_.size());
      split(kMaxEmission, sums_, weights);
      columns.consensus = weights;
      break;
  }
  const std::uint64_t unclaimed = shares_.unclaimed(amount);
  const std::uint64_t unpaid = rule.reward(amount - unclaimed, columns, pay);
  return unclaimed + unpaid + withhold_lost_epochs(pay);
}

// The rule itself decides about miners that have lost all epochs.
std::uint64_t Claims::withhold_lost_epochs(std::span<std::uint64_t> pay) const {
  std::uint64_t withheld = 0;
  for (std::size_t miner = 0; miner < conduct_.size(); ++miner) {
    const std::uint64_t lost = conduct_[miner].lost_epochs;
    if (lost == 0 || lost == epochs_) continue;
    const auto part = static_cast<std::uint64_t>(Money{pay[miner]} * lost / epochs_);
    pay[miner] -= part;
    withheld += part;
  }
  return withheld;
}

}  // namespace stakemine::incentive

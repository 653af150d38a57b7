// SPDX-License-Identifier: Apache-2.0
#include "protocol/exchange/releases.hpp"

#include "stakemine/core/assert.hpp"

#include <utility>

namespace stakemine::protocol {

// Miner i draws with the key i + 1, because the coordinator has the key 0.
ReleaseDraws ReleaseDraws::of(std::uint64_t seed, MinerIndex miner, Round round) {
  return {.batches = KeyedRandom{seed, Purpose::shard_shuffle, miner + 1U, round},
          .noise = KeyedRandom{seed, Purpose::privacy_noise, miner + 1U, round}};
}

KeyedRandom Releases::SumNoise::of_coordinator() const {
  constexpr std::uint64_t kCoordinatorKey = 0;
  return {releases_->setup_.seed, Purpose::privacy_noise, kCoordinatorKey, releases_->round_};
}

Releases::Releases(const Setup& setup, privacy::PrivacyAccount account)
    : setup_(setup),
      account_(std::move(account)),
      made_in_(setup.miners),
      uncharged_(setup.are_remembered ? setup.miners : 0),
      ordered_(setup.is_asynchronous ? setup.miners : 0),
      is_under_way_(ordered_.size()) {
  const bool is_consistent = setup.protects_single_updates || !setup.are_remembered;
  STAKEMINE_ASSERT(is_consistent, "the noise of a sum cannot hide what miners carry over from earlier rounds");
}

void Releases::begin_round(Round round) {
  STAKEMINE_ASSERT(round > round_, "a key of noise is used once");
  round_ = round;
}

void Releases::make_update(MinerIndex miner) {
  STAKEMINE_ASSERT(made_in_[miner] < round_, "a key of noise is used once");
  made_in_[miner] = round_;
  if (!uncharged_.empty()) ++uncharged_[miner];
}

Round Releases::order_update(MinerIndex miner) {
  if (!uncharged_.empty()) ++uncharged_[miner];
  return ++ordered_[miner];
}

// Each release gets new noise and new batches of records, as the accounting assumes.
ReleaseDraws Releases::draws_of(MinerIndex miner) const {
  const bool has_release = setup_.is_asynchronous || made_in_[miner] == round_;
  STAKEMINE_ASSERT(has_release, "there is no noise without a release");
  return ReleaseDraws::of(setup_.seed, miner, made_in_[miner]);
}

void Releases::send_update(MinerIndex miner) {
  const bool is_timely = setup_.is_asynchronous || made_in_[miner] == round_;
  STAKEMINE_ASSERT(is_timely, "an update is sent in the round in which it was made");
  if (setup_.trusts_coordinator) return;
  if (setup_.is_asynchronous) {
    if (is_under_way_[miner] != 0) return;
    is_under_way_[miner] = 1;
  }
  if (uncharged_.empty()) {
    // No update depends on an earlier one, so charge only this one.
    account_.count(miner, 1U);
    return;
  }
  // Charge this update together with the unsent ones that it depends on.
  const std::uint32_t releases = std::exchange(uncharged_[miner], 0U);
  account_.count(miner, releases);
}

Releases::SumNoise Releases::make_sum(std::span<const MinerIndex> miners) {
  STAKEMINE_ASSERT(!setup_.protects_single_updates);
  STAKEMINE_ASSERT(summed_in_ < round_, "a key of noise is used once");
  summed_in_ = round_;
  if (setup_.hides_participants) {
    account_.count_all();
  } else if (setup_.trusts_coordinator) {
    account_.count(miners);
  }
  return SumNoise{*this};
}

privacy::PrivacyAccount Releases::account_after_next_round(std::span<const double> amounts) const {
  privacy::PrivacyAccount revealed = account_;
  // With the noise of a sum, a miner's own noise multiplier depends on the amounts of all miners.
  if (!setup_.protects_single_updates) revealed.set_amounts(amounts);
  for (MinerIndex miner = 0; miner < setup_.miners; ++miner) {
    // An update that is under way is the miner's next one, and has been charged.
    if (setup_.is_asynchronous && is_under_way_[miner] != 0) continue;
    // The next update also reveals the unsent ones that it depends on.
    const std::uint32_t unsent = uncharged_.empty() ? 0 : uncharged_[miner];
    revealed.count(miner, unsent + 1);
  }
  return revealed;
}

void Releases::serialize(Archive& archive) {
  archive(account_, publications_);
  if (setup_.are_remembered) archive(uncharged_);
  if (setup_.is_asynchronous) archive(ordered_, is_under_way_, round_);
}

}  // namespace stakemine::protocol

// SPDX-License-Identifier: Apache-2.0
#include "protocol/dispatch/scheduler.hpp"

#include "stakemine/core/error.hpp"
#include "stakemine/protocol/reputations.hpp"
#include "stakemine/stake/weighting.hpp"

#include "config/member_calls.hpp"
#include "core/tree_sum.hpp"
#include "protocol/dispatch/queue_properties.hpp"

#include <algorithm>
#include <cmath>
#include <iterator>
#include <utility>

#include <fmt/core.h>

namespace stakemine::protocol {
namespace {

// Returns what a policy may know of an assignment. The coordinator learns how long a miner has computed only from its
// update.
stake::PastAssignment as_coordinator_sees(const AssignmentRecord& record) {
  const bool has_arrived = record.arrived != kNever;
  const VirtualTime end_of_wait = has_arrived ? record.arrived : record.ended;
  const VirtualTime departed = record.sent + record.setup_wait;
  return {.miner = record.miner,
          .shards = record.shards.count,
          .sent_s = seconds(departed - VirtualTime{}),
          .time_s = seconds(end_of_wait - departed),
          .compute_s = has_arrived ? seconds(record.done - record.began) : 0,
          .outcome = record.outcome};
}

}  // namespace

Scheduler::Scheduler(const Setup& setup)
    : setup_(setup),
      policy_(setup.policy ? setup.policy.make() : nullptr),
      chunk_policy_(dynamic_cast<stake::ChunkPolicy*>(policy_.get())),
      random_(setup.seed, Purpose::allocation_policy),
      tokens_(setup.population->size()),
      present_(tokens_.size()),
      weights_(tokens_.size()) {
  if (setup.dispatch && properties_of(setup.dispatch->queue).sizes_chunks) guided_.emplace(setup.dispatch->factor);
  const Population& population = *setup.population;
  for (MinerIndex miner = 0; miner < population.size(); ++miner)
    cores_.push_back(population.groups[population.group[miner]].host.cores);
}

void Scheduler::assignments_ended(Round /*round*/, std::span<const AssignmentRecord> records) {
  std::ranges::transform(records, std::back_inserter(ended_), as_coordinator_sees);
}

void Scheduler::serialize(Archive& archive) {
  if (policy_ == nullptr) return;
  archive.section("policy");
  archive(ended_);
  config::call_member(*policy_, [&] { archive(*policy_); });
}

void Scheduler::fail(std::string_view what) const {
  STAKEMINE_ASSERT(policy_ != nullptr, "the built-in rules make no mistake");
  throw MemberError(fmt::format(R"(your policy "{}" {})", setup_.policy.name(), what));
}

stake::AllocationRound Scheduler::known(std::span<const stake::PastAssignment> ended, VirtualTime now) {
  return {round_, seconds(now - VirtualTime{}), setup_.shards, tokens_, cores_, reputation_, present_, ended, random_};
}

void Scheduler::weigh(const Occasion& occasion, std::span<std::uint64_t> weights) {
  round_ = occasion.round;
  random_ = {setup_.seed, Purpose::allocation_policy, 0, occasion.draw};
  reputation_ = occasion.reputation;
  std::ranges::copy(weights, weights_.begin());
  const double units_of_token = std::pow(10.0, setup_.population->stake.decimals);
  for (std::size_t miner = 0; miner < weights.size(); ++miner) {
    tokens_[miner] = static_cast<double>(occasion.stakes[miner]) / units_of_token;
    const bool is_absent = !occasion.absent.empty() && occasion.absent[miner] != 0;
    present_[miner] = weights[miner] > 0 && !is_absent ? 1 : 0;
  }
  if (policy_ != nullptr && std::ranges::count(present_, 1) > 0) ask_for_weights(occasion.now);

  // Find the weights without reputation, which chunk() needs for miners that would otherwise be idle.
  plain_weights_.clear();
  const bool needs_plain_weights = sizes_chunks() && occasion.weighed_by != nullptr;
  if (needs_plain_weights) {
    // Reputation cannot be divided out of weights that the user's policy has changed.
    const bool policy_has_kept_weights = std::ranges::equal(weights, weights_);
    if (policy_has_kept_weights) remove_reputation(*occasion.weighed_by);
  }
  std::ranges::copy(weights_, weights.begin());
}

void Scheduler::remove_reputation(const Reputations& reputations) {
  if (std::ranges::max(weights_) == 0) return;
  std::vector<double> plain(weights_.begin(), weights_.end());
  for (MinerIndex miner = 0; miner < plain.size(); ++miner) plain[miner] /= reputations.factor(miner);
  plain_weights_.resize(plain.size());
  stake::round_weights(plain, plain_weights_);
}

void Scheduler::ask_for_weights(VirtualTime now) {
  std::vector<double> shares(weights_.begin(), weights_.end());
  const double total = tree_sum(shares);
  for (double& share : shares) share /= total;
  std::vector<double> chosen = shares;  // The policy changes these in place.
  config::call_member(*policy_, [&] { policy_->weigh(known(ended_, now), chosen); });
  ended_.clear();
  if (chosen == shares) return;  // Keep the integer weights, which are more exact.

  // Check the policy's answer. A miner whose weight was 0 keeps that weight.
  bool somebody_works = false;
  for (std::size_t miner = 0; miner < chosen.size(); ++miner) {
    if (!std::isfinite(chosen[miner]) || chosen[miner] < 0)
      fail(fmt::format("gave miner {} the weight {}; expected a finite number of at least 0", miner, chosen[miner]));
    if (weights_[miner] == 0) chosen[miner] = 0;
    if (chosen[miner] > 0 && present_[miner] != 0) somebody_works = true;
  }
  if (!somebody_works)
    fail(fmt::format("gave the weight 0 to all {} miners that are present; expected a positive weight for one",
                     std::ranges::count(present_, 1)));
  stake::round_weights(chosen, weights_);
}

void Scheduler::begin_chunks(std::span<const MinerIndex> miners) {
  plain_guided_ = plain_weights_.empty() ? std::nullopt : guided_;  // a copy, which gets the other weights below
  if (guided_) guided_->begin_round(weights_, miners);
  if (plain_guided_) plain_guided_->begin_round(plain_weights_, miners);
  median_speed_.reset();
  std::ranges::fill(present_, 0);
  workers_.assign(present_.size(), 0);
  present_weight_ = 0;
  most_weight_ = 0;
  shown_ = 0;
}

void Scheduler::count_worker(MinerIndex miner, int change) {
  workers_[miner] += change;
  const std::uint8_t is_present = workers_[miner] > 0 ? 1 : 0;
  // Update the present weight only when the miner gains its first usable worker, or loses its last.
  if (present_[miner] == is_present) return;
  present_[miner] = is_present;
  if (is_present != 0) {
    present_weight_ += weights_[miner];
  } else {
    present_weight_ -= weights_[miner];
  }
  if (guided_) guided_->count_present(miner, change);
  if (plain_guided_) plain_guided_->count_present(miner, change);
  most_weight_ = std::max(most_weight_, present_weight_);
}

bool Scheduler::has_lost_much_weight() {
  if (4 * present_weight_ >= 3 * most_weight_) return false;
  most_weight_ = present_weight_;
  return true;
}

double Scheduler::expected_speed_flops(MinerIndex miner) {
  if (!median_speed_) {
    std::vector<std::pair<double, double>> miners;  // a miner's speed per weight, and its weight
    for (MinerIndex other = 0; other < weights_.size(); ++other) {
      const auto weight = static_cast<double>(weights_[other]);
      if (weight > 0) miners.emplace_back(setup_.population->nominal_speed_flops(other) / weight, weight);
    }
    median_speed_ = median_by_weight(std::move(miners));
  }
  return *median_speed_ * static_cast<double>(weights_[miner]);
}

std::uint64_t Scheduler::chunk(stake::FreeMiner free, std::uint64_t least_usual,
                               std::span<const AssignmentRecord> of_round, VirtualTime now) {
  free.share = static_cast<double>(weights_[free.miner]) / static_cast<double>(present_weight_);
  if (guided_) free.usual = guided_->chunk(known({}, now), free);
  if (plain_guided_ && free.usual == 0) {
    // A miner without a chunk is never checked, so its reputation could not recover. Give it the chunk that it would
    // get without reputation, but at most one shard for each core.
    const std::uint64_t without_reputation = plain_guided_->chunk(known({}, now), free);
    free.usual = std::min(free.cores, without_reputation);
  }
  free.usual = std::max(free.usual, least_usual);
  if (chunk_policy_ == nullptr) return free.usual;

  // Ask the user's policy, and show it the assignments that have ended since it was last asked.
  const std::span<const AssignmentRecord> new_records = of_round.subspan(shown_);
  shown_ = of_round.size();
  std::vector<stake::PastAssignment> ended;
  std::ranges::transform(new_records, std::back_inserter(ended), as_coordinator_sees);
  const auto ask_policy = [&] { return chunk_policy_->chunk(known(ended, now), free); };
  const std::int64_t shards = config::call_member(*policy_, ask_policy);
  if (shards < 0) fail(fmt::format("gave miner {} a chunk of {} shards; expected at least 0", free.miner, shards));
  return static_cast<std::uint64_t>(shards);
}

}  // namespace stakemine::protocol

// SPDX-License-Identifier: Apache-2.0
#include "stakemine/incentive/reward.hpp"

#include "stakemine/core/assert.hpp"

#include "config/member_calls.hpp"

#include <algorithm>
#include <cmath>
#include <stdexcept>
#include <vector>

namespace stakemine::incentive {
namespace {

// The remainders of the divisions are carried on. No division needs the one before, so they overlap in the processor.
template <class Word>
void split_by_total(std::uint64_t amount, std::span<const std::uint64_t> weights, Word total,
                    std::span<std::uint64_t> pay) {
  Word carry = 0;
  for (std::size_t i = 0; i < weights.size(); ++i) {
    const Word due = Word{amount} * weights[i], whole = due / total;
    carry += due - whole * total;
    const Word extra = 1 - ((carry - total) >> (8 * sizeof(Word) - 1));  // carry ≥ total, without a branch
    pay[i] = static_cast<std::uint64_t>(whole + extra);
    carry -= extra * total;
  }
}

}  // namespace

__extension__ typedef unsigned __int128 Uint128;

std::uint64_t split(std::uint64_t amount, std::span<const std::uint64_t> weights, std::span<std::uint64_t> pay) {
  if (weights.size() != pay.size())  // A user's rule may call this.
    throw std::invalid_argument(fmt::format("split got {} weights for {} payments", weights.size(), pay.size()));
  STAKEMINE_ASSERT(amount <= kMaxEmission);
  Uint128 total = 0;
  for (const std::uint64_t weight : weights) total += weight;
  if (total == 0) {
    std::ranges::fill(pay, 0);
    return amount;
  }
  if (total >> 63 == 0 && (amount * total) >> 64 == 0) {
    split_by_total(amount, weights, static_cast<std::uint64_t>(total), pay);  // 64 bits are faster
  } else {
    split_by_total(amount, weights, total, pay);
  }
  return 0;
}

std::uint64_t split(std::uint64_t amount, std::span<const double> weights, std::span<std::uint64_t> pay) {
  constexpr double kSteps = 0x1p40;
  const double largest = weights.empty() ? 0 : *std::max_element(weights.begin(), weights.end());
  std::vector<std::uint64_t> steps(weights.size());
  if (largest > 0)
    std::transform(weights.begin(), weights.end(), steps.begin(), [&](double weight) {
      return static_cast<std::uint64_t>(std::llround(kSteps * (std::max(0.0, weight) / largest)));
    });
  return split(amount, steps, pay);
}

std::uint64_t RewardRule::reward(std::uint64_t emission, const Contributions& contributions,
                                 std::span<std::uint64_t> pay) const {
  STAKEMINE_ASSERT(contributions.work.size() == pay.size() && contributions.stake.size() == pay.size(),
                   "expected one entry per holder");
  const bool there = (reads() != Evidence::quality || contributions.quality.size() == pay.size()) &&
                     (reads() != Evidence::contribution || contributions.contribution.size() == pay.size()) &&
                     (reads() != Evidence::consensus || contributions.consensus.size() == pay.size());
  STAKEMINE_ASSERT(there, "the column that the rule reads is missing");
  const std::uint64_t unpaid = config::call_member(*this, [&] { return do_reward(emission, contributions, pay); });
  Uint128 sum = unpaid;
  for (const std::uint64_t amount : pay) sum += amount;
  if (sum != emission)
    config::refuse_result(*this, "paid {} and left {} unpaid; expected a sum of {}, which is the emission",
                          sum - unpaid, unpaid, emission);
  return unpaid;
}

const config::Family<RewardRule>& RewardRule::family() {
  using config::member;
  static const config::Family<RewardRule> all{
      "reward",
      "Divides an emission among the nodes.",
      {
          member<WorkReward, RewardRule>(
              "work",
              "In proportion to accepted shards. These are the shards with the outcome `counted`. Strength: Idle "
              "miners earn nothing. Weakness: Bad work is paid unless it is detected.",
              "proof of useful work"),
          member<StakeReward, RewardRule>(
              "stake",
              "In proportion to the stake. Stake counts as 0 in jail. Strength: Sybils gain nothing. Weakness: "
              "Idleness and bad work are paid, and inequality lasts.",
              "proof of stake"),
          member<WorkTimesQualityReward, RewardRule>(
              "work_times_quality",
              "In proportion to accepted shards times the similarity of the update to the aggregate. Each round adds "
              "shards · max(0, cos(update, aggregate)). Strength: It protects against noise and sign flips. Weakness: "
              "Copied updates are paid, and a wrong aggregate misleads the rule.",
              "quality: Xu et al. 2021, \"Gradient driven rewards\""),
          member<ContributionReward, RewardRule>(
              "contribution",
              "In proportion to each update's measured contribution to the model. A miner's contributions are added up "
              "over the rounds, and a negative sum counts as 0. Strength: Updates that do not help earn nothing. "
              "Weakness: Miners can overfit the held-out rows. Estimates are noisy if there are few `permutations`.",
              "Shapley 1953; Ghorbani and Zou 2019, \"Data Shapley\""),
          member<ConsensusReward, RewardRule>(
              "consensus",
              "As the validators' consensus decides, to miners and validators. They get Yuma's incentives and "
              "dividends. Strength: It withstands a minority of the validators' stake. Weakness: It does not withstand "
              "a majority, or copied ratings.",
              "Opentensor Foundation 2022, \"Yuma consensus\""),
          member<WeightReward, RewardRule>(
              "weight",
              "In proportion to the weight; pay for unconfirmed capacity and that of offenders is withheld. Of the "
              "emission E, a miner gets ⌊E · w/Σw · min(1, `confirmed`/`capacity`)⌋. Here w is its weight from the "
              "allocation's weighting over the rounds of the epoch, ignoring speeds and reputations. A miner with any "
              "offence in the epoch gets nothing, even without `slashing`. The key `unpaid` says where the rest goes. "
              "Strength: It protects against offences, and against computing power that checks have not confirmed. "
              "Weakness: It pays miners that are given no work, such as those that have left.",
              "Gonka 2025, keeper/bitcoin_rewards.go"),
      }};
  return all;
}

}  // namespace stakemine::incentive

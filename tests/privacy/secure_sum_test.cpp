// SPDX-License-Identifier: Apache-2.0
#include "stakemine/privacy/secure_sum.hpp"

#include "support/reference/masked_sum.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace stakemine::privacy::secure_sum_test {
namespace {

using reference::MaskedRound;
using ::testing::ElementsAre;

// What a run computes: the plain sum of the updates that arrived, unless the round is given up.
std::optional<std::vector<std::uint64_t>> plain_sum(const MaskedRound& round) {
  std::vector<std::uint8_t> ring;
  std::vector<std::uint64_t> sum(round.updates.front().size());
  for (std::size_t miner = 0; miner < round.answered.size(); ++miner) {
    if (round.answered[miner] > 0) ring.push_back(round.answered[miner]);
    for (std::size_t i = 0; round.answered[miner] >= kUpdatePhase && i < sum.size(); ++i)
      sum[i] += round.updates[miner][i];
  }
  if (!can_unmask(ring, {.neighbors = round.neighbors, .threshold = round.threshold, .at_least = round.at_least}))
    return std::nullopt;
  return sum;
}

MaskedRound random_round(std::size_t miners, KeyedRandom& random) {
  MaskedRound round;
  round.seed = random.bits();
  for (std::size_t miner = 0; miner < miners; ++miner) {
    round.updates.push_back({random.bits(), random.bits()});
    round.answered.push_back(static_cast<std::uint8_t>(random.below(8) < 5 ? 4 : random.below(5)));
  }
  return round;
}

TEST(SecureSum, EqualsThatOfRealMasksForEveryPatternOfDropoutsInSmallGroups) {
  KeyedRandom random{1, Purpose::test};
  for (std::size_t miners = 1; miners <= 5; ++miners) {
    MaskedRound round = random_round(miners, random);
    round.neighbors = miners - 1;
    std::size_t patterns = 1, unmasked = 0;
    for (std::size_t miner = 0; miner < miners; ++miner) patterns *= kAggregationPhases + 1;
    for (std::size_t pattern = 0; pattern < patterns; ++pattern) {
      for (std::size_t miner = 0, rest = pattern; miner < miners; ++miner, rest /= kAggregationPhases + 1)
        round.answered[miner] = static_cast<std::uint8_t>(rest % (kAggregationPhases + 1));
      for (round.threshold = 1; round.threshold < std::max<std::size_t>(2, miners); ++round.threshold) {
        const auto expected = reference::MaskedSum{round}.unmask();
        ASSERT_EQ(plain_sum(round), expected) << miners << " miners, pattern " << pattern;
        if (expected) ++unmasked;
      }
    }
    EXPECT_GT(unmasked, 0U);
    EXPECT_LT(unmasked, patterns * miners);
  }
}

TEST(SecureSum, EqualsThatOfRealMasksInThousandsOfLargerRings) {
  KeyedRandom random{2, Purpose::test};
  std::size_t unmasked = 0;
  constexpr std::size_t kRounds = 3000;
  for (std::size_t i = 0; i < kRounds; ++i) {
    MaskedRound round = random_round(6 + random.below(15), random);
    round.neighbors = 2 + 2 * random.below(4);
    round.threshold = 1 + random.below(round.neighbors);
    round.at_least = random.below(round.updates.size());
    const auto expected = reference::MaskedSum{round}.unmask();
    ASSERT_EQ(plain_sum(round), expected) << "round " << i;
    if (expected) ++unmasked;
  }
  EXPECT_GT(unmasked, kRounds / 10);
  EXPECT_LT(unmasked, kRounds * 9 / 10);
}

TEST(AggregationPlan, SurvivesTheDropoutsThatItPlansFor) {
  KeyedRandom random{3, Purpose::test};
  for (const std::uint64_t miners : {5, 30, 200}) {
    const std::uint64_t dropouts = miners_in_share(0.2, miners);
    const auto plan = plan_aggregation(miners, miners_in_share(0.1, miners), dropouts);
    ASSERT_TRUE(plan);
    std::vector<std::uint8_t> ring(miners, kAggregationPhases);
    for (std::uint64_t i = 0; i < dropouts; ++i) ring[i] = kSharesPhase;
    for (int order = 0; order < 100; ++order) {
      shuffle(std::span{ring}, random);
      EXPECT_TRUE(can_unmask(ring, *plan));
    }
    for (std::uint8_t& answered : ring)
      if (answered == kAggregationPhases) {
        answered = kSharesPhase;  // one more
        break;
      }
    EXPECT_FALSE(can_unmask(ring, *plan));
  }
}

TEST(AggregationPlan, IsImpossibleIfTooFewHonestMinersStay) {
  EXPECT_FALSE(plan_aggregation(10, 5, 4));
  EXPECT_TRUE(plan_aggregation(10, 4, 4));
  EXPECT_FALSE(plan_aggregation(1'000'000, 500'000, 600'000));
  EXPECT_FALSE(plan_aggregation(3, 0, 1));  // two would stay, and nobody has two neighbours
}

TEST(MinersInShare, RoundsDownButForgivesRoundingErrors) {
  EXPECT_EQ(miners_in_share(0.29, 100), 29U);  // 0.29 · 100 is below 29 in binary
  EXPECT_EQ(miners_in_share(0.2, 12), 2U);
}

TEST(NeighborsThatAnswered, GoAroundTheRing) {
  const std::vector<std::uint8_t> ring{4, 2, 4, 1, 4, 3};
  EXPECT_THAT(neighbors_that_answered(ring, 2, 4), ElementsAre(0, 2, 0, 2, 0, 2));
  EXPECT_THAT(neighbors_that_answered(ring, 4, 4), ElementsAre(2, 2, 2, 2, 2, 2));
  EXPECT_THAT(neighbors_that_answered(ring, 5, 2), ElementsAre(4, 4, 4, 5, 4, 4));
}

TEST(SignedSum, WrapsAround) {
  EXPECT_EQ(signed_sum(0xFFFFFFFF, 32), -1);
  EXPECT_EQ(signed_sum(0x1'0000'0005, 32), 5);
  EXPECT_EQ(signed_sum(std::uint64_t{1} << 63, 64), std::numeric_limits<std::int64_t>::min());
}

}  // namespace
}  // namespace stakemine::privacy::secure_sum_test

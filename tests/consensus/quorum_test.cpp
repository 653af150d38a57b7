// SPDX-License-Identifier: Apache-2.0
#include "stakemine/core/random.hpp"

#include "consensus/proposer_rotation.hpp"
#include "consensus/quorum.hpp"

#include <map>
#include <numeric>

#include <boost/multiprecision/cpp_int.hpp>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace stakemine::consensus::quorum_test {
namespace {

using ::testing::ElementsAre;
using Stakes = std::vector<std::uint64_t>;
using Integer = boost::multiprecision::cpp_int;

TEST(QuorumTally, NeedsMoreThanTwoThirds) {
  QuorumTally tally(Stakes{1, 1, 3, 1});
  EXPECT_EQ(tally.add(2, 7), VoteOutcome::counted);
  EXPECT_FALSE(tally.quorum());
  EXPECT_EQ(tally.add(1, 7), VoteOutcome::counted);  // 4 of 6
  EXPECT_FALSE(tally.quorum());
  EXPECT_EQ(tally.add(0, 7), VoteOutcome::counted);
  ASSERT_TRUE(tally.quorum());
  EXPECT_EQ(**tally.quorum(), 7U);
  EXPECT_EQ(tally.held(7), 5U);
  EXPECT_EQ(tally.voted(), 5U);
}

TEST(QuorumTally, NilCanHaveAQuorum) {
  QuorumTally tally(Stakes{2, 1, 1});
  tally.add(0, std::nullopt);
  tally.add(1, std::nullopt);
  ASSERT_TRUE(tally.quorum());
  EXPECT_EQ(*tally.quorum(), Ballot{});
}

TEST(QuorumTally, CountsTheFirstVoteAndKeepsTheEvidence) {
  QuorumTally tally(Stakes{4, 5});
  EXPECT_EQ(tally.add(0, 1), VoteOutcome::counted);
  EXPECT_EQ(tally.add(0, 1), VoteOutcome::repeated);
  EXPECT_EQ(tally.add(0, 2), VoteOutcome::equivocated);
  EXPECT_EQ(tally.add(0, std::nullopt), VoteOutcome::equivocated);
  EXPECT_EQ(tally.held(1), 4U);
  EXPECT_EQ(tally.held(2), 0U);
  EXPECT_THAT(tally.equivocations(), ElementsAre(Equivocation{0, 1, 2}));
}

TEST(QuorumTally, ClosesWhenNoBallotCanReachAQuorum) {
  QuorumTally tally(Stakes{1, 1, 1, 1, 1, 1, 1});
  for (std::uint32_t voter = 0; voter < 4; ++voter) {
    EXPECT_TRUE(tally.is_open());
    tally.add(voter, voter % 2);
  }
  EXPECT_TRUE(tally.is_open());  // 2 votes plus the 3 that are left
  tally.add(4, 2);
  EXPECT_FALSE(tally.is_open());
  EXPECT_FALSE(QuorumTally(Stakes{0, 0}).is_open());
}

// Voters with random stake vote in random order; some of them tell each observer something different.
TEST(QuorumTally, ObserversDisagreeOnlyIfAThirdVotesTwice) {
  std::size_t agreed = 0, split = 0;
  for (std::uint64_t seed = 0; seed < 2000; ++seed) {
    KeyedRandom random(seed, Purpose::test);
    const std::size_t n = 1 + random.below(9);
    Stakes stake(n);
    for (auto& one : stake) one = random.bits() >> (4 + random.below(60));
    Integer total = std::accumulate(stake.begin(), stake.end(), Integer{0}), twice = 0;
    std::vector<bool> votes_twice(n);
    for (std::size_t i = 0; i < n; ++i) {
      votes_twice[i] = random.below(3) == 0;
      if (votes_twice[i]) twice += stake[i];
    }
    std::vector<std::uint64_t> honest(n);
    for (auto& ballot : honest) ballot = random.below(2);
    std::vector<std::optional<Ballot>> found;
    for (std::uint64_t observer = 0; observer < 2; ++observer) {
      QuorumTally tally(stake);
      std::map<std::uint64_t, Integer> held;
      std::vector<std::uint32_t> order(n);
      std::iota(order.begin(), order.end(), 0U);
      shuffle(std::span(order), random);
      for (const std::uint32_t voter : order) {
        const std::uint64_t ballot = votes_twice[voter] ? observer : honest[voter];
        tally.add(voter, ballot);
        held[ballot] += stake[voter];
        bool reached = false;
        for (const auto& [digest, sum] : held) reached = reached || (total > 0 && sum * 3 >= total * 2);
        ASSERT_EQ(tally.quorum().has_value(), reached);
      }
      found.push_back(tally.quorum());
    }
    if (!found[0] || !found[1]) continue;
    (*found[0] == *found[1] ? agreed : split) += 1;
    if (twice * 3 < total) {
      EXPECT_EQ(*found[0], *found[1]) << "seed " << seed;
    }
  }
  EXPECT_GT(agreed, 100U);
  EXPECT_GT(split, 10U);
}

TEST(ProposerRotation, SpreadsTurnsSmoothly) {
  ProposerRotation rotation(3);
  std::vector<std::uint32_t> turns;
  for (int k = 0; k < 7; ++k) turns.push_back(rotation.next(Stakes{5, 1, 1}));
  EXPECT_THAT(turns, ElementsAre(0, 0, 1, 0, 2, 0, 0));  // the example in nginx's documentation of the algorithm
}

TEST(ProposerRotation, GivesExactSharesInAPeriodAndNeverAWholeTurnMore) {
  for (std::uint64_t seed = 0; seed < 100; ++seed) {
    KeyedRandom random(seed, Purpose::test, 1);
    Stakes stake(1 + random.below(8));
    for (auto& one : stake) one = random.below(20);
    stake[0] += 1;
    const std::uint64_t total = std::accumulate(stake.begin(), stake.end(), std::uint64_t{0});
    ProposerRotation rotation(stake.size());
    Stakes turns(stake.size());
    for (std::uint64_t k = 1; k <= 2 * total; ++k) {
      ++turns[rotation.next(stake)];
      for (std::size_t i = 0; i < stake.size(); ++i) ASSERT_LT(turns[i] * total, k * stake[i] + total);
    }
    for (std::size_t i = 0; i < stake.size(); ++i) EXPECT_EQ(turns[i], 2 * stake[i]);
  }
}

TEST(ProposerRotation, AdaptsToChangedStakes) {
  ProposerRotation rotation(2);
  const std::uint64_t large = std::uint64_t{1} << 62;
  for (int k = 0; k < 1000; ++k) rotation.next(Stakes{3 * (large / 2), large / 2});
  Stakes turns(2);
  for (int k = 0; k < 1000; ++k) ++turns[rotation.next(Stakes{1, 3})];
  EXPECT_NEAR(static_cast<double>(turns[0]), 250, 1);
  for (int k = 0; k < 10; ++k) EXPECT_EQ(rotation.next(Stakes{0, 1}), 1U);
}

// Validator 0 has 7.3 % of the stake, and is in jail for one turn after each of its own. By CometBFT's rules, it has 5
// of 100 turns.
TEST(ProposerRotation, GivesNoFurtherTurnsForAStayInJail) {
  ProposerRotation rotation(20);
  Stakes stake(20, 1000), turns(20);
  stake[0] = 1500;
  for (int k = 0; k < 100; ++k) {
    const std::uint32_t proposer = rotation.next(stake);
    ++turns[proposer];
    stake[0] = proposer == 0 ? 0 : 1500;
  }
  EXPECT_EQ(turns[0], 5U);
}

TEST(ProposerRotation, StaysFairIfValidatorsLeaveAndReturnForLong) {
  constexpr std::uint64_t kLarge = std::uint64_t{1} << 54;
  ProposerRotation rotation(3);
  Stakes stake(3, kLarge), turns(3);
  for (int k = 0; k < 9000; ++k) {
    const std::uint32_t proposer = rotation.next(stake);
    ++turns[proposer];
    stake.assign(3, kLarge);
    stake[proposer] = 0;
  }
  EXPECT_THAT(turns, ElementsAre(3000, 3000, 3000));
}

}  // namespace
}  // namespace stakemine::consensus::quorum_test

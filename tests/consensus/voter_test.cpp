// SPDX-License-Identifier: Apache-2.0
#include "consensus/safety.hpp"
#include "consensus/voter.hpp"

#include <gtest/gtest.h>

namespace stakemine::consensus::voter_test {
namespace {

constexpr std::uint64_t kDigest = 7, kOther = 8;
using Seen = std::optional<Ballot>;

TEST(Voter, PrevotesTheProposalOrNil) {
  const Voter voter;
  EXPECT_EQ(voter.prevote(kDigest), Ballot{kDigest});
  EXPECT_EQ(voter.prevote(std::nullopt), Ballot{});
  EXPECT_EQ(voter.propose(kDigest), kDigest);
}

TEST(Voter, LocksOnItsPrecommit) {
  Voter voter;
  EXPECT_EQ(voter.precommit(Seen{}), Ballot{}) << "no quorum, no precommit";
  EXPECT_EQ(voter.precommit(Seen{Ballot{}}), Ballot{}) << "nor for a quorum of nil";
  EXPECT_EQ(voter.locked(), Ballot{});
  EXPECT_EQ(voter.precommit(Seen{kDigest}), Ballot{kDigest});
  EXPECT_EQ(voter.prevote(kOther), Ballot{kDigest}) << "locked";
  EXPECT_EQ(voter.propose(kOther), kDigest);
  EXPECT_EQ(voter.precommit(Seen{}), Ballot{});
  EXPECT_EQ(voter.locked(), Ballot{kDigest}) << "a failed attempt does not unlock";
  EXPECT_EQ(voter.precommit(Seen{kOther}), Ballot{kOther}) << "a newer quorum changes the lock";
}

TEST(Voter, CommitsOnce) {
  Voter voter;
  voter.commit(Seen{});
  voter.commit(Seen{Ballot{}});
  EXPECT_EQ(voter.committed(), Ballot{});
  voter.commit(Seen{kDigest});
  voter.commit(Seen{kOther});
  EXPECT_EQ(voter.committed(), Ballot{kDigest});
}

TEST(SafetyObserver, CountsRoundsWithDifferentCommits) {
  SafetyObserver observer;
  observer.committed(1, kDigest);
  observer.committed(1, kDigest);
  observer.committed(2, kOther);
  EXPECT_EQ(observer.violations(), 0U);
  observer.committed(1, kOther);
  observer.committed(1, kOther + 1);
  EXPECT_EQ(observer.violations(), 1U) << "each round counts once";
}

}  // namespace
}  // namespace stakemine::consensus::voter_test

// SPDX-License-Identifier: Apache-2.0
#include "stakemine/protocol/round_history.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace stakemine::protocol::round_history_test {
namespace {

constexpr Round kMaximum = RoundHistory::kMaximum;

RoundRecord record_of(Round round) {
  RoundRecord record;
  record.round = round;
  record.set("messages", 2 * static_cast<double>(round));
  record.set("bytes", 100);
  record.set("updated", round % 10 != 0);
  record.set("lost_shards", round % 7 == 0 ? 3 : 0);
  record.set("idle_wait_s", 0.1);
  if (round % 2 == 0) record.set("attack_rejected", 0.5);
  if (round % 5 == 0) record.set("commit_latency_s", static_cast<double>(round));
  if (round % 3 == 0) {
    record.set("checked_shards", 4);
    record.set("results", 9);
    record.set("wrong_results", 2);
  }
  record.digest = std::to_string(round);
  return record;
}

void add(RoundHistory& history, Round rounds) {
  while (history.size() < rounds) history.add(record_of(history.size() + 1));
}

std::vector<Round> numbers_of(const RoundHistory& history) {
  std::vector<Round> numbers;
  for (const RoundRecord& record : history.kept()) {
    EXPECT_EQ(record.digest, std::to_string(record.round));
    numbers.push_back(record.round);
  }
  return numbers;
}

TEST(RoundHistory, KeepsAllRoundsUpToTheLimit) {
  RoundHistory history;
  EXPECT_TRUE(history.kept().empty());
  add(history, kMaximum);
  EXPECT_EQ(history.kept().size(), kMaximum);
}

TEST(RoundHistory, KeepsEverySecondRoundBeyondTheLimitAndAlwaysTheLast) {
  RoundHistory history;
  add(history, kMaximum + 1);
  EXPECT_EQ(history.kept().size(), kMaximum / 2 + 1);
  add(history, kMaximum + 2);
  const std::vector<Round> numbers = numbers_of(history);
  EXPECT_EQ(numbers.front(), 1U);
  EXPECT_EQ(numbers[1], 3U);
  EXPECT_EQ(numbers[kMaximum / 2], kMaximum + 1);
  EXPECT_EQ(numbers.back(), kMaximum + 2);
}

TEST(RoundHistory, NeverExceedsTheLimit) {
  RoundHistory history{{2, 5000}};
  for (Round rounds = 1; rounds <= 20 * kMaximum; rounds += 501) {
    add(history, rounds);
    ASSERT_LE(history.kept().size(), kMaximum + 3) << rounds;
  }
  const std::vector<Round> numbers = numbers_of(history);
  EXPECT_THAT(numbers, testing::IsSupersetOf({Round{2}, Round{5000}}));
  EXPECT_TRUE(std::ranges::is_sorted(numbers));
  EXPECT_GT(numbers.size(), kMaximum / 2);
}

TEST(RoundHistory, TotalsIncludeRoundsThatAreNotKept) {
  constexpr Round kRounds = 3 * kMaximum;
  RoundHistory history;
  add(history, kRounds);
  ASSERT_LT(history.kept().size(), kRounds);
  const RoundTotals& totals = history.totals();
  EXPECT_EQ(totals.rounds(), kRounds);
  EXPECT_EQ(totals["messages"].count(), kRounds * (kRounds + 1));
  EXPECT_EQ(totals["bytes"].count(), 100 * kRounds);
  EXPECT_EQ(totals["updated"].nonzero, kRounds - kRounds / 10);
  EXPECT_EQ(totals["lost_shards"].nonzero, kRounds / 7);
  EXPECT_EQ(totals["lost_shards"].count(), 3 * (kRounds / 7));
  EXPECT_DOUBLE_EQ(totals["idle_wait_s"].sum.value(), 0.1 * static_cast<double>(kRounds));
  EXPECT_EQ(totals["attack_rejected"].rounds, kRounds / 2);
  EXPECT_EQ(totals["attack_rejected"].mean(), 0.5);
  EXPECT_EQ(totals["attack_let_through"].mean(), std::nullopt);
  EXPECT_EQ(totals["commit_latency_s"].maximum, static_cast<double>(kRounds - kRounds % 5));
}

TEST(RoundHistory, ContinuesFromASavedStateWithTheSameBits) {
  for (const Round cut : {Round{1}, kMaximum, kMaximum + 1, 2 * kMaximum + 7}) {
    RoundHistory whole{{9}}, first{{9}}, second{{9}};
    add(whole, 5 * kMaximum);
    add(first, cut);
    Archive out;
    out(first);
    Archive in{out.bytes()};
    in(second);
    in.finish();
    add(second, 5 * kMaximum);
    Archive a, b;
    a(whole);
    b(second);
    EXPECT_EQ(a.bytes(), b.bytes()) << cut;
  }
}

}  // namespace
}  // namespace stakemine::protocol::round_history_test

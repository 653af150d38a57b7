// SPDX-License-Identifier: Apache-2.0
// Verification in complete runs: compares detected updates and costs with probability theory.
#include "stakemine/core/error.hpp"
#include "stakemine/experiment/simulate.hpp"

#include <cmath>
#include <string>

#include <fmt/core.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace stakemine::experiment::verification_test {
namespace {

constexpr std::uint64_t kMiners = 50, kRounds = 40;
const char* const kTogether = R"({"type": "sign_flip", "scale": 2})";
const char* const kAlone = R"({"type": "gaussian_noise", "sigma": 1})";

struct Wanted {
  std::uint64_t cheats = 10;
  std::string behavior = kTogether;
  std::string protocol;
  std::string slashing = "";
  std::string more = "";
  std::uint64_t seed = 5;
  std::string training = R"({"type": "distributed_gradient", "learning_rate": 0.5})";
  int threads = 1;
};

std::string text(const Wanted& wanted) {
  return fmt::format(R"({{"seed": {}, "rounds": {}, "miners": [{{"count": {}, "stake": 10}},
                         {{"count": {}, "stake": 10, "behavior": {}}}],
          "task": {{"type": "learning", "placement": {{"type": "coordinator", "shards": {}}}, "data": {{"type": "make_classification", "n_samples": 120,
                    "n_features": 4, "random_state": 3, "test_share": 0.3}}, "model": "softmax_regression",
                    "training": {}}},
          "protocol": {}, "incentives": {{"reward": "work"{}}}, "runtime": {{"threads": {}}},
          "report": {{"attack_baselines": false}}{}}})",
                     wanted.seed, kRounds, kMiners - wanted.cheats, wanted.cheats, wanted.behavior, kMiners,
                     wanted.training, wanted.protocol, wanted.slashing, wanted.threads, wanted.more);
}

RunResult run(const Wanted& wanted) {
  return simulate(read_config_text(text(wanted), "test.json"));
}

const VerificationReport& report(const RunResult& result) {
  return *result.summary.verification;
}

std::uint64_t pay_of_cheats(const RunResult& result, std::uint64_t cheats) {
  std::uint64_t pay = 0;
  for (std::size_t miner = kMiners - cheats; miner < kMiners; ++miner) pay += result.miners.reward[miner];
  return pay;
}

TEST(Verification, AuditingEverythingFindsAllWrongUpdatesAndDoublesTheWork) {
  const RunResult result = run({.protocol = R"({"verification": {"type": "audit", "probability": 1}})"});
  EXPECT_EQ(report(result).wrong, 10 * kRounds);
  EXPECT_EQ(report(result).caught, 10 * kRounds);
  EXPECT_EQ(report(result).accepted, 40 * kRounds);
  EXPECT_EQ(report(result).accepted_wrong, 0U);
  EXPECT_EQ(report(result).right_rejected, 0U);
  EXPECT_EQ(report(result).overhead, 1);
  EXPECT_EQ(pay_of_cheats(result, 10), 0U);
  for (const RoundRecord& round : result.rounds) EXPECT_EQ(*round["lost_shards"], 10U) << "wrong updates do not count";
  // Without the attackers' updates, the model is that of the honest miners alone.
  const RunResult honest = run({.cheats = 0, .protocol = R"({"verification": {"type": "audit", "probability": 1}})"});
  EXPECT_LT(*result.summary.train_loss, *honest.summary.train_loss + 0.1);
}

TEST(Verification, AuditsFindWrongUpdatesWithTheirProbability) {
  const RunResult result = run({.protocol = R"({"verification": {"type": "audit", "probability": 0.25}})"});
  const auto wrong = static_cast<double>(report(result).wrong);
  EXPECT_EQ(wrong, 10 * kRounds);
  EXPECT_NEAR(*report(result).caught_share, 0.25, 4 * std::sqrt(0.25 * 0.75 / wrong));
  EXPECT_NEAR(report(result).overhead, 0.25, 4 * std::sqrt(0.25 * 0.75 / (kMiners * kRounds)));
  // 10 of 50 updates are wrong, and three quarters of these are accepted.
  EXPECT_NEAR(*report(result).error_rate, 0.2 * 0.75 / (1 - 0.2 * 0.25), 0.02);
}

TEST(Verification, IndependentAttackersNeverGetAMajority) {
  for (const char* rule : {R"({"type": "majority", "copies": 3})", R"({"type": "adaptive", "needed": 3})"}) {
    const RunResult result = run({.behavior = kAlone, .protocol = fmt::format(R"({{"verification": {}}})", rule)});
    EXPECT_GT(report(result).wrong, 10 * kRounds) << "includes copies";
    EXPECT_EQ(report(result).caught, report(result).wrong) << rule;
    EXPECT_EQ(report(result).accepted_wrong, 0U);
    EXPECT_EQ(report(result).right_rejected, 0U);
    EXPECT_EQ(pay_of_cheats(result, 10), 0U);
  }
}

TEST(Verification, ColludingAttackersSucceedIfTheyAreTwoOfThree) {
  const RunResult result = run({.protocol = R"({"verification": {"type": "majority", "copies": 3}})"});
  // The probability that at least two of three different miners out of fifty are among the ten attackers.
  const double two = 3 * (10.0 * 9 * 40) / (50.0 * 49 * 48), three = (10.0 * 9 * 8) / (50.0 * 49 * 48);
  const double expected = two + three;
  EXPECT_NEAR(*report(result).error_rate, expected, 4 * std::sqrt(expected / (kMiners * kRounds)));
  EXPECT_EQ(report(result).accepted, kMiners * kRounds)
      << "with two different values, one of them has two of three copies";
  // Two copies if the first two agree, otherwise three.
  const double differ = 2 * (10.0 / 50) * (40.0 / 49);
  EXPECT_NEAR(report(result).overhead, 1 + differ, 0.05);
}

TEST(Verification, NeighboursDoNotVerifyEachOtherMoreOften) {
  // Five attackers with consecutive indices. The expected share is the probability that at least two of three different
  // miners out of fifty are among them.
  const double expected = (3 * 5.0 * 4 * 45 + 5.0 * 4 * 3) / (50.0 * 49 * 48);
  double error_rate = 0;
  constexpr std::uint64_t kSeeds = 20;
  for (std::uint64_t seed = 0; seed < kSeeds; ++seed)
    error_rate +=
        *report(run({.cheats = 5, .protocol = R"({"verification": {"type": "majority", "copies": 3}})", .seed = seed}))
             .error_rate;
  EXPECT_NEAR(error_rate / kSeeds, expected, 0.12 * expected);
}

TEST(Verification, AdaptiveChecksHonestMinersLessAndLess) {
  const RunResult result = run({.cheats = 0, .protocol = R"({"verification": {"type": "adaptive", "needed": 10}})"});
  // A miner passes at most three checks per round, so none has ten before the fourth round.
  for (std::size_t round = 0; round < 4; ++round) EXPECT_EQ(result.rounds[round]["checked_shards"], kMiners);
  double late = 0;
  for (std::size_t round = kRounds - 10; round < kRounds; ++round) late += *result.rounds[round]["checked_shards"];
  EXPECT_LT(late / 10, 0.15 * kMiners);
  EXPECT_GT(late, 0) << "but some checks remain";
  EXPECT_FALSE(report(result).caught_share);
}

TEST(Verification, HigherCredibilityThresholdsAcceptFewerWrongUpdates) {
  const auto error_rate = [](double threshold) {
    const RunResult result =
        run({.protocol = fmt::format(R"({{"verification": {{"type": "credibility", "threshold": {}}}}})", threshold)});
    EXPECT_GT(report(result).caught, 0U);
    return *report(result).error_rate;
  };
  const double low = error_rate(0.8), high = error_rate(0.999);
  EXPECT_LT(high, low);
  EXPECT_LT(high, 0.02);
}

TEST(Verification, OnlyMinersWithWrongUpdatesAreSlashed) {
  const RunResult result = run({.behavior = kAlone,
                                .protocol = R"({"verification": {"type": "audit", "probability": 0.25}})",
                                .slashing = R"(, "slashing": {"wrong_result": 0.5})"});
  EXPECT_EQ(result.summary.money.flows.offences, report(result).caught);
  for (std::size_t miner = 0; miner < kMiners - 10; ++miner) EXPECT_EQ(result.miners.stake_at_end[miner], 10);
  EXPECT_LT(result.miners.stake_at_end[kMiners - 1], 10);
  EXPECT_TRUE(result.summary.money.ledger.conserved());
}

std::string sometimes(const std::string& behavior, const std::string& when) {
  return fmt::format(R"({{"type": "intermittent", "behavior": {}, {}}})", behavior, when);
}

TEST(Verification, AttackersCanWaitForARound) {
  const RunResult result = run({.behavior = sometimes(kAlone, R"("after_rounds": 15)"),
                                .protocol = R"({"verification": {"type": "audit", "probability": 1}})"});
  EXPECT_EQ(report(result).wrong, 10 * (kRounds - 15));
  EXPECT_EQ(report(result).caught, report(result).wrong);
  EXPECT_EQ(report(result).right_rejected, 0U);
  for (std::size_t round = 0; round < kRounds; ++round)
    EXPECT_EQ(*result.rounds[round]["wrong_results"], round < 15 ? 0 : 10) << round;
}

TEST(Verification, IntermittentAttackersAttackWithTheirShareOfRounds) {
  const RunResult result = run({.behavior = sometimes(kAlone, R"("share": 0.3)"),
                                .protocol = R"({"verification": {"type": "audit", "probability": 1}})"});
  const double rounds = 10 * kRounds;
  EXPECT_NEAR(static_cast<double>(report(result).wrong), 0.3 * rounds, 4 * std::sqrt(0.21 * rounds));
}

TEST(Verification, AttackersThatWaitForTrustSucceedAgainstAdaptive) {
  const std::string adaptive = R"({"verification": {"type": "adaptive", "needed": 10}})";
  const RunResult waiting = run({.behavior = sometimes(kAlone, R"("after_checks": 10)"), .protocol = adaptive});
  const RunResult at_once = run({.behavior = kAlone, .protocol = adaptive});
  // No miner has passed ten checks before the fourth round.
  for (std::size_t round = 0; round < 4; ++round) EXPECT_EQ(*waiting.rounds[round]["wrong_results"], 0);
  EXPECT_EQ(report(at_once).accepted_wrong, 0U);
  EXPECT_GT(report(waiting).accepted_wrong, 100U);
  // At most one in ten of its own updates is checked, but copies for others always are.
  EXPECT_LT(*report(waiting).caught_share, 0.3);
  const RunResult audited = run({.behavior = sometimes(kAlone, R"("after_checks": 10)"),
                                 .protocol = R"({"verification": {"type": "audit", "probability": 0.5}})"});
  EXPECT_NEAR(*report(audited).caught_share, 0.5, 4 * std::sqrt(0.25 / static_cast<double>(report(audited).wrong)));
}

TEST(Verification, AuditsTakeTimeOfTheCoordinator) {
  const auto with = [](const std::string& speed) {
    return run({.protocol = fmt::format(R"({{"verification": {{"type": "audit", "probability": 0.5}}{}}})", speed)});
  };
  const RunResult free = with(R"(, "coordinator_speed": 1e30)"),
                  fast = with(R"(, "coordinator_speed": "2 Mflop/s")"),
                  slow = with(R"(, "coordinator_speed": "1 Mflop/s")");
  const double fast_s = report(fast).checking_s, slow_s = report(slow).checking_s;
  EXPECT_EQ(report(free).checking_s, 0);
  EXPECT_GT(fast_s, 0);
  EXPECT_NEAR(slow_s, 2 * fast_s, 1e-6);
  EXPECT_NEAR(slow.summary.virtual_time_s - free.summary.virtual_time_s, slow_s, 1e-6);
  EXPECT_EQ(slow.summary.train_loss, free.summary.train_loss) << "nothing else is different";
}

TEST(Verification, DoesNotDependOnThreadsAndAccountsForEveryShard) {
  const Wanted wanted{.protocol = R"({"deadline": "2 s", "verification": {"type": "credibility"}})",
                      .more = R"(, "faults": {"loss": {"rate": 0.1}})"};
  const RunResult one = run(wanted);
  Wanted on_four = wanted;
  on_four.threads = 4;
  EXPECT_EQ(one.summary.digest, run(on_four).summary.digest);
  for (const RoundRecord& round : one.rounds)
    EXPECT_EQ(*round["accepted_results"] + static_cast<double>(*round["lost_shards"]), kMiners)
        << "one shard per update";
  EXPECT_GT(report(one).caught, 0U);
}

TEST(Verification, RefusesTasksThatItCannotVerify) {
  const auto error = [](const Wanted& wanted) -> std::string {
    try {
      (void)run(wanted);
    } catch (const UserError& refused) {
      return refused.what();
    }
    return "";
  };
  const std::string adaptive = R"({"verification": "adaptive"})";
  EXPECT_THAT(error({.protocol = adaptive,
                     .training = R"({"type": "distributed_gradient", "learning_rate": 0.5, "batch_size": 1})"}),
              testing::HasSubstr("/protocol/verification: \"adaptive\" is impossible: miners draw different rows"));
  EXPECT_THAT(error({.protocol = R"({"verification": "audit", "replication": {"copies": 2}})"}),
              testing::HasSubstr("is not simulated with replication"));
  EXPECT_THAT(error({.protocol = R"({"verification": {"type": "majority", "copies": 51}})"}),
              testing::HasSubstr("above the number of miners"));
  EXPECT_THAT(error({.protocol = R"({"mode": "asynchronous",
                                    "verification": {"type": "majority", "checkers": "stake"}})"}),
              testing::HasSubstr("not simulated with the mode"));
  EXPECT_THAT(error({.protocol = "{}", .slashing = R"(, "slashing": {"wrong_result": 0.5})"}),
              testing::HasSubstr("wrong_result"));
  EXPECT_THAT(error({.protocol = R"({"verification": {"type": "adaptive", "quorum": 4, "copies": 3}})"}),
              testing::HasSubstr("below quorum"));
  EXPECT_THAT(error({.protocol = R"({"verification": "majority", "coordinator_speed": "1 Gflop/s"})"}),
              testing::HasSubstr("coordinator_speed"));
  EXPECT_THAT(error({.behavior = sometimes(kAlone, R"("after_checks": 3)"), .protocol = "{}"}),
              testing::HasSubstr("/miners/1/behavior/after_checks: is never reached"));
  EXPECT_THAT(error({.behavior = sometimes(kAlone, R"("share": 1)"), .protocol = "{}"}),
              testing::HasSubstr("is never honest"));
  EXPECT_THAT(error({.behavior = sometimes(R"("honest")", R"("share": 0.5)"), .protocol = "{}"}),
              testing::HasSubstr("cannot be intermittent"));
  EXPECT_THAT(error({.behavior = sometimes(R"("lazy")", R"("share": 0.5)"), .protocol = R"({"mode": "asynchronous"})"}),
              testing::HasSubstr("/miners/1/behavior/behavior: an intermittent attack"));
}

// Two of ten miners skip their work in a task whose updates have no numbers.
TEST(VerificationWithoutNumbers, CatchesMinersThatSkipTheirWork) {
  for (const char* rule : {R"({"type": "audit", "probability": 1})", R"({"type": "majority", "copies": 5})"}) {
    const RunResult result = simulate(
        read_config_text(fmt::format(R"({{"seed": 1, "rounds": 4, "task": {{"type": "synthetic", "shards": 10}},
            "miners": [{{"count": 8}}, {{"count": 2, "behavior": "free_rider"}}], "protocol": {{"verification": {}}}}})",
                                     rule),
                         "test.json"));
    EXPECT_GE(report(result).wrong, 8U) << rule;
    EXPECT_EQ(report(result).caught, report(result).wrong) << rule;
    EXPECT_EQ(report(result).right_rejected, 0U) << rule;
    EXPECT_EQ(result.miners.reward.back(), 0U) << rule;
  }
}

}  // namespace
}  // namespace stakemine::experiment::verification_test

// SPDX-License-Identifier: Apache-2.0
// The answers for small networks that are really simulated, and whose truth is known by construction.
#include "stakemine/experiment/simulate.hpp"
#include "stakemine/report/answer.hpp"
#include "stakemine/report/closing_summary.hpp"

#include <string>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace stakemine::report::simulated_answer_test {
namespace {

using testing::HasSubstr;
using testing::StartsWith;

// A short run of a config that has these keys.
experiment::RunResult short_run(const std::string& keys) {
  return experiment::simulate(experiment::read_config_text(R"({"seed": 1, "rounds": 4, )" + keys + "}", "net.json"),
                              {});
}

std::string all_sentences(const std::string& keys) {
  const Answer answer = answer_of(short_run(keys));
  return answer.text + " " + answer.basis;
}

TEST(SimulatedAnswer, NamesWhatRoundsWaitFor) {
  const auto answer = [](const std::string& rest) {
    const std::string config = R"({"seed": 1, "rounds": 2, "allocation": "largest_remainder",
        "task": {"type": "synthetic", "shards": 10, "shard_work": "100 Gflop"}, "miners": )";
    return answer_of(experiment::simulate(experiment::read_config_text(config + rest + "}", "net.json"), {})).text;
  };
  EXPECT_THAT(answer(R"([{"count": 100}])"), HasSubstr("in a round, most of them get no work."));
  EXPECT_THAT(answer(R"([{"count": 2}, {"count": 8, "latency": "500 s"}], "protocol": {"deadline": "200 s"})"),
              HasSubstr("Rounds wait 100 % of the time for the slow link of miner 9"));
  // Miners compute for 110 s on average, wait for 90 s, and their messages take 80 s.
  EXPECT_THAT(answer(R"([{"count": 9, "latency": "40 s"}, {"latency": "40 s", "speed": "500 Mflop/s"}])"),
              HasSubstr("Miners compute 39.3 % of the time."));
}

TEST(SimulatedAnswer, NamesTheCauseOfUnpaidMinersThatDecides) {
  const auto answer = [](const std::string& rest) {
    return all_sentences(R"("task": "synthetic", "consensus": {"type": "yuma", "rating_deadline": "1 s"},
        "incentives": {"reward": "consensus"}, "protocol": {"deadline": "5 s"}, )" +
                         rest);
  };
  EXPECT_THAT(answer(R"("miners": [{"count": 8}, {"name": "friends"}], "validators": [{"sample": 8},
      {"behavior": "silent"}, {"count": 4, "behavior": {"type": "favour", "group": "friends"}}])"),
              HasSubstr("most of the stake favour other miners; see /validators/2/behavior."));
  EXPECT_THAT(answer(R"("miners": [{"count": 8}], "validators": [{}, {"count": 2, "behavior": "silent"}])"),
              HasSubstr("most ratings of /validators/1 did not arrive in time."));
  EXPECT_THAT(answer(R"("miners": [{"count": 8}, {"count": 2, "upload": "1 kbit/s"}], "validators": [{}])"),
              HasSubstr("2 of 10 honest miners got nothing from the consensus, with 20.0 % of the shards lost."));
  EXPECT_THAT(answer(R"("miners": [{"count": 8}, {"count": 2, "latency": "9 s"}], "validators": [{}])"),
              HasSubstr("2 of 10 honest miners got nothing from the consensus: they never delivered an update"));
}

TEST(SimulatedAnswer, DoesNotRankPoolsByEarningsIfDelegatorsAreSlashed) {
  EXPECT_THAT(all_sentences(R"("task": "synthetic",
      "miners": [{"count": 3, "stake": 10}, {"name": "cheat", "stake": 10, "behavior": "free_rider"}],
      "protocol": {"verification": {"type": "audit", "probability": 1}}, "incentives": {"slashing": {"wrong_result": 1},
      "delegation": [{"to": "cheat", "delegators": [{"stake": 30}]}]})"),
              StartsWith("Delegators earn 0 tokens, and lose 30 by slashing."));
}

TEST(SimulatedAnswer, SaysWhatAnAsynchronousRoundIs) {
  EXPECT_THAT(all_sentences(R"("task": "synthetic", "miners": [{"count": 10}],
      "protocol": {"mode": "asynchronous", "asynchronous": {"buffer": 3}})"),
              HasSubstr("; it is asynchronous and has 3 updates."));
  const auto attacked = [](const std::string& buffer) {
    return all_sentences(R"("task": {"type": "learning", "data": "make_classification"},
        "miners": [{"count": 8}, {"behavior": "sign_flip"}],
        "protocol": {"mode": "asynchronous", "asynchronous": {"buffer": )" +
                         buffer + "}}");
  };
  EXPECT_THAT(attacked("1"), HasSubstr("`trimmed_mean` had no majority of updates"));
  EXPECT_THAT(attacked("5"), testing::Not(HasSubstr("had no majority")));
}

TEST(SimulatedAnswer, EstimatesNoLossOfMoreTimeThanTheRunTook) {
  const auto summary = [](const std::string& behavior) {
    return closing_summary(
        short_run(R"("task": "synthetic", "miners": [{"count": 9}, {"stake": 21, "behavior": ")" + behavior + R"("}])"),
        {});
  };
  EXPECT_THAT(summary("honest"), HasSubstr("mismatch"));
  EXPECT_THAT(summary("free_rider"), testing::Not(HasSubstr("mismatch")));
}

}  // namespace
}  // namespace stakemine::report::simulated_answer_test

// SPDX-License-Identifier: Apache-2.0
// The answers for small networks that are really simulated, and whose truth is known by construction.
#include "stakemine/experiment/simulate.hpp"
#include "stakemine/report/closing_summary.hpp"

#include "report/answer/findings_of.hpp"
#include "report/example_result.hpp"

#include <string>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace stakemine::report::simulated_answer_test {
namespace {

using testing::ContainsRegex;
using testing::HasSubstr;

// A short run of a config that has these keys.
experiment::RunResult short_run(const std::string& keys) {
  return experiment::simulate(experiment::read_config_text(R"({"seed": 1, "rounds": 4, )" + keys + "}", "net.json"),
                              {});
}

std::string printed_run(const std::string& keys) {
  return printed(short_run(keys));
}

TEST(SimulatedAnswer, NamesWhatRoundsWaitFor) {
  const auto answer = [](const std::string& rest) {
    const std::string config = R"({"seed": 1, "rounds": 2, "allocation": "largest_remainder", "network": {"tcp": false},
        "task": {"type": "synthetic", "shards": 10, "shard_work": "100 Gflop"}, "miners": )";
    return printed(experiment::simulate(experiment::read_config_text(config + rest + "}", "net.json"), {}));
  };
  EXPECT_THAT(answer(R"([{"count": 100}])"), ContainsRegex("without work [89][0-9] miners"));
  EXPECT_THAT(answer(R"([{"count": 2}, {"count": 8, "latency": "500 s"}], "protocol": {"deadline": "200 s"})"),
              testing::AllOf(HasSubstr("lost work 80.0 %"), ContainsRegex("critical path (download|timeouts) 100 %")));
  // The slow miner computes for 200 s, and its messages take 80 s.
  EXPECT_THAT(answer(R"([{"count": 9, "latency": "40 s"}, {"latency": "40 s", "speed": "500 Mflop/s"}])"),
              ContainsRegex("critical path computing 71 %.*the slow machine of miner 9"));
}

TEST(SimulatedAnswer, NamesTheCauseOfUnpaidMinersThatDecides) {
  const auto answer = [](const std::string& rest) {
    return printed_run(R"("task": "synthetic", "consensus": {"type": "yuma", "rating_deadline": "1 s"},
        "incentives": {"reward": "consensus"}, "protocol": {"deadline": "5 s"}, )" +
                       rest);
  };
  EXPECT_THAT(answer(R"("miners": [{"count": 8}, {"name": "friends"}], "validators": [{"sample": 8},
      {"behavior": "silent"}, {"count": 4, "behavior": {"type": "favour", "group": "friends"}}])"),
              HasSubstr("most of the stake favour other miners; see /validators/2/behavior"));
  EXPECT_THAT(answer(R"("miners": [{"count": 8}], "validators": [{}, {"count": 2, "behavior": "silent"}])"),
              HasSubstr("most ratings of /validators/1 did not arrive in time"));
  EXPECT_THAT(answer(R"("miners": [{"count": 8}, {"count": 2, "upload": "1 kbit/s"}], "validators": [{}])"),
              ContainsRegex("lost work 20.0 %.*2 of 10 honest miners got nothing from the consensus "));
  EXPECT_THAT(answer(R"("miners": [{"count": 8}, {"count": 2, "latency": "9 s"}], "validators": [{}])"),
              HasSubstr("2 of 10 honest miners got nothing from the consensus: they never delivered an update"));
}

TEST(SimulatedAnswer, ShowsWhatDelegatorsLoseBySlashing) {
  EXPECT_THAT(printed_run(R"("task": "synthetic",
      "miners": [{"count": 3, "stake": 10}, {"name": "cheat", "stake": 10, "behavior": "free_rider"}],
      "protocol": {"verification": {"type": "audit", "probability": 1}}, "incentives": {"slashing": {"wrong_result": 1},
      "delegation": [{"to": "cheat", "delegators": [{"stake": 30}]}]})"),
              ContainsRegex("earnings of delegators 0 tokens.*slashed delegated stake 30 tokens"));
}

TEST(SimulatedAnswer, SaysWhatAnAsynchronousRoundIs) {
  EXPECT_THAT(printed_run(R"("task": "synthetic", "miners": [{"count": 10}],
      "protocol": {"mode": "asynchronous", "asynchronous": {"buffer": 3}})"),
              HasSubstr("(asynchronous, 3 updates)"));
  EXPECT_THAT(printed_run(R"("task": "synthetic", "miners": [{"count": 10}],
      "protocol": {"mode": "asynchronous", "asynchronous": {"buffer": 3}, "verification": "majority"})"),
              HasSubstr("(asynchronous, 3 accepted updates)"));
  const auto attacked = [](const std::string& buffer) {
    return printed_run(R"("task": {"type": "learning", "data": "make_classification"},
        "miners": [{"count": 8}, {"behavior": "sign_flip"}],
        "protocol": {"mode": "asynchronous", "asynchronous": {"buffer": )" +
                       buffer + "}}");
  };
  EXPECT_THAT(attacked("1"), testing::Not(HasSubstr("trimmed_mean")));
  EXPECT_THAT(attacked("5"), HasSubstr("trimmed_mean"));
}

TEST(SimulatedAnswer, EstimatesNoLossOfMoreTimeThanTheRunTook) {
  // If the large miner computes nothing, the rounds wait only for its download.
  const auto summary = [](const std::string& behavior) {
    const std::string keys = R"("task": {"type": "synthetic", "shard_size": "250 kB"}, "network": {"tcp": false},
        "miners": [{"count": 9}, {"stake": 21, "behavior": ")";
    return closing_summary(short_run(keys + behavior + R"("}])"), {});
  };
  EXPECT_THAT(summary("honest"), HasSubstr("mismatch"));
  EXPECT_THAT(summary("free_rider"), testing::Not(HasSubstr("mismatch")));
}

}  // namespace
}  // namespace stakemine::report::simulated_answer_test

// SPDX-License-Identifier: Apache-2.0
// Whole runs with TCP, rings with handshakes, and parameter servers, against times derived from the formulas.
#include "stakemine/core/error.hpp"
#include "stakemine/experiment/simulate.hpp"

#include "experiment/small_network.hpp"
#include "support/input_lines.hpp"

#include <string>
#include <vector>

#include <gmock/gmock.h>

namespace stakemine::experiment::tcp_test {
namespace {

using small_network::Changes;
using small_network::operator+;  // NOLINT(misc-unused-using-decls)
using testing::HasSubstr;

// A message of 100 kB takes 0.1 s on a link, whose round trip takes 0.1 s too. The hub is no limit.
ExperimentConfig config_with(const Changes& changes) {
  std::vector<config::Override> overrides;
  for (const std::string& change : changes) overrides.push_back(config::Override::parse(change));
  return read_config_text(R"({"seed": 1, "rounds": 2, "miners": [{"count": 4}], "runtime": {"threads": 1},
      "task": {"type": "timing", "parameters": 25000, "step_time": "1 s"},
      "network": {"hub": {"bandwidth": "1000000 Gbit/s"}, "link": {"bandwidth": "8 Mbit/s", "latency": "50 ms"},
                  "tcp": false}})",
                          "tcp.json", ".", overrides);
}

double round_s(const Changes& changes) {
  return simulate(config_with(changes)).summary.virtual_time_s / 2;
}

Changes without_headers() {
  return {R"(/network/tcp={"payload_share": 1, "initial_window": "10 kB"})"};
}

// Windows of 10, 20 and 40 kB each take a round trip, in which the link could have carried 100 kB. Each trip
// also waits for its first segment.
constexpr double kSegment_s = 1448e-6;
constexpr double kSlowStart_s = 0.09 + 0.08 + 0.06 + 3 * kSegment_s, kPlain_s = 1.3, kClose_s = 1e-6;

TEST(Tcp, HeadersTakeTheirShareOfTheBandwidth) {
  EXPECT_NEAR(round_s({}), kPlain_s, kClose_s);
  EXPECT_NEAR(round_s({R"(/network/tcp={"payload_share": 0.5, "slow_start": false})"}), kPlain_s + 0.2, kClose_s);
}

TEST(Tcp, TheWindowLimitsTheRate) {
  EXPECT_NEAR(round_s({R"(/network/tcp={"max_window": "20 kB", "slow_start": false})"}), 1.1 + 2 * 0.5, kClose_s);
}

// A sender is idle for the work, the round trip and the opposite transfer. The timeout is 0.3 s.
TEST(Tcp, HalvesItsWindowForEachTimeoutInWhichItIsIdle) {
  const auto with_work = [](const std::string& time) {
    return round_s(without_headers() + Changes{"/task/step_time=" + time});
  };
  EXPECT_NEAR(with_work("0.09 s"), 0.39, kClose_s);
  EXPECT_NEAR(with_work("0.11 s"), 0.41 + 2 * (0.05 + kSegment_s), kClose_s) << "a window of 50 kB";
  EXPECT_NEAR(with_work("0.31 s"), 0.61 + 2 * (0.05 + kSegment_s), kClose_s);
  EXPECT_NEAR(with_work("0.45 s"), 0.75 + 2 * (0.075 + 0.05 + 2 * kSegment_s), kClose_s) << "windows of 25 and 50 kB";
  EXPECT_NEAR(with_work("1 s"), kPlain_s + 2 * kSlowStart_s, kClose_s) << "no window is below the first one";
}

TEST(Tcp, IsIdleDuringTheOppositeTransfer) {
  const Changes unequal{R"(/task={"type": "synthetic", "shards_per_miner": 1, "shard_work": 0, "shard_size": "2 MB",
                                  "result_size": "50 kB"})"};
  // The miner is idle for 2.1 s, so its update waits for 0.09 + 0.08 s. The hub is idle for 0.32 s, and loses 0.05 s.
  EXPECT_NEAR(round_s(unequal + without_headers()), 0.1 + 2.05 + 0.17 + 0.05 + 4 * kSegment_s, kClose_s);
}

TEST(Tcp, KnowsThePausesOfWorkThatFollowsSpeed) {
  // Both miners compute for 0.15 s. With equal work, the slow one would take 0.75 s.
  const Changes by_speed{R"(/miners=[{"speed": "1 Gflop/s"}, {"speed": "9 Gflop/s"}])", "/allocation/speed=nominal",
                         R"(/task={"type": "synthetic", "shards": 10, "shard_work": "150 Mflop", "shard_size": 0,
                                   "result_size": "100 kB"})"};
  EXPECT_NEAR(round_s(by_speed + without_headers()), 0.35, kClose_s);
}

TEST(Tcp, BeginsWithTenSegmentsOfWhichAnAnnouncementTakesOne) {
  const Changes small{"/task/parameters=3500", "/network/tcp/payload_share=1"};
  EXPECT_NEAR(round_s(small), 1.1 + 2 * 0.014, kClose_s);
  EXPECT_NEAR(round_s(small + Changes{"/network/tcp/announces=true"}), 1.3 + 2 * (0.014 - 8 * kSegment_s), kClose_s);
}

TEST(Tcp, AFullHubSendsSmallMessagesInOrder) {
  // Each message takes 10 ms on the hub's link. The updates follow each other as the assignments did.
  const Changes full{"/task/parameters=2500", "/network/hub/bandwidth=8 Mbit/s"};
  EXPECT_NEAR(round_s(full), 1.1 + 8 * 0.01, kClose_s);
  EXPECT_NEAR(round_s(full + Changes{"/network/tcp/payload_share=1"}), 1.1 + 5 * 0.01, kClose_s);
}

TEST(Tcp, IsTheSameInEveryModelOfTheSameStar) {
  const Changes star{"/network/tcp={}", "/network/hub/bandwidth=20 Mbit/s", "/network/tcp/max_window=50 kB",
                     R"(/miners=[{"count": 3}, {"count": 1, "bandwidth": "2 Mbit/s", "latency": "10 ms"}])"};
  const Changes graph{"/network/type=graph", R"(/network/nodes=[{"name": "a"}, {"name": "b", "count": 4}])",
                      R"(/network/links=[{"name": "l", "from": "a", "to": "b"}])"};
  for (const Changes& model :
       {Changes{"/network/type=regions", R"(/network/regions=[{"name": "a"}])"},
        Changes{"/network/type=regions", R"(/network/regions=[{"name": "a", "uplink": "1 Gbit/s"}])"},
        Changes{"/network/type=full_mesh", R"(/network/latency_model={"type": "drawn", "latency": 0})"}, graph,
        graph + Changes{"/network/links/0/sharing=shared"}, Changes{"/protocol/deadline=100 s"}})
    EXPECT_NEAR(round_s(star + model), round_s(star), kClose_s) << model.back();
}

TEST(Tcp, SharesABorderAsItSharesTheHub) {
  const Changes border{"/network/type=regions", "/network/latency=0", "/network/tcp={}",
                       R"(/network/regions=[{"name": "a", "uplink": "8 Mbit/s", "downlink": "8 Mbit/s"},
                                            {"name": "b", "count": 4}])"};
  // Each miner gets 239 kB/s, so the first window is too small.
  EXPECT_NEAR(round_s(border), 1.1 + 2 * (0.1 + (100e3 - 14480 + 1448) / 239e3), kClose_s);
}

TEST(Tcp, SlowsAsynchronousMinersToo) {
  EXPECT_NEAR(round_s(without_headers() + small_network::asynchronous(4)), kPlain_s + 2 * kSlowStart_s, kClose_s);
}

TEST(Tcp, IsPartOfTheTransferTimeOfTheLastMiner) {
  EXPECT_NEAR(simulate(config_with(without_headers())).rounds.back()["last_transfer_s"].value_or(0),
              0.3 + 2 * kSlowStart_s, kClose_s);
}

TEST(Tcp, RefusesAWindowBelowTheFirstOne) {
  EXPECT_NEAR(round_s({"/network/tcp/max_window=10 kB"}), 1.1 + 2 * 1, kClose_s) << "0.5.0 accepted it";
  EXPECT_THAT(test::InputLines::error_of([] { return config_with({"/network/tcp/max_window=1 kB"}); }),
              HasSubstr(R"(/network/tcp/max_window: is below "initial_window")"));
}

TEST(Rings, AHandshakeDoublesTheLatencyOfEachStep) {
  EXPECT_NEAR(round_s({"/exchange=all_reduce"}), 1 + 6 * (0.1 + 0.025), kClose_s);
  EXPECT_NEAR(round_s({R"(/exchange={"type": "all_reduce", "handshake": true})"}), 1 + 6 * (0.2 + 0.025), kClose_s);
  EXPECT_NEAR(round_s({R"(/exchange={"type": "gossip", "handshake": true})"}), 1 + 2 * (0.2 + 0.05), kClose_s);
}

TEST(Rings, OnlyTheFirstStepStartsSlowly) {
  constexpr double kRate_Bps = 1e6 / 1.05;
  EXPECT_NEAR(round_s(without_headers() + Changes{"/exchange=all_reduce"}),
              1 + (0.2 - (10e3 - 1448) / kRate_Bps) + 6 * (0.1 + 25e3 / kRate_Bps), kClose_s);
}

TEST(Rings, GatherWholeUpdatesWithoutTheHub) {
  const RunResult result =
      simulate(config_with({R"(/exchange={"type": "all_gather", "ring": true})", "/network/hub/bandwidth=1 bit/s"}));
  EXPECT_NEAR(result.summary.virtual_time_s, 2 * (1 + 3 * (0.1 + 0.1)), kClose_s);
  EXPECT_EQ(result.rounds.back()["messages"], 12);
  EXPECT_EQ(result.rounds.back()["bytes"], 12 * 100e3);
}

TEST(Rings, ThatGatherAllowEveryRule) {
  const Changes robust{"/aggregation=trimmed_mean", "/rounds=3"};
  EXPECT_EQ(small_network::run_with(robust + Changes{R"(/exchange={"type": "all_gather", "ring": true})"}).parameters,
            small_network::run_with(robust).parameters);
}

TEST(Rings, WithAHandshakeHaveARobustBaseline) {
  const RunResult result = small_network::run_with(
      {R"(/exchange={"type": "all_reduce", "handshake": true})", "/rounds=3", "/report/attack_baselines=true",
       R"(/miners=[{"count": 8}, {"count": 2, "behavior": "sign_flip"}])"});
  ASSERT_TRUE(result.summary.attack);
  EXPECT_EQ(result.summary.attack.value_or(AttackReport{}).baselines.back().aggregation, "trimmed_mean");
}

TEST(Rings, HaveOptionsThatOtherExchangesRefuse) {
  const auto error_of = [](const Changes& changes) {
    return test::InputLines::error_of([&] { return config_with(changes); });
  };
  EXPECT_THAT(error_of({"/exchange/handshake=true"}), HasSubstr("/exchange/handshake"));
  EXPECT_THAT(error_of({R"(/exchange={"type": "all_gather", "handshake": true})"}), HasSubstr("only for rings"));
  EXPECT_THAT(error_of({R"(/exchange={"type": "all_gather", "ring": true})", "/protocol/verification=audit"}),
              HasSubstr("is not simulated with an exchange in rings"));
}

TEST(Servers, MultiplyTheCapacityOfTheHub) {
  const Changes crowd{"/miners/0/count=1000", "/task/parameters=2500000", "/task/step_time=2 s",
                      R"(/network={"hub": {"bandwidth": "1 Gbit/s"}, "tcp": false})"};
  EXPECT_NEAR(round_s(crowd), 162.04, kClose_s);
  const Summary eight = simulate(config_with(crowd + Changes{"/network/hub/servers=8"})).summary;
  EXPECT_NEAR(eight.virtual_time_s, 2 * 22.04, kClose_s);
  EXPECT_EQ(eight.digest, simulate(config_with(crowd + Changes{"/network/hub/bandwidth=8 Gbit/s"})).summary.digest);
}

TEST(Servers, HaveAWindowEach) {
  // A window of 20 kB carries 200 kB/s, so that four of them send 100 kB in 0.125 s.
  const Changes four{R"(/network/tcp={"max_window": "20 kB", "slow_start": false})", "/network/hub/servers=4"};
  const Changes border{"/network/type=regions", R"(/network/regions=[{"name": "a", "uplink": "1 Gbit/s"}])"};
  EXPECT_NEAR(round_s(four), 1.1 + 2 * 0.125, kClose_s);
  EXPECT_NEAR(round_s(four + border), round_s(four), kClose_s);
  EXPECT_NEAR(simulate(config_with(four)).rounds.back()["last_transfer_s"].value_or(0), 0.1 + 2 * 0.125, kClose_s);
  // Four first windows are 40 kB, and the next four hold the rest.
  EXPECT_NEAR(round_s(without_headers() + Changes{"/network/hub/servers=4"}), kPlain_s + 2 * (0.06 + kSegment_s),
              kClose_s);
}

TEST(PlainFluids, AreTheOnlyCaseInWhichSlowStartIsNotModelled) {
  EXPECT_THAT(simulate(config_with({})).summary.not_modelled.front(), HasSubstr("slow start"));
  EXPECT_THAT(simulate(config_with({"/network/tcp={}"})).summary.not_modelled.front(), HasSubstr("TCP's losses"));
}

}  // namespace
}  // namespace stakemine::experiment::tcp_test

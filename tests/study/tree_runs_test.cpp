// SPDX-License-Identifier: Apache-2.0
#include "stakemine/core/error.hpp"

#include "experiment/run/memory.hpp"
#include "experiment/small_network.hpp"

#include <algorithm>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace stakemine::experiment::tree_runs_test {
namespace {

using small_network::Changes;
using small_network::operator+;  // NOLINT(misc-unused-using-decls): the check misses uses of operators
using testing::AllOf;
using testing::DoubleNear;
using testing::Each;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::Pointwise;

// 1,000 miners compute for 2 s, and exchange 10 MB through 25 aggregators.
Changes timed() {
  return {"/rounds=1", "/miners/0/count=1000", R"(/task={"type": "timing", "parameters": 2500000, "step_time": "2 s"})",
          R"(/network={"type": "star", "tcp": false, "hub": {"bandwidth": "1 Gbit/s"},
                       "link": {"bandwidth": "100 Mbit/s", "latency": "20 ms"}})",
          R"(/exchange={"type": "tree", "aggregators": 25, "bandwidth": "1 Gbit/s", "latency": "5 ms"})"};
}

RunResult run_timed(const Changes& changes = {}) {
  return small_network::run_with(timed() + changes);
}

// The time of so many simultaneous transfers of 10 MB over a link of 1 Gbit/s.
double hop_s(double transfers, double latency_s) {
  return latency_s + 0.08 * transfers;
}

std::vector<double> column(const RunResult& run, std::string_view name) {
  std::vector<double> values;
  for (const RoundRecord& round : run.rounds) values.push_back(round[name].value_or(-1));
  return values;
}

auto near(double value) {
  return DoubleNear(value, 1e-7);
}

Changes failing(const std::string& effect) {
  return {"/rounds=4", "/protocol/deadline=20 s",
          R"(/faults/churn=[{"type": "window", "from": "12.46 s", "until": "46 s", "aggregators": [0]}])",
          "/faults/churn/0/effect=" + effect};
}

// Every fortieth miner needs 20 s instead of 2 s.
Changes stragglers() {
  std::string groups;
  for (int aggregator = 0; aggregator < 25; ++aggregator) groups += R"(,{"count": 39},{"speed": "100 Mflop/s"})";
  return {"/miners=[" + groups.substr(1) + "]"};
}

TEST(Tree, TakesTheTimeOfItsHopsAndCountsAllOfThem) {
  const Summary summary = run_timed().summary;
  EXPECT_THAT(summary.virtual_time_s, near(12.46));
  EXPECT_EQ(summary.messages, 2U * 1025);
  EXPECT_EQ(summary.bytes, 20'500'000'000U);
  EXPECT_EQ(summary.hub.value().bytes_to_hub, 250'000'000U);
  EXPECT_THAT(summary.hub.value().utilisation_to_nodes, near(2 / 12.46));
  const TreeReport tree = summary.tree.value();
  EXPECT_EQ(tree.aggregators, 25U);
  ASSERT_EQ(tree.levels, 1U);
  EXPECT_EQ(tree.by_level[0].most_children, 40U);
  EXPECT_EQ(tree.by_level[0].bytes_from_children, 10'000'000'000U);
  EXPECT_THAT(tree.by_level[0].utilisation_to_children, near(3.2 / 12.46));
}

TEST(Tree, GetsItsLevelsFromTheFanIn) {
  const Summary summary = run_timed({"/exchange/aggregators=null", "/exchange/fan_in=10"}).summary;
  EXPECT_THAT(summary.virtual_time_s, near(6.88));
  EXPECT_EQ(summary.tree.value().aggregators, 110U);
  EXPECT_EQ(summary.tree.value().levels, 2U);
  EXPECT_THAT(run_timed({"/exchange/aggregators=10"}).summary.virtual_time_s, near(19.66));
}

TEST(Tree, ServersMultiplyOnlyTheCoordinatorsLink) {
  EXPECT_THAT(run_timed({"/network/hub/servers=5"}).summary.virtual_time_s,
              near(2 * hop_s(5, 0.005) + 2 * hop_s(40, 0.025) + 2));
}

TEST(Tree, MovesTheMinersOfAnAggregatorThatHasLeft) {
  const RunResult run = run_timed(failing("leave"));
  EXPECT_THAT(column(run, "duration_s"), ElementsAre(near(12.46), near(16.86), near(16.86), near(12.46)));
  EXPECT_THAT(column(run, "lost_shards"), Each(0));
}

TEST(Tree, LosesAndDoesNotPayTheShardsOfACrashedAggregator) {
  const RunResult run = run_timed(failing("crash"));
  EXPECT_THAT(column(run, "duration_s"), ElementsAre(near(12.46), 20, 20, near(12.46)));
  EXPECT_THAT(column(run, "lost_shards"), ElementsAre(0, 40, 40, 0));
  EXPECT_NEAR(static_cast<double>(run.miners.reward[39]), 2e6, 2);
  EXPECT_NEAR(static_cast<double>(run.miners.reward[40]), 2e6 + 2e9 / 960, 4);
}

TEST(Tree, AnAggregatorThatWasDownInBetweenStaysSilent) {
  const auto lost = [](const std::string& from, const std::string& until) {
    const Changes window{"/rounds=1", "/faults/churn/0/from=" + from, "/faults/churn/0/until=" + until};
    return run_timed(failing("crash") + window).summary.faults.value().lost_shards;
  };
  // It receives at 2.005 s, and answers from 10.455 s to 12.46 s. A crash also breaks these transfers.
  EXPECT_EQ(lost("1 s", "2 s"), 40U);
  EXPECT_EQ(lost("6 s", "6.1 s"), 40U);
  EXPECT_EQ(lost("10.5 s", "99 s"), 40U);
  EXPECT_EQ(lost("12.5 s", "99 s"), 0U);
}

TEST(Tree, HasAnAggregatorInEachRegion) {
  const RunResult run = run_timed({R"(/network={"type": "regions", "hub": {"region": "west", "bandwidth": "10 Gbit/s"},
      "link": {"bandwidth": "100 Mbit/s", "latency": "20 ms"}, "tcp": false,
      "regions": [{"name": "west", "count": 300}, {"name": "north", "count": 200}, {"name": "east", "count": 500}],
      "latency": [[0, 0.015, 0.08], [0.015, 0, 0.06], [0.08, 0.06, 0]],
      "bandwidth": [[null, 8e8, 2e8], [8e8, null, 2.5e8], [1e8, 2.5e8, null]]})",
                                   R"(/exchange={"type": "tree", "bandwidth": "10 Gbit/s", "latency": "5 ms"})"});
  EXPECT_THAT(run.summary.virtual_time_s, near(11.42));
  EXPECT_EQ(run.summary.tree.value().aggregators, 3U);
}

Changes far_region() {
  return {"/network/type=regions", "/network/latency=[[0, 0], [0, 0]]",
          R"(/network/regions=[{"name": "home", "count": 0}, {"name": "far", "count": 1000}])"};
}

TEST(Tree, OnlyTheAggregatorsUpdatesCrossABorder) {
  EXPECT_THAT(run_timed(far_region() + Changes{"/network/regions/1/uplink=100 Mbit/s"}).summary.virtual_time_s,
              near(12.46 - 2 + 20));
}

TEST(Tree, AppliesTcpToEveryHop) {
  // Headers take a fifth of every link. The windows are too large to matter, and too small to delay a message.
  const Changes headers{R"(/network/tcp={"payload_share": 0.8, "slow_start": false, "initial_window": 1})"};
  EXPECT_NEAR(run_timed(headers).summary.virtual_time_s, 2 * hop_s(25 / 0.8, 0.005) + 2 * hop_s(40 / 0.8, 0.025) + 2,
              1e-5);
  const Changes tcp = far_region() + Changes{"/network/tcp={}", "/network/latency=[[0, 0.1], [0.1, 0]]"};
  const double time_s = run_timed(tcp).summary.virtual_time_s;
  EXPECT_GT(time_s, run_timed(tcp + Changes{"/network/tcp/slow_start=false"}).summary.virtual_time_s + 1);
  const Changes wide_borders{"/network/regions/1/uplink=1e15", "/network/regions/1/downlink=1e15"};
  EXPECT_THAT(run_timed(tcp + wide_borders).summary.virtual_time_s, near(time_s));
}

// Each of two aggregators gets half of a border, and so only has to reach the window for that half.
TEST(Tree, StartsSlowlyUpToItsPartOfABorder) {
  const Changes two =
      far_region() + Changes{"/network/tcp={}", "/network/latency=[[0, 0.1], [0.1, 0]]", "/exchange/aggregators=2"};
  const Changes borders{"/network/regions/1/uplink=8 Mbit/s", "/network/regions/1/downlink=8 Mbit/s"};
  EXPECT_NEAR(run_timed(two + borders).summary.virtual_time_s,
              run_timed(two + Changes{"/network/bandwidth=4 Mbit/s"}).summary.virtual_time_s, 1e-3);
}

TEST(Tree, AggregatorsStopWaitingWithoutADeadline) {
  const Summary summary = run_timed(stragglers() + Changes{"/exchange/wait=9 s"}).summary;
  EXPECT_THAT(summary.virtual_time_s, near(2 * hop_s(25, 0.005) + 9));
  EXPECT_EQ(summary.faults.value().lost_shards, 25U);
  EXPECT_EQ(summary.faults.value().late_messages, 25U);
  EXPECT_EQ(summary.messages, 2U * 1025 - 25);
}

TEST(Tree, AppliesTheQuorumAtEachLowestAggregator) {
  for (const char* share : {"/protocol/quorum=0.975", "/protocol/quorum=975", "/protocol/over_provisioning=0.03"}) {
    const Summary summary = run_timed(stragglers() + Changes{share}).summary;
    EXPECT_THAT(summary.virtual_time_s, near(12.46 - 0.08));
    EXPECT_EQ(summary.faults.value().lost_shards, 25U);
  }
}

// Of three aggregators with 334, 333 and 333 miners, each stops at ⌈100 · n / 1,000⌉ = 34 updates.
TEST(Tree, DividesAQuorumCountAmongTheLowestAggregators) {
  const Changes three{"/exchange/aggregators=3", "/protocol/quorum=100"};
  EXPECT_THAT(column(run_timed(three), "results"), ElementsAre(3 * 34));
  // The count refers to those that take part: if half of the miners have left, it is twice their share.
  const Changes half{"/protocol/deadline=99 s", R"(/miners=[{"count": 500}, {"name": "gone", "count": 500}])",
                     R"(/faults/churn=[{"groups": ["gone"], "effect": "leave"}])", "/exchange/aggregators=4"};
  EXPECT_THAT(column(run_timed(three + half), "results"), ElementsAre(2 * 50));
  EXPECT_THAT(column(run_timed(three + half + Changes{"/protocol/quorum=600"}), "results"), ElementsAre(500));
}

TEST(Tree, AnAggregatorWithoutUpdatesSaysSo) {
  const RunResult none = run_timed({"/exchange/wait=1 s", "/rounds=2"});
  EXPECT_THAT(column(none, "duration_s"), ElementsAre(near(hop_s(25, 0.005) + 1.005), near(hop_s(25, 0.005) + 1.005)));
  EXPECT_THAT(column(none, "lost_shards"), ElementsAre(1000, 1000));
  EXPECT_THAT(run_timed({"/exchange/wait=1 s", "/protocol/deadline=7 s"}).summary.virtual_time_s,
              near(hop_s(25, 0.005) + 1.005));
  // The first aggregator's miners are too slow. Its answer comes before the others', or after them.
  const Changes slow{R"(/miners=[{"count": 40, "speed": "10 Mflop/s"}, {"count": 960}])"};
  const Summary early = run_timed(slow + Changes{"/exchange/wait=9 s"}).summary;
  EXPECT_THAT(early.virtual_time_s, near(12.46 - 0.08));
  EXPECT_EQ(early.faults.value().lost_shards, 40U);
  EXPECT_EQ(early.hub.value().bytes_to_hub, 240'000'000U);
  EXPECT_THAT(run_timed(slow + Changes{"/exchange/wait=30 s"}).summary.virtual_time_s, near(hop_s(25, 0.005) + 30.005));
}

// Everything that departs in this time is lost. Without losses, the coordinator sends at 0 s, the aggregators at
// 2.005 s, the miners at 7.23 s, and the aggregators again at 10.455 s. A rate of 1 would also break transfers under
// way.
Changes losing(const std::string& from, const std::string& until) {
  return {"/protocol/deadline=30 s", R"(/faults/loss/windows=[{"rate": 0.999999999}])",
          "/faults/loss/windows/0/from=" + from, "/faults/loss/windows/0/until=" + until};
}

TEST(Tree, LosesAndRetransmitsMessagesOnEachHop) {
  for (const auto& [second, messages] : {std::pair{0, 25}, {2, 1000}, {7, 1000}, {10, 25}}) {
    SCOPED_TRACE(second);
    const Changes window = losing(std::to_string(second), std::to_string(second + 0.9));
    const RunResult lost = run_timed(window);
    EXPECT_THAT(column(lost, "lost_messages"), ElementsAre(messages));
    EXPECT_THAT(column(lost, "lost_shards"), ElementsAre(1000));
    EXPECT_EQ(lost.summary.virtual_time_s, 30);
    const RunResult repeated = run_timed(window + Changes{"/faults/loss/retransmit/timeout=1 s"});
    EXPECT_THAT(column(repeated, "retransmissions"), ElementsAre(messages));
    EXPECT_THAT(column(repeated, "lost_shards"), ElementsAre(0));
    // Both attempts use the link, on which 25 aggregators or the 40 miners of each send their messages.
    const double repetition_s = hop_s(messages == 25 ? 25 : 40, /*latency_s=*/0);
    EXPECT_THAT(repeated.summary.virtual_time_s, near(12.46 + 1 + repetition_s));
  }
}

TEST(Tree, LosesOnlyTheMessagesOfAWindowsGroups) {
  const Changes one_miner_cut = losing("0", "99") + Changes{R"(/miners=[{"name": "cut"}, {"count": 999}])",
                                                            R"(/faults/loss/windows/0/groups=["cut"])"};
  const Summary waiting = run_timed(one_miner_cut + Changes{"/exchange/wait=15 s"}).summary;
  EXPECT_EQ(waiting.lost_messages, 1U);
  EXPECT_EQ(waiting.faults.value().lost_shards, 1U);
  EXPECT_THAT(waiting.virtual_time_s, near(hop_s(25, 0.005) + 15 + hop_s(1, 0.005)));
  EXPECT_EQ(run_timed(one_miner_cut).summary.faults.value().lost_shards, 1U)
      << "its aggregator forwards the other updates before the deadline";
}

// The warnings of a run, and the cause if no update has arrived.
std::string complaints_with(const Changes& changes) {
  const Summary summary = run_timed(changes).summary;
  return testing::PrintToString(summary.warnings) + summary.last_refusal;
}

TEST(Tree, NamesTheTimeLimitThatHasCostItsUpdates) {
  EXPECT_THAT(complaints_with({"/exchange/wait=1 s"}), HasSubstr("missed their aggregator's wait"));
  EXPECT_THAT(complaints_with({"/protocol/deadline=11 s"}), HasSubstr("on their way at the deadline"));
  const Changes slow = stragglers() + Changes{"/protocol/deadline=20 s"};
  EXPECT_THAT(complaints_with(slow), testing::Not(HasSubstr("/exchange/wait")));
  EXPECT_THAT(complaints_with(slow + Changes{"/exchange/wait=19 s"}), HasSubstr("/exchange/wait leaves too little"));
  // The lower level waits for 9 s. The upper one ends its 18 s before ten results have crossed its slow link.
  const Changes levels{"/miners/0/count=20", "/exchange/aggregators=20", "/exchange/fan_in=10",
                       "/exchange/bandwidth=80 Mbit/s", "/exchange/wait=9 s"};
  EXPECT_THAT(complaints_with(levels), HasSubstr("missed their aggregator's wait"));
}

TEST(Tree, BlamesNoTimeLimitForOtherLosses) {
  const Changes lost_result = losing("10", "12"),
                crash = failing("crash") + Changes{"/rounds=1", "/faults/churn/0/from=10 s"};
  for (const Changes& fault : {lost_result, crash})
    for (const char* limit : {"/exchange/wait=9 s", "/protocol/quorum=0.975"}) {
      const Changes changes = stragglers() + fault + Changes{limit};
      EXPECT_GE(run_timed(changes).summary.faults.value().lost_shards, 25U + 39);
      EXPECT_THAT(complaints_with(changes), testing::Not(HasSubstr("/exchange/wait"))) << limit;
    }
}

// An update needs four messages. In 20 rounds, the share that arrives has a standard deviation of about 0.007.
TEST(Tree, LosesMessagesIndependently) {
  const Summary summary = run_timed({"/rounds=20", "/exchange/aggregators=200", "/exchange/wait=9 s",
                                     "/protocol/deadline=99 s", "/faults/loss/rate=0.1"})
                              .summary;
  EXPECT_NEAR(1 - static_cast<double>(summary.faults.value().lost_shards) / 20'000, 0.9 * 0.9 * 0.9 * 0.9, 0.025);
}

TEST(Tree, ChecksTheMemoryBeforeItPlacesVeryManyMiners) {
  const Changes huge = far_region() + failing("crash") +
                       Changes{"/miners/0/count=1e9", "/network/regions/1/count=1e9", "/runtime/memory_limit=1 GB"};
  EXPECT_THAT([&] { (void)run_timed(huge); }, testing::ThrowsMessage<UserError>(HasSubstr("would need")));
}

TEST(Tree, PassesAllShardsDownAndUncompressedUpdatesUp) {
  const HubUse shards =
      run_timed({R"(/task={"type": "synthetic", "shards": 2000, "shard_size": 300, "result_size": 7})"})
          .summary.hub.value();
  EXPECT_EQ(shards.bytes_to_nodes, 600'000U);
  EXPECT_EQ(shards.bytes_to_hub, 25U * 7);
  const Summary signs = run_timed({R"(/exchange/compression=["sign"])"}).summary;
  EXPECT_EQ(signs.hub.value().bytes_to_hub, 250'000'000U);
  EXPECT_LT(signs.tree.value().by_level[0].bytes_from_children, 10'000'000'000 / 31);
}

TEST(Tree, EachAggregatorMeasuresTheSpeedsOfItsMiners) {
  const RunResult run = run_timed({"/rounds=2", "/exchange/aggregators=1",
                                   R"(/task={"type": "synthetic", "shards": 80, "shard_work": "1 Gflop",
                                             "shard_size": 0, "result_size": 0})",
                                   R"(/miners=[{"count": 5, "speed": 1e9}, {"count": 5, "speed": 3e9}])",
                                   R"(/allocation={"type": "largest_remainder", "speed": "measured"})"});
  EXPECT_THAT(column(run, "duration_s"), ElementsAre(near(8.06), near(4.06)));
}

TEST(Tree, GivesTheSameBitsOnAnyNumberOfThreads) {
  const Changes large =
      failing("leave") + Changes{"/rounds=2",
                                 "/miners/0/count=20000",
                                 "/exchange/aggregators=null",
                                 "/exchange/fan_in=40",
                                 "/protocol/quorum=0.9",
                                 R"(/miners/0/speed={"type": "lognormal", "median": 1e9, "sigma": 0.2})"};
  EXPECT_EQ(run_timed(large).summary.digest, run_timed(large + Changes{"/runtime/threads=4"}).summary.digest);
}

Changes learning_tree(const std::string& shape) {
  return {"/rounds=3", "/exchange=" + shape, "/exchange/type=tree"};
}

TEST(Tree, HasTheFlatMean) {
  const Changes unequal{R"(/miners/0/stake={"type": "pareto", "minimum": 1, "alpha": 1.2})"};
  const std::vector<double> flat = small_network::run_with(unequal + Changes{"/rounds=3"}).parameters;
  const Changes tree = unequal + learning_tree(R"({"fan_in": 2})");
  EXPECT_THAT(small_network::run_with(tree).parameters, Pointwise(DoubleNear(1e-12), flat));
  // With a step that changes nothing, each parent computes a mean of its own.
  const Changes by_levels{R"(/aggregation/pre=[{"type": "norm_clipping", "radius": 1e9}])"};
  EXPECT_THAT(small_network::run_with(tree + by_levels).parameters, Pointwise(DoubleNear(1e-12), flat));
}

// Four of nine miners attack. They win if they have the majority at two of three aggregators.
TEST(Tree, TakesTheMedianOfMedians) {
  const auto loss = [](const std::string& kinds, const Changes& exchange) {
    std::string miners;
    for (const char kind : kinds)
      miners += kind == 'x' ? R"(,{"behavior": {"type": "sign_flip", "scale": 10}})" : ",{}";
    return small_network::run_with(Changes{"/miners=[" + miners.substr(1) + "]", "/aggregation=coordinate_median"} +
                                   exchange)
        .summary.train_loss.value();
  };
  const Changes tree = learning_tree(R"({"aggregators": 3})");
  EXPECT_LT(loss("xx.xx....", {"/rounds=3"}), 1);
  EXPECT_GT(loss("xx.xx....", tree), 5);
  EXPECT_LT(loss("xxxx.....", tree), 1);
}

TEST(Tree, WithOneAggregatorHasTheFlatResultOfEveryRule) {
  const Changes attacked{R"(/miners=[{"count": 9}, {"behavior": "sign_flip"}])", "/task/data/n_samples=200"};
  for (const char* rule : {"trimmed_mean", "coordinate_median", "multi_krum", "bulyan", "minimum_diameter"}) {
    const Changes flat = attacked + Changes{"/rounds=3", std::string{"/aggregation="} + rule};
    const RunResult expected = small_network::run_with(flat), run = small_network::run_with(flat + learning_tree("{}"));
    EXPECT_THAT(run.parameters, Pointwise(DoubleNear(1e-12), expected.parameters)) << rule;
    EXPECT_THAT(column(run, "attack_rejected"), Pointwise(DoubleNear(1e-12), column(expected, "attack_rejected")));
  }
}

TEST(Tree, NamesTheAggregatorWhoseRuleHasNoResult) {
  const Summary summary =
      small_network::run_with(
          learning_tree(R"({"aggregators": 2})") +
          Changes{R"(/aggregation={"type": "bulyan", "byzantine_share": 0.2, "weighting": "equal"})"})
          .summary;
  EXPECT_EQ(summary.rounds_without_update, 3U);
  EXPECT_THAT(summary.last_refusal, HasSubstr("at aggregator 0"));
}

TEST(Tree, NeedsMemoryOnlyForThePairsOfOneParent) {
  const auto bytes_of_rule = [](const Changes& changes) {
    const auto config = small_network::config_with(changes + Changes{"/miners/0/count=10000", "/aggregation=krum"});
    const auto needs = memory_needs(config, config.task.make()->needs());
    return std::ranges::find(needs, "/aggregation", &tasks::MemoryNeed::pointer)->bytes;
  };
  EXPECT_EQ(bytes_of_rule(learning_tree(R"({"fan_in": 100})")), 8 * 100 * 100);
}

std::string refusal_of(const Changes& changes) {
  try {
    (void)small_network::config_with(changes);
  } catch (const UserError& error) {
    return error.what();
  }
  return "";
}

TEST(Tree, RefusesByNameWhatItDoesNotSimulate) {
  const std::vector<std::pair<std::string, Changes>> cases{
      {"/protocol/mode", small_network::asynchronous(5)},
      {"/exchange/overlap", {"/exchange/overlap/steps=1"}},
      {"/runtime/clock", {"/runtime/clock=wall"}},
      {"/network/type", {R"(/network={"type": "graph", "nodes": [{"name": "a"}]})"}},
      {"/network/type", {"/network=full_mesh"}},
  };
  for (const auto& [key, changes] : cases)
    EXPECT_THAT(refusal_of(learning_tree("{}") + Changes{"/protocol/deadline=9 s"} + changes),
                AllOf(HasSubstr(key + ": "), HasSubstr("not simulated")));
}

TEST(Tree, RefusesFaultsOfAggregatorsThatDoNotExist) {
  const Changes down{"/protocol/deadline=9 s", R"(/faults/churn=[{"aggregators": [1, 5]}])"};
  EXPECT_THAT(refusal_of(down), HasSubstr("/faults/churn/0/aggregators: needs aggregators"));
  EXPECT_THAT(refusal_of(down + learning_tree(R"({"aggregators": 5})")),
              HasSubstr("/faults/churn/0/aggregators: there is no aggregator 5; expected numbers from 0 to 4"));
  const Changes two_levels = down + learning_tree(R"({"aggregators": 5, "fan_in": 4})");
  EXPECT_EQ(refusal_of(two_levels), "");
  EXPECT_THAT(refusal_of(two_levels + Changes{R"(/faults/churn/0/groups=["a"])"}), HasSubstr("not both"));
}

}  // namespace
}  // namespace stakemine::experiment::tree_runs_test

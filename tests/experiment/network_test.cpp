// SPDX-License-Identifier: Apache-2.0
// Checks that the network, faults and groups of a config fit together, and tests the report on the time of rounds.
#include "stakemine/core/error.hpp"
#include "stakemine/experiment/simulate.hpp"

#include "experiment/run/memory.hpp"

#include <numeric>
#include <string>
#include <vector>

#include <fmt/format.h>
#include <gmock/gmock.h>

namespace stakemine::experiment::network_test {
namespace {

using testing::HasSubstr;

constexpr const char* kRegions = R"({"type": "regions", "hub": {"region": "near"},
  "regions": [{"name": "near", "count": 4}, {"name": "far", "count": 2, "uplink": "1 Mbit/s"}], "latency": [[0, "50 ms"], ["50 ms", 0]]})";

ExperimentConfig config_of(const std::string& network, const std::string& rest = "", std::uint64_t miners = 6) {
  return read_config_text(
      R"({"seed": 3, "rounds": 20, "task": {"type": "synthetic", "shards": 6, "shard_work": "1 Mflop"},
    "miners": [{"name": "all", "count": )" +
          std::to_string(miners) + R"(, "stake": 5, "speed": {"type": "uniform", "minimum": 1e7, "maximum": 1e8}}],
    "network": )" +
          network + rest + "}",
      "net.json");
}

std::string refusal(const std::string& network, const std::string& rest = "", std::uint64_t miners = 6) {
  try {
    (void)simulate(config_of(network, rest, miners));
  } catch (const UserError& error) {
    return error.what();
  }
  return {};
}

TEST(Network, PlacesMustFitTheNumberOfNodes) {
  EXPECT_EQ(refusal(kRegions), "");
  EXPECT_THAT(refusal(kRegions, "", 7),
              HasSubstr("/network: regions/1/count makes room for 6 nodes; expected room for 7"));
  EXPECT_THAT(refusal(R"({"type": "regions", "regions": [{"name": "a", "groups": ["al"]}]})"),
              HasSubstr("regions/0/groups names \"al\""));
  EXPECT_THAT(refusal(R"({"type": "regions", "regions": [{"name": "a", "share": 0.5}, {"name": "b", "share": 0.4}],
                          "latency": [[0, 0], [0, 0]]})"),
              HasSubstr("regions/1/share makes shares of 0.9"));
}

TEST(Network, PlacesCountIdentitiesNotOwners) {
  const auto refusal_of = [](std::uint64_t miners) -> std::string {
    try {
      (void)simulate(read_config_text(
          R"({"seed": 3, "rounds": 2, "task": {"type": "synthetic"}, "report": {"split_pairs": 0},
    "miners": [{"name": "split", "count": )" +
              std::to_string(miners) + R"(, "identities": 2}], "network": )" + kRegions + "}",
          "net.json"));
    } catch (const UserError& error) {
      return error.what();
    }
    return {};
  };
  EXPECT_EQ(refusal_of(3), "");
  EXPECT_THAT(refusal_of(6), HasSubstr("makes room for 6 nodes; expected room for 12"));
}

TEST(Network, APartitionSeparatesARegion) {
  const RunResult result = simulate(config_of(
      kRegions, R"(, "faults": {"partitions": [{"from": 0, "regions": ["far"]}]}, "protocol": {"deadline": "1 s"})"));
  // Every miner has one shard. Those of the two miners in "far" are lost in every round.
  for (const RoundRecord& round : result.rounds) {
    EXPECT_EQ(*round["results"], 4U);
    EXPECT_EQ(*round["lost_shards"], 2U);
    EXPECT_GT(*round["idle_wait_s"], 0.5);
  }
  EXPECT_NEAR(result.summary.faults->idle_wait_s + 0, result.summary.virtual_time_s, result.summary.virtual_time_s / 2);
  EXPECT_THAT(
      refusal(kRegions,
              R"(, "faults": {"partitions": [{"from": 0, "regions": ["fat"]}]}, "protocol": {"deadline": "1 s"})"),
      HasSubstr("/faults/partitions/0/regions/0"));
}

TEST(Network, ObserversSeeTheLostMessagesOfEachRound) {
  struct LossObserver final : protocol::RoundObserver {
    void round_finished(const RoundRecord& round) override { lost.push_back(*round["lost_messages"]); }
    std::vector<double> lost;
  } observer;
  SimulateOptions options;
  options.observers = {&observer};
  const RunResult result = simulate(
      config_of(kRegions,
                R"(, "faults": {"partitions": [{"from": 0, "regions": ["far"]}]}, "protocol": {"deadline": "1 s"})"),
      options);
  EXPECT_EQ(observer.lost, std::vector<double>(20, 2)) << "the assignments of the two miners in \"far\"";
  EXPECT_EQ(result.totals["lost_messages"].count(), result.summary.lost_messages);
}

TEST(Network, CancelsMessagesOnLinksSharedByBothDirections) {
  const std::string graph = R"({"type": "graph", "nodes": [{"name": "a"}, {"name": "b", "count": 6}],
    "links": [{"name": "ab", "from": "a", "to": "b", "bandwidth": "1 Mbit/s", "sharing": "shared"}]})";
  EXPECT_EQ(refusal(graph), "");
  EXPECT_THAT(refusal(graph, R"(, "protocol": {"deadline": "10 s"})"), "");
  const std::string with_validator =
      R"({"type": "graph", "nodes": [{"name": "a"}, {"name": "b", "count": 7}],
          "links": [{"name": "ab", "from": "a", "to": "b", "bandwidth": "1 Mbit/s", "sharing": "shared"}]})";
  EXPECT_THAT(refusal(with_validator, R"(, "validators": [{}], "consensus": "quorum")"), "");
}

TEST(Network, JitterDelaysEachMessageSeparately) {
  const std::string star = R"({"type": "star", "link": {"latency": "10 ms", "jitter": )";
  const RunResult none = simulate(config_of(star + "0}}"));
  const RunResult some = simulate(config_of(star + R"({"type": "uniform", "minimum": "1 ms", "maximum": "3 ms"}}})"));
  const RunResult fixed = simulate(config_of(star + R"("2 ms"}})"));
  for (std::size_t i = 0; i < none.rounds.size(); ++i) {
    const double later_s = *some.rounds[i]["duration_s"] - *none.rounds[i]["duration_s"];
    EXPECT_GT(later_s, 0.002);
    EXPECT_LT(later_s, 0.006);
    EXPECT_NEAR(*fixed.rounds[i]["duration_s"] - *none.rounds[i]["duration_s"], 0.004, 1e-6);
  }
  EXPECT_NE(*some.rounds[0]["duration_s"], *some.rounds[1]["duration_s"]);
}

TEST(Network, OnlyGroupsHaveListsOfValues) {
  const std::string list = R"({"type": "explicit", "values": [1, 2]})";
  for (const char* field : {"latency", "bandwidth", "jitter"})
    EXPECT_THAT(refusal(fmt::format(R"({{"type": "star", "link": {{"{}": {}}}}})", field, list)),
                HasSubstr(fmt::format("/network/link/{}: lists values", field)));
  EXPECT_THAT(refusal(R"({"type": "full_mesh", "latency_model": {"type": "drawn", "latency": )" + list + "}}"),
              HasSubstr("/network/latency_model/latency: lists values"));
}

TEST(Network, PartsOfTheRoundTimeAddUp) {
  const RunResult result = simulate(config_of(R"("star")"));
  const RoundTimeReport& time = result.summary.round_time.value();
  EXPECT_EQ(time.rounds, 20U);
  double duration_s = 0;
  for (const RoundRecord& round : result.rounds) duration_s += *round["duration_s"] / 20;
  EXPECT_NEAR(time.assignment_s + time.compute_s + time.result_s + time.waiting_s, duration_s, 1e-9);
  EXPECT_EQ(time.lost_s, 0);
  EXPECT_NEAR(time.last_s, duration_s, 1e-9);
  const double compute_s = std::accumulate(result.miners.compute_s.begin(), result.miners.compute_s.end(), 0.0);
  EXPECT_NEAR(time.compute_s, compute_s / 20 / 6, 1e-9);
  EXPECT_LE(time.first_s, time.half_s);
  ASSERT_TRUE(result.timeline);
  EXPECT_EQ(result.timeline->rows.size(), 6U);
  EXPECT_EQ(result.rounds.at(result.timeline->round - 1)["duration_s"], result.summary.longest_round_s);
  EXPECT_NEAR(result.timeline->arrivals_s.back(), *result.summary.longest_round_s, 1e-9);
}

TEST(Network, FaultBaselinesDifferOnlyInTheFaults) {
  const std::string faults =
      R"(, "faults": {"loss": {"rate": "20 %"}, "reordering": {"rate": "50 %", "delay": "20 ms"}},
                                "protocol": {"deadline": "1 s"}, "report": {"fault_baselines": true})";
  const RunResult result = simulate(config_of(R"("star")", faults));
  const auto& baselines = result.summary.faults->baselines;
  ASSERT_EQ(baselines.size(), 3U);
  EXPECT_EQ(baselines[0].without, "any fault");
  EXPECT_EQ(baselines[1].without, "loss");
  EXPECT_EQ(baselines[2].without, "reordering");
  EXPECT_EQ(baselines[0].virtual_time_s, simulate(config_of(R"("star")")).summary.virtual_time_s);
  EXPECT_LT(baselines[0].virtual_time_s, baselines[1].virtual_time_s);
  EXPECT_LT(baselines[1].virtual_time_s, result.summary.virtual_time_s);
}

TEST(Network, MemoryEstimatesIncludeCopies) {
  const auto need = [](const std::string& protocol) {
    const auto config = read_config_text(
        R"({"seed": 1, "rounds": 1, "miners": [{"count": 20}], "aggregation": {"type": "coordinate_median"}, "protocol": )" +
            protocol +
            R"(, "task": {"type": "learning", "data": {"type": "csv", "path": "data/wdbc.csv", "label": "diagnosis"},
                          "placement": {"type": "coordinator", "shards": 40}}})",
        "net.json", STAKEMINE_SOURCE_DIR "/configs");
    for (const tasks::MemoryNeed& each : memory_needs(config, config.task.make()->needs()))
      if (each.pointer == "/miners/0/count") return each.bytes;
    return 0.0;
  };
  const double plain = need("{}"), twice = need(R"({"replication": {"copies": 2}})");
  EXPECT_NEAR(need(R"({"replication": {"copies": 3}})") - twice, twice - plain, 1e-6);
  EXPECT_GT(twice, plain);
}

TEST(Network, RatingsThatMayBeLostNeedADeadline) {
  const auto refused = [](const std::vector<std::string>& changes) {
    std::vector<config::Override> overrides;
    for (const std::string& change : changes) overrides.push_back(config::Override::parse(change));
    try {
      (void)simulate(read_config(STAKEMINE_SOURCE_DIR "/configs/validators.json", overrides));
    } catch (const UserError& error) {
      return std::string{error.what()};
    }
    return std::string{};
  };
  const std::vector<std::string> faults{"/rounds=12", R"(/faults={"loss": {"rate": 0.2}})", "/protocol/deadline=5 s"};
  EXPECT_THAT(refused(faults), HasSubstr("/consensus/rating_deadline: is missing"));
  auto with_deadline = faults;
  with_deadline.emplace_back("/consensus/rating_deadline=3 s");
  EXPECT_EQ(refused(with_deadline), "");
}

}  // namespace
}  // namespace stakemine::experiment::network_test

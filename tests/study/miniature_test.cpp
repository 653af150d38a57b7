// SPDX-License-Identifier: Apache-2.0
#include "study/scale/evaluate/miniature.hpp"

#include "stakemine/config/changes.hpp"
#include "stakemine/experiment/simulate.hpp"

#include <optional>
#include <string>
#include <vector>

#include <gtest/gtest.h>

namespace stakemine::study::miniature_test {
namespace {

// Each miner computes for 4 s, and its result takes 8 ms on the coordinator's link.
experiment::ExperimentConfig network_with(const std::vector<std::string>& changes) {
  std::vector<config::Override> set;
  for (const std::string& change : changes) set.push_back(config::Override::parse(change));
  return experiment::read_config_text(R"({"rounds": 1, "miners": [{"count": 1600}],
    "task": {"type": "synthetic", "shards": 6400, "shard_time": 1, "shard_size": "50 kB", "result_size": "1 MB"},
    "network": {"hub": {"bandwidth": "1 Gbit/s"}, "link": {"bandwidth": "1 Gbit/s", "latency": "1 ms"}}})",
                                      "network.json", ".", set);
}

std::uint64_t miners_with(const std::vector<std::string>& changes, std::optional<std::uint64_t> miniature = {}) {
  return miners_of_miniature({network_with(changes), {.nodes = {1600}, .repetitions = 1, .miniature = miniature}},
                             1600);
}

TEST(Miniature, KeepsTheLoadOfEachSharedCapacity) {
  const std::vector<std::vector<std::string>> networks{
      {},
      {"/network/hub/servers=4"},
      {"/protocol/message_time=10 ms"},
      {R"(/exchange={"type": "tree", "aggregators": 8, "bandwidth": "100 Mbit/s"})"},
      {R"(/exchange={"type": "tree", "aggregators": 2, "bandwidth": "100 Mbit/s"})"},
      {"/network/type=regions", "/network/latency=1 ms",
       R"(/network/regions=[{"name": "a", "share": 0.5}, {"name": "b", "share": 0.5, "uplink": "100 Mbit/s"}])"},
      {"/network/type=graph", R"(/network/nodes=[{"name": "a"}, {"name": "b", "share": 1}])",
       R"(/network/links=[{"name": "ab", "from": "a", "to": "b", "bandwidth": "100 Mbit/s"}])"}};
  for (const std::vector<std::string>& changes : networks) {
    const experiment::ExperimentConfig real = network_with(changes), small = miniature_of(real, 400);
    const double real_s = experiment::simulate(real).summary.virtual_time_s;
    ASSERT_GT(real_s, 7) << "the shared capacity takes much of the round";
    EXPECT_EQ(small.miner_count(), 400U);
    EXPECT_NEAR(experiment::simulate(small).summary.virtual_time_s / real_s, 1, 0.02)
        << testing::PrintToString(changes);
  }
}

TEST(Miniature, GrowsUntilItHoldsEachGroupAndEnoughShards) {
  EXPECT_EQ(miners_with({}), 400U);
  EXPECT_EQ(miners_with({R"(/miners=[{"count": 79}, {"count": 1}])"}), 640U);
  EXPECT_EQ(miners_with({R"(/miners=[{"count": 1599}, {"count": 1}])"}), 1600U);
  EXPECT_EQ(miners_with({"/task/shards=640"}), 500U);
}

TEST(Miniature, IsTheNetworkItselfIfThatCannotShrink) {
  EXPECT_EQ(miners_with({"/exchange=all_reduce"}), 1600U);
  EXPECT_EQ(miners_with({"/protocol/quorum=1000"}), 1600U);
  EXPECT_EQ(miners_with({R"(/task={"type": "timing", "parameters": 1000, "step_time": 1})"}), 1600U);
  EXPECT_EQ(miners_with({}, 1600), 1600U);
}

}  // namespace
}  // namespace stakemine::study::miniature_test

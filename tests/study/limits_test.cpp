// SPDX-License-Identifier: Apache-2.0
// Networks whose bottleneck is known from their description, with the durations of their rounds worked out by hand.
#include "stakemine/experiment/simulate.hpp"
#include "stakemine/study/limit_search.hpp"

#include "study/runs/common_figures.hpp"

#include <fmt/core.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace stakemine::study::limits_test {
namespace {

/// Ten miners with a shard of 1 Gflop each. Assignments and updates have 1 MB; each crosses the miner's link (8 ms) and
/// waits for its latency (1 ms). The hub's link is not noticeable, and the miners need 0.1 s for their work.
struct Parts {
  std::string miners = R"([{"count": 10, "speed": "10 Gflop/s"}])";
  std::string hub = "10 Gbit/s", link = "1 Gbit/s", latency = "1 ms", more = "";
};

std::vector<LimitGain> gains_of(const Parts& parts) {
  const std::string text = fmt::format(
      R"({{"seed": 1, "rounds": 2, "miners": {}, "allocation": "largest_remainder",
          "task": {{"type": "synthetic", "shards_per_miner": 1, "shard_work": "1 Gflop", "shard_size": "1 MB", "result_size": "1 MB"}},
          "network": {{"type": "star", "tcp": false, "hub": {{"bandwidth": "{}"}},
                       "link": {{"bandwidth": "{}", "latency": "{}"}}}}{}}})",
      parts.miners, parts.hub, parts.link, parts.latency, parts.more);
  const ScaleStudy study{experiment::read_config_text(text, "net.json"),
                         {.nodes = {10}, .threads = {1}, .repetitions = 1}};
  std::vector<TrialRecord> records;
  for (std::uint64_t index = 0; index < study.trial_count(); ++index) {
    const Trial trial = study.trial(index);
    const experiment::ExperimentConfig config = study.config(trial.cell);
    TrialRecord& record = records.emplace_back();
    record.trial = index;
    const experiment::RunResult result = experiment::simulate(config);
    record.figures = study.measure(trial, config, result);
    store_common_figures(result, record.figures);
  }
  return gains_without_limits(study, records);
}

constexpr double kMessages_s = 2 * 0.009;  // assignment and update

void expect_bottleneck(const Parts& parts, Limit limit, double factor) {
  const std::vector<LimitGain> gains = gains_of(parts);
  ASSERT_FALSE(gains.empty());
  EXPECT_EQ(gains.front().limit, name_of(limit));
  EXPECT_NEAR(gains.front().factor.value, factor, 0.001 * factor);
  for (std::size_t i = 1; i < gains.size(); ++i) EXPECT_LT(gains[i].factor.value, 1.2) << gains[i].limit;
}

TEST(Bottleneck, IsTheHub) {
  // Ten messages of 1 MB share 100 Mbit/s: 0.8 s in each direction.
  expect_bottleneck({.hub = "100 Mbit/s"}, Limit::hub, (2 * 0.801 + 0.1) / (kMessages_s + 0.1));
}

TEST(Bottleneck, IsTheMinersOwnLinks) {
  // Each message takes 0.8 s on its own link; without that, ten of them share the hub's 10 Gbit/s for 8 ms.
  expect_bottleneck({.link = "10 Mbit/s"}, Limit::links, (2 * 0.801 + 0.1) / (kMessages_s + 0.1));
}

TEST(Bottleneck, IsTheMinersUpload) {
  expect_bottleneck({.miners = R"([{"count": 10, "speed": "10 Gflop/s", "upload": "10 Mbit/s"}])"}, Limit::links,
                    (0.009 + 0.1 + 0.801) / (kMessages_s + 0.1));
}

TEST(Bottleneck, IsLatency) {
  expect_bottleneck({.latency = "1 s"}, Limit::latency, (2 * 1.008 + 0.1) / (2 * 0.008 + 0.1));
}

TEST(Bottleneck, IsTheSlowestMiner) {
  // One miner needs 10 s for a shard, all others 0.1 s.
  expect_bottleneck({.miners = R"([{"count": 9, "speed": "10 Gflop/s"}, {"count": 1, "speed": "100 Mflop/s"}])"},
                    Limit::speed, (kMessages_s + 10) / (kMessages_s + 0.1));
}

TEST(Bottleneck, IsUnequalStake) {
  // One miner has all ten shards, which take 1 s each. Its assignment has 10 MB.
  expect_bottleneck(
      {.miners =
           R"([{"count": 9, "speed": "1 Gflop/s", "stake": 1}, {"count": 1, "speed": "1 Gflop/s", "stake": 1e6}])"},
      Limit::stake, (0.081 + 10 + 0.009) / (kMessages_s + 1));
}

TEST(Bottleneck, IsTheSerialCoordinator) {
  // The coordinator recomputes ten updates, one after another, 1 s each.
  expect_bottleneck(
      {.more =
           R"(, "protocol": {"verification": {"type": "audit", "probability": 1}, "coordinator_speed": "1 Gflop/s"})"},
      Limit::audits, (kMessages_s + 0.1 + 10) / (kMessages_s + 0.1));
}

TEST(Bottleneck, DoesNotExistIfMinersComputeNearlyAllTheTime) {
  for (const LimitGain& gain : gains_of({.miners = R"([{"count": 10, "speed": "100 Mflop/s"}])"}))
    EXPECT_NEAR(gain.factor.value, 1, 0.01) << gain.limit;
}

TEST(Limits, OfEveryNetworkModelCanBeLifted) {
  for (
      const char* network :
      {R"({"type": "regions", "regions": [{"name": "a", "share": 0.5, "uplink": "1 Mbit/s"}, {"name": "b", "share": 0.5}],
            "latency": [["1 ms", "80 ms"], ["80 ms", "1 ms"]]})",
       R"({"type": "graph", "nodes": [{"name": "a", "share": 0.5}, {"name": "b", "share": 0.5}],
            "links": [{"name": "l", "from": "a", "to": "b", "bandwidth": "1 Mbit/s", "latency": "80 ms"}]})",
       R"({"type": "full_mesh"})", R"({"type": "full_mesh", "latency_model": "drawn"})"}) {
    const experiment::ExperimentConfig config = experiment::read_config_text(
        fmt::format(R"({{"seed": 1, "rounds": 1, "miners": [{{"count": 4}}], "task": "synthetic", "network": {}}})",
                    network),
        "net.json");
    const double usual_s = experiment::simulate(config).summary.virtual_time_s;
    for (const Limit limit : {Limit::links, Limit::latency}) {
      experiment::ExperimentConfig lifted = config;
      lift(limit, lifted);
      if (limit == Limit::links)
        for (const Limit shared : {Limit::graph, Limit::regions}) lift(shared, lifted);
      EXPECT_LT(experiment::simulate(lifted).summary.virtual_time_s, usual_s) << network << name_of(limit);
    }
  }
}

}  // namespace
}  // namespace stakemine::study::limits_test

// SPDX-License-Identifier: Apache-2.0
#include "stakemine/study/scale.hpp"

#include "stakemine/core/error.hpp"
#include "stakemine/experiment/simulate.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace stakemine::study::scale_test {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

experiment::ExperimentConfig network(const std::string& miners, const std::string& task = R"({"type": "synthetic"})") {
  return experiment::read_config_text(R"({"seed": 3, "rounds": 2, "task": )" + task + R"(, "miners": )" + miners + "}",
                                      "net.json");
}

std::vector<std::uint64_t> counts(const experiment::ExperimentConfig& config) {
  std::vector<std::uint64_t> all;
  for (const experiment::MinerGroup& group : config.miners) all.push_back(*group.count);
  return all;
}

TEST(Rescale, KeepsTheProportionsOfTheGroups) {
  experiment::ExperimentConfig config = network(R"([{"count": 40}, {"count": 8}])");
  rescale(config, 480);
  EXPECT_THAT(counts(config), ElementsAre(400, 80));
  rescale(config, 10);  // quotas 8.33 and 1.67: the second has the larger remainder
  EXPECT_THAT(counts(config), ElementsAre(8, 2));
  rescale(config, 1);
  EXPECT_THAT(counts(config), ElementsAre(1, 0));
}

TEST(Rescale, RefusesMoreMinersThanAListHasValues) {
  experiment::ExperimentConfig config =
      network(R"([{"stake": {"type": "explicit", "values": [1, 2, 3]}}, {"count": 3}])");
  rescale(config, 4);
  EXPECT_THAT(counts(config), ElementsAre(2, 2));
  try {
    rescale(config, 10);
    FAIL() << "accepted";
  } catch (const UserError& error) {
    EXPECT_THAT(error.what(), HasSubstr("net.json: /miners/0/stake: lists 3 values for 5 miners"));
  }
}

TEST(ScaleStudy, RunsSmallSizesMoreOften) {
  const ScaleStudy study{network(R"([{"count": 10}])"),
                         {.nodes = {1'000'000, 10, 40'000}, .threads = {1, 2}, .repetitions = {}}};
  EXPECT_THAT(std::vector<std::uint64_t>(study.sizes().begin(), study.sizes().end()),
              ElementsAre(10, 40'000, 1'000'000));
  EXPECT_EQ(study.repetitions(10), 5U);
  EXPECT_EQ(study.repetitions(40'000), 2U);
  EXPECT_EQ(study.repetitions(1'000'000), 1U);
  EXPECT_EQ(study.grid_cells(), 6U);
  EXPECT_EQ(study.grid_trials(), 2U * (5 + 2 + 1));
  EXPECT_EQ(study.cell_count(), 6U + 3) << "the largest size also runs without the hub's limit, the links' and latency";
  EXPECT_EQ(study.trial_count(), study.grid_trials() + 3);
  EXPECT_EQ(study.config(3).miner_count(), 40'000U);
  EXPECT_EQ(study.config(3).runtime.threads, 2U);
  EXPECT_EQ(study.trial(4).seed, 7U);
}

TEST(ScaleStudy, ComputesTheUsersFigureOnlyForTheCurve) {
  ScaleOptions options{.nodes = {7}, .threads = {1}, .repetitions = 1};
  const ScaleStudy plain{network(R"([{"count": 10}])"), options};
  options.figures.emplace_back("twice", [](const experiment::RunResult& run) { return 2 * static_cast<double>(run.summary.miners); });
  const ScaleStudy study{plain.base(), options};
  const experiment::RunResult result = experiment::simulate(study.config(0));
  const auto figure_of_trial = [&](std::uint64_t index) {
    TrialRecord record;
    record.figures = study.measure(study.trial(index), study.config(index), result);
    return record.figure("twice");
  };
  EXPECT_EQ(figure_of_trial(0), 14);
  EXPECT_EQ(figure_of_trial(1), std::nullopt);
  EXPECT_NE(study.identity(), plain.identity());
}

TEST(ScaleStudy, MeasuresAgreeWithAManualCalculation) {
  // Equal miners, one shard each of 1 Gflop at 1 Gflop/s. Latency is 20 ms; a message of 1 MB takes 80 ms on a link of
  // 100 Mbit/s, and 160 ms where 20 of them share the hub's 1 Gbit/s: 180 ms, 1 s of computing, and back the same way.
  constexpr std::uint64_t kMiners = 20;
  const ScaleStudy study{
      experiment::read_config_text(R"({"seed": 3, "rounds": 2, "miners": [{"count": 1, "speed": "1 Gflop/s"}],
        "task": {"type": "synthetic", "shards_per_miner": 1, "shard_work": "1 Gflop", "shard_size": "1 MB", "result_size": "1 MB"},
        "network": {"type": "star", "tcp": false, "hub": {"bandwidth": "1 Gbit/s"},
                    "link": {"bandwidth": "100 Mbit/s", "latency": "20ms"}},
        "allocation": "largest_remainder"})",
                                   "net.json"),
      {.nodes = {kMiners}, .threads = {1}, .repetitions = 1}};
  experiment::ExperimentConfig config = study.config(0);
  TrialRecord record;
  record.figures = study.measure(study.trial(0), config, experiment::simulate(config));
  const auto value = [&](std::string_view measure) { return record.figure(measure).value(); };
  const double round_s = 0.18 + 1 + 0.18;
  EXPECT_NEAR(value("round_time_s"), round_s, 1e-6);
  EXPECT_NEAR(value("work_flop"), 20e9, 1);
  EXPECT_NEAR(value("speed_up"), 20 / round_s, 1e-6);
  EXPECT_NEAR(value("efficiency"), 1 / round_s, 1e-6);
  EXPECT_EQ(value("messages"), 40);
  EXPECT_EQ(value("bytes"), 40e6);
  EXPECT_EQ(value("participants"), 20);
  EXPECT_NEAR(value("hub_utilisation_to_nodes"), 0.16 / round_s, 1e-6);
  EXPECT_NEAR(value("hub_limit_speed_up"), 20 / 0.16, 1e-3);
  EXPECT_NEAR(value("compute_s"), 1, 1e-9);
  EXPECT_NEAR(value("transfer_s"), 0.2, 1e-9);
  EXPECT_NEAR(value("hub_s"), round_s - 1.2, 1e-6);
}

TEST(ScaleStudy, RemovesNoLimitsUnderTheWallClock) {
  experiment::ExperimentConfig config = network(R"([{"count": 10}])");
  config.runtime.clock = experiment::Clock::wall;
  EXPECT_EQ((ScaleStudy{config, {.nodes = {10}, .threads = {1, 2}, .repetitions = {}}}.cell_count()), 2U);
}

TEST(ScaleStudy, DifferentStudiesHaveDifferentIdentities) {
  const auto identity = [](std::vector<std::uint64_t> nodes, const std::string& miners) {
    return ScaleStudy{network(miners), {.nodes = std::move(nodes), .threads = {1}, .repetitions = {}}}.identity();
  };
  EXPECT_EQ(identity({10, 20}, R"([{"count": 1}])"), identity({20, 10}, R"([{"count": 1}])"));
  EXPECT_NE(identity({10, 20}, R"([{"count": 1}])"), identity({10, 30}, R"([{"count": 1}])"));
  EXPECT_NE(identity({10, 20}, R"([{"count": 1}])"), identity({10, 20}, R"([{"count": 1, "stake": 2}])"));
}

// Artificial records of a study, with given speed-ups and work by size, and real times proportional to the size.
std::vector<TrialRecord> made_up(const ScaleStudy& study, double (*work)(double), double (*speed_up)(double)) {
  std::vector<TrialRecord> records;
  for (std::uint64_t index = 0; index < study.trial_count(); ++index) {
    const auto nodes = static_cast<double>(study.cell(study.trial(index).cell).nodes);
    TrialRecord& record = records.emplace_back();
    record.trial = index;
    record.figures = {{"work_flop", work(nodes)}, {"speed_up", speed_up(nodes)}};
    record.cost.wall_s = 1e-6 * nodes * nodes;
  }
  return records;
}

TEST(ScaleFits, DistinguishWeakAndStrongScaling) {
  const ScaleStudy study{network(R"([{"count": 10}])"),
                         {.nodes = {10, 100, 1000, 10'000}, .threads = {1, 2}, .repetitions = 1}};
  const auto law = [](double n) { return n / (1 + 0.01 * (n - 1)); };
  const auto weak = fit_scale(study, made_up(
                                         study, [](double n) { return 3 * n; }, law));
  EXPECT_EQ(weak.kind, ScalingKind::weak);
  EXPECT_NEAR(weak.amdahl.law.value().serial_share.value, 0.01, 1e-9);
  EXPECT_NEAR(weak.universal.law.value().contention.value, 0.01, 1e-9);
  ASSERT_EQ(weak.cost_growth.size(), 2U);
  EXPECT_NEAR(weak.cost_growth[1].law.value().exponent.value, 2, 1e-9);
  EXPECT_EQ(fit_scale(study, made_up(
                                 study, [](double) { return 3.0; }, law))
                .kind,
            ScalingKind::strong);
  EXPECT_EQ(fit_scale(study, made_up(
                                 study, [](double n) { return n * n; }, law))
                .kind,
            ScalingKind::mixed);
}

}  // namespace
}  // namespace stakemine::study::scale_test

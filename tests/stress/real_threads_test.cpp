// SPDX-License-Identifier: Apache-2.0
#include "stakemine/config/description.hpp"
#include "stakemine/experiment/simulate.hpp"
#include "stakemine/stress/stress.hpp"

#include "core/interruption.hpp"
#include "stress/delivery_check.hpp"
#include "stress/network_trials.hpp"

#include <atomic>
#include <chrono>
#include <thread>

#include <gmock/gmock.h>

namespace stakemine::stress::real_threads_test {
namespace {

std::function<double(MinerIndex, Round)> result_of;
std::function<void()> on_loading;

struct Scripted final : protocol::Workload {
  std::vector<double> model{0};
  Round round = 1;
  [[nodiscard]] std::uint64_t shards() const override { return 4; }
  [[nodiscard]] std::uint64_t assignment_bytes(protocol::ShardRange) const override { return 8; }
  [[nodiscard]] std::uint64_t update_message_bytes() const override { return 8; }
  [[nodiscard]] double flops(MinerIndex, protocol::ShardRange) const override { return 1; }
  [[nodiscard]] double samples(protocol::ShardRange) const override { return 1; }
  [[nodiscard]] std::size_t update_size() const override { return 1; }
  void compute(MinerIndex miner, protocol::ShardRange, std::span<double> update) override {
    update[0] = result_of(miner, round);
  }
  void apply(std::span<const double> aggregate) override {
    model[0] = aggregate[0];
    ++round;
  }
  [[nodiscard]] protocol::Evaluation evaluate(const BlockRunner&) const override { return {}; }
  [[nodiscard]] std::span<const double> parameters() const override { return model; }
  void serialize(Archive& archive) override { archive(model); }
};

struct ScriptedTask final : tasks::Task {
  std::unique_ptr<protocol::Workload> build(const tasks::TaskRequest&) override {
    if (on_loading) on_loading();
    return std::make_unique<Scripted>();
  }
  [[nodiscard]] std::string summary() const override { return "a script"; }
  [[nodiscard]] tasks::TaskNeeds needs() const override { return {}; }
};

experiment::ExperimentConfig scripted_network(const std::string& rules = "{}") {
  static const auto kTask = config::member<ScriptedTask, tasks::Task>("script", "Follows a script.", "");
  auto network = experiment::read_config(
      std::string{STAKEMINE_SOURCE_DIR} + "/configs/star-scaling.json",
      {config::Override::parse(R"(/miners=[{"count": 4}])"), config::Override::parse("/protocol=" + rules)});
  network.task = {kTask, kTask.info.new_options()};
  network.rounds = 5;
  network.runtime.threads = 2;
  return network;
}

// The simulation makes the first call, and the run on threads the second. The final model does not show the fault.
TEST(RealThreads, OneWrongResultIsNamedAndReplayed) {
  std::atomic<int> calls = 0;
  result_of = [&](MinerIndex miner, Round round) { return miner == 2 && round == 3 && ++calls == 2 ? 7.0 : 1.0; };
  NetworkStress network{.config = scripted_network(), .messages = 1, .duration_s = {}};
  const auto examples = [](const StressCell& cell) {
    return cell.outcomes[static_cast<std::size_t>(Invariant::equals_replay)].examples;
  };
  const StressCell failed = run_network(network, {});
  EXPECT_THAT(examples(failed), testing::ElementsAre(testing::StartsWith("round 3, miner 2:")));
  EXPECT_TRUE(run_network(network, {}).clean());
  network.replay = failed.failed_run.value_or(FailedRun{}).recording;
  EXPECT_EQ(examples(run_network(network, {})), examples(failed));
}

double never_ending_for_first_miner(MinerIndex miner, Round /*round*/) {
  if (miner != 0) return 1.0;
  for (;;) {
    interruption_point();
    std::this_thread::sleep_for(std::chrono::milliseconds{1});
  }
}

TEST(RealThreads, AQuorumStopsAComputationThatWouldNeverEnd) {
  result_of = never_ending_for_first_miner;
  experiment::ExperimentConfig network = scripted_network();
  network.protocol.quorum = 3;
  network.runtime.clock = experiment::Clock::wall;
  EXPECT_THAT(experiment::simulate(network).miners.results, testing::ElementsAre(0U, 5U, 5U, 5U));
}

// Its simulated time is over at once, but its real computation goes on until it is interrupted.
TEST(RealThreads, InterruptedWorkIsNoResultWithDispatch) {
  result_of = never_ending_for_first_miner;
  experiment::ExperimentConfig network = scripted_network(R"({"dispatch": {"backups": 1}})");
  network.runtime.clock = experiment::Clock::wall;
  EXPECT_EQ(experiment::simulate(network).miners.results[0], 0U);
}

// Each computation waits twice as long as the one before, so that a busy machine only makes the test longer.
TEST(RealThreads, FewMinersComputeOnSeveralThreads) {
  for (const char* rules : {"{}", R"({"mode": "asynchronous", "asynchronous": {"buffer": 4}})"})
    for (const auto clock : {experiment::Clock::simulated, experiment::Clock::wall}) {
      std::atomic<int> computing = 0, calls = 0;
      std::atomic<bool> have_met = false;
      result_of = [&](MinerIndex, Round) {
        if (++computing > 1) have_met = true;
        const int steps = 100 << std::min(calls++, 7);
        for (int step = 0; step < steps && !have_met; ++step) std::this_thread::sleep_for(std::chrono::milliseconds{1});
        --computing;
        return 1.0;
      };
      experiment::ExperimentConfig network = scripted_network(rules);
      network.runtime.clock = clock;
      (void)experiment::simulate(network);
      EXPECT_TRUE(have_met) << rules;
    }
}

// The first message takes a day. The few events before it cannot explain so many signs of life in a row.
TEST(RealThreads, ARoundThatWaitsForItsTimersIsNotStuck) {
  constexpr int kSigns = 100, kMaxLooks = 100'000;
  result_of = [](MinerIndex, Round) { return 1.0; };
  experiment::ExperimentConfig network = scripted_network(R"({"message_time": "1 d"})");
  network.rounds = 1;
  network.runtime.delay_scale = 1;
  const StressOptions options;
  Verdicts verdicts;
  NetworkTrials trials{network, options, verdicts};
  EXPECT_FALSE(trials.is_alive());
  StressCell cell;
  const std::jthread running{
      [&](const std::stop_token& stop) { trials.run(trials.variation(0), {.stop = stop}, 1, cell); }};
  int signs = 0;
  for (int look = 0; look < kMaxLooks && signs < kSigns; ++look) {
    signs = trials.is_alive() ? signs + 1 : 0;
    std::this_thread::sleep_for(std::chrono::milliseconds{1});
  }
  EXPECT_EQ(signs, kSigns);
}

// The test's time is that of its rounds plus that of the loading, however slow the machine is.
TEST(RealThreads, PercentilesLeaveOutTheLoading) {
  constexpr double kLoading_s = 0.1;
  result_of = [](MinerIndex, Round) { return 1.0; };
  on_loading = [] { std::this_thread::sleep_for(duration_from_seconds(kLoading_s)); };
  const StressCell cell =
      run_network({.config = scripted_network(R"({"quorum": 3})"), .messages = 1, .duration_s = {}}, {});
  on_loading = nullptr;
  EXPECT_LE(cell.longest_wait_s, cell.elapsed_s - 2 * kLoading_s);  // The run loads, and so does its replay.
}

TEST(RealThreads, EachWrongDeliveryIsFound) {
  const auto is_clean = [](const protocol::DeliveredMessage& message, double loss) {
    experiment::ExperimentConfig network = scripted_network();
    network.faults.loss.rate = loss;
    protocol::Recording recording;
    Verdicts verdicts;
    const DeliveryCheck check{network, recording, verdicts};
    recording.on_delivery(message);
    return verdicts.clean();
  };
  const VirtualTime soon{Duration{1}};
  EXPECT_TRUE(is_clean({.copies = 1}, 0));
  EXPECT_FALSE(is_clean({.copies = 1}, 1));
  EXPECT_FALSE(is_clean({.copies = 2}, 0));
  EXPECT_FALSE(is_clean({.ready = soon, .copies = 1}, 0));
  EXPECT_FALSE(is_clean({.arrival = soon, .copies = 1}, 0));
  EXPECT_FALSE(is_clean({.link_time = Duration{1}, .copies = 1}, 0));
}

// ThreadSanitizer sees only tests that do not start the program.
TEST(RealThreads, ShippedFeaturesHaveNoRaceWhileNodesPause) {
  for (const char* name : {"asynchronous", "faulty-star", "leaders", "verification", "work-stealing"}) {
    auto network = experiment::read_config(std::string{STAKEMINE_SOURCE_DIR} + "/configs/" + name + ".json",
                                           {config::Override::parse("/rounds=3")});
    network.runtime.threads = 3;
    network.report.attack_baselines = false;
    network.report.fault_baselines = false;
    const StressOptions options;
    Verdicts verdicts;
    NetworkTrials trials{network, options, verdicts};
    StressCell cell;
    trials.run(trials.variation(trials.kinds()), {}, kUsualDurationS, cell);
    for (const Outcome& outcome : verdicts.outcomes()) EXPECT_THAT(outcome.examples, testing::IsEmpty()) << name;
  }
}

}  // namespace
}  // namespace stakemine::stress::real_threads_test

// SPDX-License-Identifier: Apache-2.0
#include "stakemine/config/description.hpp"
#include "stakemine/core/interruption.hpp"
#include "stakemine/experiment/simulate.hpp"
#include "stakemine/stress/stress.hpp"

#include <atomic>
#include <chrono>
#include <thread>

#include <gmock/gmock.h>

namespace stakemine::stress::real_threads_test {
namespace {

std::function<double(MinerIndex, Round)> result_of;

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
  std::unique_ptr<protocol::Workload> build(const tasks::TaskRequest&) override { return std::make_unique<Scripted>(); }
  [[nodiscard]] std::string summary() const override { return "a script"; }
  [[nodiscard]] tasks::TaskNeeds needs() const override { return {}; }
};

experiment::ExperimentConfig scripted_network() {
  static const auto kTask = config::member<ScriptedTask, tasks::Task>("script", "Follows a script.", "");
  auto network = experiment::read_config(std::string{STAKEMINE_SOURCE_DIR} + "/configs/star-scaling.json",
                                         {config::Override::parse(R"(/miners=[{"count": 4}])")});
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

TEST(RealThreads, AQuorumStopsAComputationThatWouldNeverEnd) {
  result_of = [](MinerIndex miner, Round) {
    if (miner != 0) return 1.0;
    for (;;) {
      interruption_point();
      std::this_thread::sleep_for(std::chrono::milliseconds{1});
    }
  };
  experiment::ExperimentConfig network = scripted_network();
  network.protocol.quorum = 3;
  network.runtime.clock = experiment::Clock::wall;
  EXPECT_THAT(experiment::simulate(network).miners.results, testing::ElementsAre(0U, 5U, 5U, 5U));
}

}  // namespace
}  // namespace stakemine::stress::real_threads_test

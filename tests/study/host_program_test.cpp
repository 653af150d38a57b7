// SPDX-License-Identifier: Apache-2.0
// A program that uses oneTBB itself, and calls stakemine as a library.
#include "stakemine/core/error.hpp"
#include "stakemine/experiment/simulate.hpp"
#include "stakemine/study/journal.hpp"
#include "stakemine/study/study.hpp"

#include "support/scratch_path.hpp"

#include <array>
#include <atomic>
#include <chrono>
#include <cstddef>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include <fmt/core.h>
#include <gtest/gtest.h>
#include <oneapi/tbb/global_control.h>
#include <oneapi/tbb/parallel_for.h>
#include <oneapi/tbb/partitioner.h>
#include <oneapi/tbb/task_arena.h>

namespace stakemine::study::host_program_test {
namespace {

using Limit = oneapi::tbb::global_control;

std::size_t limit_of_process() {
  return Limit::active_value(Limit::max_allowed_parallelism);
}

experiment::ExperimentConfig network_of(const std::string& clock, unsigned threads) {
  constexpr const char* kNetwork = R"({{"seed": 1, "rounds": 2, "task": {{"type": "synthetic", "shard_time": "1 ms"}},
      "miners": [{{"count": 6}}], "runtime": {{"clock": "{}", "threads": {}}}}})";
  return experiment::read_config_text(fmt::format(fmt::runtime(kNetwork), clock, threads), "network");
}

class OneNetwork final : public Study {
 public:
  static constexpr std::uint64_t kSeeds = 4;
  explicit OneNetwork(const std::string& clock) : config_(network_of(clock, 1)) {}

  [[nodiscard]] std::uint64_t cell_count() const override { return 1; }
  [[nodiscard]] std::uint64_t trial_count() const override { return kSeeds; }
  [[nodiscard]] Trial trial(std::uint64_t index) const override {
    return {.cell = 0, .repetition = index, .seed = index};
  }
  [[nodiscard]] experiment::ExperimentConfig config(std::uint64_t) const override { return config_; }
  [[nodiscard]] Figures measure(const Trial&, const experiment::ExperimentConfig&,
                                const experiment::RunResult& result) const override {
    return {{"rounds", static_cast<double>(result.summary.rounds)}};
  }

  // Returns how many runs have completed both rounds.
  [[nodiscard]] std::uint64_t run(const test::ScratchPath& path, std::uint32_t threads) const {
    Journal journal = Journal::begin(path.file(), "id");
    StudyOptions options;
    options.threads = threads;
    EXPECT_TRUE(run_study(*this, check_cells(*this), journal, options));
    std::uint64_t complete = 0;
    for (const TrialRecord& record : journal.records())
      if (record.figure("rounds") == 2.0) ++complete;
    return complete;
  }

 private:
  experiment::ExperimentConfig config_;
};

struct LimitWatch final : protocol::RoundObserver {
  void round_finished(const protocol::RoundRecord&) override { seen.push_back(limit_of_process()); }
  std::vector<std::size_t> seen;
};

class HostProgram : public testing::TestWithParam<std::string> {};

TEST_P(HostProgram, KeepsItsThreadsDuringAndAfterARun) {
  const auto expect_no_lower_limit = [](unsigned threads) {
    const std::size_t before = limit_of_process();
    LimitWatch watch;
    experiment::SimulateOptions options;
    options.observers = {&watch};
    (void)experiment::simulate(network_of(GetParam(), threads), options);
    ASSERT_EQ(watch.seen.size(), 2U);
    for (const std::size_t during : watch.seen) EXPECT_GE(during, before);
    EXPECT_EQ(limit_of_process(), before);
  };
  expect_no_lower_limit(1);
  expect_no_lower_limit(2);
  const Limit raised_by_host{Limit::max_allowed_parallelism, limit_of_process() + 8};
  expect_no_lower_limit(1);
  expect_no_lower_limit(3);
}

TEST_P(HostProgram, RunsStudiesInItsParallelFor) {
  constexpr std::size_t kStudies = 16;
  const OneNetwork study{GetParam()};
  const std::array<test::ScratchPath, kStudies> paths;
  std::array<std::uint64_t, kStudies> complete{};
  const auto run = [&](std::size_t index) { complete[index] = study.run(paths[index], 1); };
  oneapi::tbb::parallel_for(std::size_t{0}, kStudies, run, oneapi::tbb::simple_partitioner{});
  for (const std::uint64_t runs : complete) EXPECT_EQ(runs, OneNetwork::kSeeds);
}

// oneTBB wakes workers by the demand of all arenas. The host's idle arena has none, but its waiting worker still
// counts.
TEST_P(HostProgram, WaitsInItsOnlyBusyWorker) {
  const Limit with_workers{Limit::max_allowed_parallelism, 4};
  const OneNetwork study{GetParam()};
  const std::thread::id main_thread = std::this_thread::get_id();
  std::atomic<bool> has_worker{false};
  std::uint64_t runs = 0;
  const auto part = [&](int) {
    if (std::this_thread::get_id() == main_thread) {
      while (!has_worker) std::this_thread::yield();
      return;
    }
    if (has_worker.exchange(true)) return;
    std::this_thread::sleep_for(std::chrono::milliseconds{50});  // The main thread finds no more work meanwhile.
    runs = experiment::simulate(network_of(GetParam(), 1)).summary.rounds == 2 ? 1 : 0;
    runs += study.run(test::ScratchPath{}, 1) + study.run(test::ScratchPath{}, 2);
  };
  oneapi::tbb::task_arena{2}.execute([&] { oneapi::tbb::parallel_for(0, 2, part, oneapi::tbb::simple_partitioner{}); });
  EXPECT_EQ(runs, 1 + 2 * OneNetwork::kSeeds);
}

TEST_P(HostProgram, RunsItsParallelForBesideStudies) {
  constexpr int kTerms = 100;
  const std::size_t before = limit_of_process();
  const auto compute = [&] {
    std::atomic<int> sum{0};
    oneapi::tbb::parallel_for(0, kTerms, [&](int term) { sum += term; });
    EXPECT_EQ(sum, kTerms * (kTerms - 1) / 2);
    EXPECT_GE(limit_of_process(), before);
  };
  compute();  // oneTBB 2021.8 reads its limit without a lock when it starts the host's arena.
  std::atomic<bool> is_done{false};
  const std::jthread studies{[&] {
    for (const std::uint32_t threads : {1U, 2U, 3U})
      EXPECT_EQ(OneNetwork{GetParam()}.run(test::ScratchPath{}, threads), OneNetwork::kSeeds);
    is_done = true;
  }};
  while (!is_done) compute();
}

// Each task waits until all threads that the host allows are in a task, so that no worker is free.
TEST_P(HostProgram, NamesItsOwnLimitIfNoWorkerIsLeft) {
  constexpr int kThreads = 2;
  const Limit of_host{Limit::max_allowed_parallelism, kThreads};
  std::atomic<int> begun{0};
  std::string refusal;
  const auto run = [&](int) {
    ++begun;
    while (begun < kThreads) std::this_thread::yield();
    EXPECT_EQ(experiment::simulate(network_of(GetParam(), 2)).summary.rounds, 2U);
  };
  try {
    oneapi::tbb::task_arena{kThreads}.execute(
        [&] { oneapi::tbb::parallel_for(0, kThreads, run, oneapi::tbb::simple_partitioner{}); });
  } catch (const UserError& error) {
    refusal = error.what();
  }
  const bool names_limit = refusal.find("global_control allows 2 threads") != std::string::npos;
  EXPECT_EQ(names_limit, GetParam() == "wall") << refusal;
}

INSTANTIATE_TEST_SUITE_P(Clocks, HostProgram, testing::Values("virtual", "wall"));

}  // namespace
}  // namespace stakemine::study::host_program_test

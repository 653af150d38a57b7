// SPDX-License-Identifier: Apache-2.0
/// Tests what every program that starts runs relies on. The command line has its own tests in tests/system/scenario.
#include "stakemine/report/run_job.hpp"

#include "stakemine/core/error.hpp"
#include "stakemine/report/stored_run.hpp"

#include "report/scratch_folder.hpp"
#include "report/store/replacing.hpp"

#include <stop_token>
#include <string>
#include <thread>
#include <vector>

#include <gtest/gtest.h>

namespace stakemine::report::run_job_test {
namespace {

experiment::ExperimentConfig network(std::uint64_t seed, std::uint64_t rounds) {
  return experiment::read_config_text(
      R"({"seed": )" + std::to_string(seed) + R"(, "rounds": )" + std::to_string(rounds) + R"(, "task": "synthetic",
          "runtime": {"threads": 2},
          "miners": [{"count": 20, "stake": {"type": "pareto", "minimum": 1, "alpha": 2}}]})",
      "network");
}

std::string digest_alone(std::uint64_t seed) {
  const experiment::ExperimentConfig config = network(seed, 20);
  return RunJob{config, {}}.run().result.summary.digest;
}

TEST(RunJob, ConcurrentJobsDoNotAffectEachOther) {
  const ScratchFolder scratch;
  constexpr std::uint64_t kJobs = 4;
  std::vector<std::string> digests(kJobs);
  {
    std::vector<std::jthread> threads;
    for (std::uint64_t job = 0; job < kJobs; ++job)
      threads.emplace_back([&, job] {
        const experiment::ExperimentConfig config = network(job, 20);
        RunJob run{config, {.out = scratch.path() / std::to_string(job)}};
        digests[job] = run.run().result.summary.digest;
      });
  }
  for (std::uint64_t job = 0; job < kJobs; ++job) {
    EXPECT_EQ(digests[job], digest_alone(job)) << "seed " << job;
    EXPECT_EQ(read_run_directory(scratch.path() / std::to_string(job)).result.summary.digest, digests[job]);
  }
}

TEST(RunJob, EndsAtItsTimeLimitAndKeepsTheFinishedRounds) {
  const ScratchFolder scratch;
  const experiment::ExperimentConfig config = network(1, 100'000'000);
  const RunJobResult job = RunJob{config, {.out = scratch.path() / "run", .time_limit_s = 2}}.run();
  EXPECT_TRUE(job.result.summary.interrupted);
  EXPECT_TRUE(job.has_checkpoints);
  EXPECT_LT(job.result.summary.rounds, config.rounds);
}

TEST(RunJob, ItsRunIsNotTakenForThatOfAStudy) {
  const ScratchFolder scratch;
  const experiment::ExperimentConfig config = network(1, 1);
  (void)RunJob{config, {.out = scratch.path() / "runs" / "cell-0-seed-1"}}.run();
  EXPECT_THROW(check_names_of_cells(scratch.path()), UserError);
}

TEST(RunJob, IsStoppedByItsCaller) {
  const experiment::ExperimentConfig config = network(1, 100'000'000);
  std::stop_source stop;
  stop.request_stop();
  EXPECT_TRUE((RunJob{config, {}}.run(stop.get_token()).result.summary.interrupted));
}

TEST(RunJob, WithoutADirectoryWritesNothing) {
  const experiment::ExperimentConfig config = network(1, 3);
  const RunJobResult job = RunJob{config, {}}.run();
  EXPECT_EQ(job.result.rounds.size(), 3U);
  EXPECT_TRUE(job.target.empty());
  EXPECT_TRUE(job.directory.empty());
}

TEST(RunJob, RefusesADirectoryWithARunBeforeItStarts) {
  const ScratchFolder scratch;
  experiment::ExperimentConfig config = network(1, 3);
  const RunJobOptions options{.out = scratch.path() / "run"};
  EXPECT_EQ((RunJob{config, options}.run().directory), scratch.path() / "run");
  EXPECT_THROW((RunJob{config, options}), UserError);
  RunJobOptions again = options;
  again.start = RunStart::resume;
  config.runtime.threads = 3;  // no result depends on it
  const RunJobResult resumed = RunJob{config, again}.run();
  EXPECT_TRUE(resumed.was_complete);
  EXPECT_EQ(resumed.result.summary.rounds, 3U);
}

TEST(RunJob, CompletesItsOwnCopyOfTheConfig) {
  experiment::ExperimentConfig config = network(1, 3);
  const std::uint64_t miners = config.miner_count();
  config.miners.emplace_back();
  RunJob job{config, {}};
  config = {};
  EXPECT_EQ(job.run().result.summary.miners, miners + 1);
}

}  // namespace
}  // namespace stakemine::report::run_job_test

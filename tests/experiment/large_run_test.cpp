// SPDX-License-Identifier: Apache-2.0
// Runs that are large enough for threads to share the coordinator's work, so that ThreadSanitizer sees it.
#include "stakemine/experiment/simulate.hpp"

#include <gtest/gtest.h>

namespace stakemine::experiment::large_run_test {
namespace {

constexpr const char* kConfig = R"({
  "seed": 1,
  "rounds": 2,
  "task": {"type": "learning", "placement": {"type": "coordinator", "shards": 9500},
           "data": {"type": "make_classification", "n_samples": 12000, "n_features": 4, "test_share": 0.1}},
  "miners": [{"count": 9000}, {"count": 500, "behavior": "sign_flip"}],
  "validators": [{"count": 3, "evaluation": "similarity"}, {"count": 1, "evaluation": "similarity", "sample": 100}],
  "consensus": "yuma",
  "incentives": {"reward": "consensus"},
  "aggregation": "trimmed_mean",
  "protocol": {"verification": "majority", "deadline": "10 s"},
  "faults": {"churn": [{"type": "exponential", "up": "100 s", "down": "1 s"}]},
  "report": {"attack_baselines": false}
})";

TEST(LargeRun, DoesNotDependOnThreads) {
  ExperimentConfig config = read_config_text(kConfig, "test.json");
  config.runtime.threads = 1;
  const RunResult single_thread = simulate(config);
  config.runtime.threads = 4;
  const RunResult many = simulate(config);
  EXPECT_GT(single_thread.rounds.back()["accepted_results"].value(), 8192);
  EXPECT_EQ(single_thread.summary.digest, many.summary.digest);
  EXPECT_EQ(single_thread.summary.metrics, many.summary.metrics);
}

// Hundreds of messages arrive within one latency. The run ends while backups are still under way.
constexpr const char* kBusyQueue = R"({
  "seed": 1,
  "rounds": 2,
  "task": {"type": "synthetic", "shards": 12000, "shard_work": "0.1 Gflop", "result_size": "30 kB"},
  "miners": [{"count": 1000, "cores": 2, "speed": {"type": "lognormal", "median": "1 Gflop/s", "sigma": 0.5}}],
  "network": {"link": {"latency": "100 ms"}},
  "protocol": {"dispatch": {"queue": "shared", "backups": 2}}
})";

TEST(LargeRun, SolvesTheLinksAheadWithTheSameResult) {
  ExperimentConfig config = read_config_text(kBusyQueue, "test.json");
  config.runtime.threads = 1;
  const RunResult single_thread = simulate(config);
  config.runtime.threads = 2;
  const RunResult two_threads = simulate(config);
  EXPECT_EQ(single_thread.summary.digest, two_threads.summary.digest);
  EXPECT_EQ(single_thread.summary.metrics, two_threads.summary.metrics);
}

}  // namespace
}  // namespace stakemine::experiment::large_run_test

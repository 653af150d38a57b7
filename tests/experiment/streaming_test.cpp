// SPDX-License-Identifier: Apache-2.0
// Compares runs with streamed updates with the same runs with stored updates.
#include "experiment/run/streaming.hpp"

#include "stakemine/core/random.hpp"
#include "stakemine/experiment/simulate.hpp"

#include "experiment/run/memory.hpp"

#include <fmt/core.h>
#include <gtest/gtest.h>

namespace stakemine::experiment::streaming_test {
namespace {

std::string config_of(std::uint64_t key) {
  KeyedRandom random(key, Purpose::test);
  const auto one_of = [&](const std::vector<std::string>& texts) { return texts[random.below(texts.size())]; };
  return fmt::format(
      R"({{"seed": {}, "rounds": 4, "task": {{"type": "learning", "precision": "{}",
          "data": {{"type": "make_classification", "n_samples": 600, "n_features": 6}},
          "placement": {}, "model": "{}", "training": {}}},
          "miners": [{{"count": {}, "stake": {{"type": "uniform", "minimum": 1, "maximum": 9}}}}],
          "aggregation": {{"type": "mean", "weighting": "{}"}}{}}})",
      key, one_of({"float64", "float32"}),
      one_of({R"({"type": "coordinator", "shards": 150})", R"({"type": "iid"})",
              R"({"type": "dirichlet", "alpha": 0.5})"}),
      one_of({"softmax_regression", "linear_svm"}),
      one_of({R"("distributed_gradient")", R"({"type": "distributed_gradient", "batch_size": 3})"}),
      3 + random.below(90), one_of({"samples", "stake", "equal"}),
      one_of({"", R"(, "faults": {"loss": {"rate": 0.1}}, "protocol": {"deadline": "5 s"})",
              R"(, "protocol": {"quorum": 0.7})"}));
}

TEST(Streaming, ResultsAreBitIdentical) {
  for (std::uint64_t key = 1; key <= 12; ++key) {
    ExperimentConfig config = read_config_text(config_of(key), "config");
    ASSERT_EQ(update_storage(config), protocol::UpdateStorage::streamed);
    config.runtime.threads = 1;
    SimulateOptions options;
    options.storage = protocol::UpdateStorage::stored;
    const RunResult stored = simulate(config, options);
    options.storage = protocol::UpdateStorage::streamed;
    options.lp_size = 7;
    ASSERT_EQ(stored.rounds.front()["updated"], 1);
    for (const unsigned threads : {1U, 2U, 3U, 8U}) {
      config.runtime.threads = threads;
      const RunResult streamed = simulate(config, options);
      for (std::size_t round = 0; round < stored.rounds.size(); ++round)
        ASSERT_EQ(stored.rounds[round].digest, streamed.rounds[round].digest) << config_of(key) << threads;
    }
  }
}

// Updates are stored if anything needs individual ones.
TEST(Streaming, OnlyIfNothingNeedsIndividualUpdates) {
  const std::string base = R"({"seed": 1, "rounds": 1, "task": {"type": "learning", "data": "make_classification"},
      "miners": [{"count": 9}], )";
  const auto results = [&](const std::string& rest) {
    return update_storage(read_config_text(base + rest + "}", "config"));
  };
  EXPECT_EQ(results(R"("aggregation": "mean")"), protocol::UpdateStorage::streamed);
  for (const char* looks :
       {R"("aggregation": "coordinate_median")",
        R"("aggregation": {"type": "mean", "pre": [{"type": "norm_clipping", "radius": 1}]})",
        R"("incentives": {"reward": "work_times_quality"})", R"("protocol": {"replication": {"copies": 2}})",
        R"("protocol": {"mode": "asynchronous"})", R"("runtime": {"clock": "wall"})"})
    EXPECT_EQ(results(looks), protocol::UpdateStorage::stored) << looks;
  ExperimentConfig attacked = read_config_text(base + R"("aggregation": "mean"})", "config");
  attacked.miners.front().behavior = adversary::Behavior::family().choose("infinite");
  EXPECT_EQ(update_storage(attacked), protocol::UpdateStorage::stored);
}

}  // namespace
}  // namespace stakemine::experiment::streaming_test

// SPDX-License-Identifier: Apache-2.0
// Every shipped config with few rounds: if it is stopped after any round, or within one, and resumed, it must give the
// same result bit for bit.
#include "stakemine/experiment/simulate.hpp"

#include "core/interruption.hpp"
#include "experiment/run/checkpoints.hpp"
#include "experiment/run/simulate_as_is.hpp"
#include "report/store/tables.hpp"
#include "support/few_cases.hpp"
#include "support/program.hpp"

#include <algorithm>
#include <cctype>
#include <chrono>
#include <sstream>
#include <stdexcept>
#include <stop_token>
#include <thread>

#include <gtest/gtest.h>

namespace stakemine::experiment::resume_test {
namespace {

constexpr std::uint64_t kRounds = 6;

std::vector<std::filesystem::path> shipped_configs() {
  std::vector<std::filesystem::path> configs;
  for (const char* folder : {"/configs", "/configs/networks"})
    for (const auto& entry : std::filesystem::directory_iterator(std::string{STAKEMINE_SOURCE_DIR} + folder))
      if (entry.path().extension() == ".json") configs.push_back(entry.path());
  std::ranges::sort(configs);
  return configs;
}

struct CutOff : std::runtime_error {
  using std::runtime_error::runtime_error;
};

// Fails while the end of a round is being processed.
class Death final : public protocol::RoundObserver {
 public:
  explicit Death(std::uint64_t round) : round_(round) {}
  void round_finished(const protocol::RoundRecord& record) override {
    first_ = std::min(first_, record.round);
    if (record.round == round_) throw CutOff("killed");
  }
  [[nodiscard]] std::uint64_t first() const { return first_; }

 private:
  std::uint64_t round_, first_ = ~std::uint64_t{0};
};

// Requests a stop in the middle of a round, which would otherwise never end.
class Interrupter final : public protocol::WorkObserver {
 public:
  explicit Interrupter(Round round) : round_(round) {}
  [[nodiscard]] std::stop_token stop() const { return source_.get_token(); }
  void run_begins(const protocol::RunInfo&) override {}
  [[nodiscard]] bool observes(Round round) override { return round == round_; }
  void request_ended(const protocol::EndedRequest&) override { work_ended({}); }
  void work_ended(const protocol::EndedWork&) override {
    source_.request_stop();
    for (;; std::this_thread::sleep_for(std::chrono::milliseconds{1})) interruption_point();
  }
  void serialize(Archive&) override {}

 private:
  Round round_;
  std::stop_source source_;
};

// The whole result except for real times.
std::string told(const RunResult& result) {
  RunResult plain = result;
  plain.summary.wall_time_s = 0;
  std::ostringstream text;
  report::write_summary_json(text, plain.summary);
  report::write_rounds_csv(text, result.rounds);
  report::write_miners_csv(text, result.miners);
  report::write_results_csv(text, result.results);
  for (const double parameter : result.parameters) text << std::hexfloat << parameter << '\n';
  return std::move(text).str();
}

class ResumedConfig : public testing::TestWithParam<std::filesystem::path> {
 protected:
  static ExperimentConfig shortened() {
    ExperimentConfig config = read_config(GetParam(), {{{"runtime", "clock"}, "virtual"}});
    config.rounds = kRounds;
    config.runtime.threads = 2;
    config.report.attack_baselines = false;
    return config;
  }
};

void expect_same_result_after_each_round(const ExperimentConfig& config, std::size_t step = 1) {
  const std::string expected = told(simulate(config));
  for (std::uint64_t last = 1; last <= kRounds; ++last) {
    if (test::is_left_out(last, step)) continue;
    const test::ScratchFolder folder;
    SimulateOptions options;
    {
      Checkpoints checkpoints{folder / "c", "id", 0, [](const std::string& line) { ADD_FAILURE() << line; }};
      Death death{last};
      options.checkpoints = &checkpoints;
      options.observers = {&death};
      EXPECT_THROW((void)simulate(config, options), CutOff);
    }
    Checkpoints checkpoints{folder / "c", "id", 0, [](const std::string& line) { ADD_FAILURE() << line; }};
    Death watch{0};
    options.checkpoints = &checkpoints;
    options.observers = {&watch};
    EXPECT_EQ(told(simulate(config, options)), expected) << "stopped after round " << last;
    // An asynchronous run always has messages in flight, so it cannot be resumed and starts again.
    EXPECT_EQ(watch.first(), config.protocol.is_asynchronous() ? 1 : last)
        << "must continue with the round after the checkpoint";
  }
}

TEST_P(ResumedConfig, GivesTheSameResult) {
  expect_same_result_after_each_round(shortened(), 3);
}

TEST(RoundsThatTakeNoTime, CanBeResumed) {
  // In some rounds, no miner is drawn.
  expect_same_result_after_each_round(read_config_text(R"({"seed": 2, "rounds": 6, "miners": [{"count": 10}],
    "task": {"type": "learning", "data": "make_blobs", "placement": "iid",
             "training": {"type": "federated_averaging", "clients_per_round": 1, "client_sampling": "poisson"}}})",
                                                       "drawn.json", "."));
  // After round 2, too few miners are left for secure aggregation.
  expect_same_result_after_each_round(read_config_text(R"({"seed": 1, "rounds": 6, "task": "synthetic",
    "miners": [{"count": 2}, {"name": "leaving", "count": 3}], "privacy": {"secure_aggregation": {}},
    "incentives": {"withdrawals": [{"group": "leaving", "round": 2}]}})",
                                                       "few.json", "."));
}

TEST_P(ResumedConfig, DiscardsAnInterruptedRound) {
  constexpr Round kInterrupted = 4;
  constexpr double kNever_s = 1e6;
  ExperimentConfig config = shortened();
  if (config.protocol.is_asynchronous()) GTEST_SKIP() << "has no rounds";
  const std::string expected = told(simulate(config));
  const test::ScratchFolder folder;
  Round kept = 0;
  SimulateOptions options;
  {
    Checkpoints checkpoints{folder / "c", "id", kNever_s, [](const std::string& line) { ADD_FAILURE() << line; }};
    Interrupter interrupter{kInterrupted};
    options.stop = interrupter.stop();
    options.work_observers = {&interrupter};
    options.checkpoints = &checkpoints;
    const RunResult interrupted = simulate(config, options);
    EXPECT_TRUE(interrupted.summary.interrupted);
    kept = interrupted.summary.rounds;
    // If rounds take less than a hundredth of a second, the last ones may be computed again.
    EXPECT_GE(kept, 1U);
    EXPECT_LT(kept, kInterrupted);
    config.rounds = kept;
    RunResult shorter = experiment::simulate_as_is(config);  // It may be shorter than an epoch.
    config.rounds = kRounds;
    shorter.summary.interrupted = true;
    shorter.summary.splitting.clear();  // only compared at the end
    shorter.summary.rounds_configured = kRounds;
    if (!config.privacy) {  // With the same privacy budget, a shorter run has less noise.
      EXPECT_EQ(told(interrupted), told(shorter));
    }
  }
  Checkpoints checkpoints{folder / "c", "id", kNever_s, [](const std::string& line) { ADD_FAILURE() << line; }};
  Death watch{0};
  options = {};
  options.observers = {&watch};
  options.checkpoints = &checkpoints;
  EXPECT_EQ(told(simulate(config, options)), expected);
  EXPECT_EQ(watch.first(), kept + 1);
}

INSTANTIATE_TEST_SUITE_P(Configs, ResumedConfig, testing::ValuesIn(shipped_configs()), [](const auto& instance) {
  std::string name = instance.param.stem().string();
  std::ranges::replace_if(
      name, [](char c) { return std::isalnum(static_cast<unsigned char>(c)) == 0; }, '_');
  return name;
});

}  // namespace
}  // namespace stakemine::experiment::resume_test

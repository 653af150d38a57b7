// SPDX-License-Identifier: Apache-2.0
// Ctrl-C during rounds that take minutes.
#include "support/few_cases.hpp"
#include "support/program.hpp"

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <thread>

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

namespace stakemine::test::interrupt_test {
namespace {

using testing::HasSubstr;

const std::string kConfigs = std::string{STAKEMINE_SOURCE_DIR} + "/configs/";
constexpr double kLong_s = 20;  // a busy machine is slow; a round takes far longer

class Interrupt : public testing::Test {
 protected:
  /// \param epochs how often each miner uses its rows in a round.
  [[nodiscard]] std::vector<std::string> run(const std::string& epochs, std::vector<std::string> more = {}) const {
    std::vector<std::string> arguments{"run",       kConfigs + "federated-digits.json",
                                       "--rounds",  "5",
                                       "--threads", "2",
                                       "--out",     path("run"),
                                       "--set",     "/task/model={\"type\":\"multilayer_perceptron\",\"hidden\":[64]}",
                                       "--set",     "/task/training/local_epochs=" + epochs,
                                       "--set",     "/report/attack_baselines=false",
                                       "--quiet"};
    arguments.insert(arguments.end(), more.begin(), more.end());
    return arguments;
  }
  [[nodiscard]] std::string path(const std::string& name) const { return (folder_ / name).string(); }

  [[nodiscard]] bool has_begun() const {
    const auto is_partial = [](const auto& entry) {
      return entry.path().filename().string().find(".partial-") != std::string::npos;
    };
    const std::filesystem::directory_iterator entries{folder_.path()};
    return std::any_of(begin(entries), end(entries), is_partial);
  }

  /// Sends the signal some time after the start of the run, and prints how long the program then took to end.
  [[nodiscard]] Outcome interrupt(const std::vector<std::string>& arguments, std::chrono::milliseconds after,
                                  int signal = SIGINT) const {
    RunningProgram program{arguments};
    while (!has_begun() && program.holdings()) std::this_thread::sleep_for(std::chrono::milliseconds{5});
    std::this_thread::sleep_for(after);
    const auto sent = std::chrono::steady_clock::now();
    program.send(signal);
    Outcome outcome = program.wait();
    const double took_s = std::chrono::duration<double>(std::chrono::steady_clock::now() - sent).count();
    std::printf("[figure] ended %.2f s after the signal\n", took_s);
    EXPECT_LT(took_s, kLong_s);
    return outcome;
  }

  ScratchFolder folder_;
};

TEST_F(Interrupt, StopsTheFirstRoundWithoutLeavingFiles) {
  for (const int signal : {SIGINT, SIGTERM}) {
    const std::chrono::milliseconds after{few_or_all(300, 1500)};
    const Outcome outcome = interrupt(run("1000000", {"--resume"}), after, signal);
    EXPECT_EQ(outcome.status, 130);
    EXPECT_THAT(outcome.err, HasSubstr("The same command starts again"));
    EXPECT_TRUE(std::filesystem::is_empty(folder_.path()));
  }
}

TEST_F(Interrupt, KeepsFinishedRoundsAndResumesToTheSameResult) {
  // The number of epochs makes a round longer than the program may take to stop, and shorter than the time limit of a
  // test.
  const std::vector<std::string> arguments = run(few_or_all("200", "600"));
  ASSERT_EQ(run_program(arguments).status, 0);
  std::filesystem::rename(path("run"), path("whole"));
  std::vector<std::string> resumed = arguments;
  resumed.emplace_back("--resume");
  std::uint64_t rounds = 0;
  int interrupted = 0, unhandled = 0;
  // Each signal comes later than the last, so that it hits different moments of a round and the run finally ends.
  for (std::chrono::milliseconds after{50};; after = after * 3 / 2) {
    const Outcome outcome = interrupt(resumed, after);
    if (outcome.status == 0) break;
    if (outcome.status == -SIGINT && ++unhandled == 1) continue;  // the signal came just before or after the run
    ASSERT_EQ(outcome.status, 130) << outcome.err;
    ++interrupted;
    if (!std::filesystem::exists(path("run"))) continue;
    EXPECT_THAT(outcome.err, HasSubstr("--resume"));
    const auto summary = nlohmann::json::parse(read_file(folder_ / "run" / "summary.json"));
    EXPECT_EQ(summary["interrupted"], true);
    EXPECT_GE(summary["rounds"], rounds) << "finished rounds must not be lost";
    rounds = summary["rounds"];
  }
  std::printf("[figure] interrupted %d times\n", interrupted);
  EXPECT_GT(interrupted, 0);
  EXPECT_GT(rounds, 0U);
  for (const char* file : {"config.json", "rounds.csv", "miners.csv"})
    EXPECT_EQ(read_file(folder_ / "run" / file), read_file(folder_ / "whole" / file)) << file;
  EXPECT_FALSE(std::filesystem::exists(path("run.checkpoints")));
}

}  // namespace
}  // namespace stakemine::test::interrupt_test

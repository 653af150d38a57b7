// SPDX-License-Identifier: Apache-2.0
// A run that is killed repeatedly at random moments and resumed must give the same result, bit for bit, as an
// undisturbed one.
#include "stakemine/core/owned_folder.hpp"
#include "stakemine/core/random.hpp"

#include "support/few_cases.hpp"
#include "support/program.hpp"

#include <cstdio>
#include <cstdlib>
#include <fstream>

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

namespace stakemine::test::kill_test {
namespace {

using testing::HasSubstr;

const std::string kConfigs = std::string{STAKEMINE_SOURCE_DIR} + "/configs/";

class Kill : public testing::Test {
 protected:
  std::vector<std::string> command(const std::string& name, const std::vector<std::string>& more = {}) const {
    std::vector<std::string> arguments{"run",     kConfigs + "validators.json", "--rounds", "40",    "--threads", "2",
                                       "--quiet", "--checkpoint-every",         "0",        "--out", path(name)};
    arguments.insert(arguments.end(), more.begin(), more.end());
    return arguments;
  }
  Outcome run(const std::string& name, const std::vector<std::string>& more = {}, int kill_after_ms = 0) const {
    return run_at_most(kill_after_ms, command(name, more));
  }
  Outcome kill_after_two_checkpoints(const std::string& name) const {
    return run_until({"rename:3", path(name) + ".checkpoints/run-"}, SIGKILL, command(name));
  }
  [[nodiscard]] std::string path(const std::string& name) const { return (folder_ / name).string(); }
  // Kills the run the given number of times, then lets it end.
  void survive(int kills) const {
    ASSERT_EQ(run("whole").status, 0);
    KeyedRandom random{1, Purpose::test};
    int survived = 0;
    for (int attempt = 0; survived < kills; ++attempt) {
      const std::string name = "r" + std::to_string(attempt);
      Outcome outcome = run(name, {}, 1 + static_cast<int>(random.below(120)));
      for (; outcome.status == -SIGKILL; ++survived)
        outcome = run(name, {"--resume"}, survived < kills ? 1 + static_cast<int>(random.below(160)) : 0);
      ASSERT_EQ(outcome.status, 0) << outcome.err;
      expect_same(name);
    }
    std::printf("[figure] kills: %d\n", survived);
  }
  void expect_same(const std::string& name) const {
    for (const char* file : {"config.json", "rounds.csv", "miners.csv"})
      EXPECT_EQ(read_file(folder_ / name / file), read_file(folder_ / "whole" / file)) << name << '/' << file;
    const auto summary = [&](const std::string& of) {
      auto json = nlohmann::json::parse(read_file(folder_ / of / "summary.json"));
      json.erase("wall_time_s");
      return json.dump(1);
    };
    EXPECT_EQ(summary(name), summary("whole"));
    EXPECT_FALSE(std::filesystem::exists(path(name) + ".checkpoints"));
  }

  ScratchFolder folder_;
};

TEST_F(Kill, OfTwoDozen) {
  survive(few_or_all(6, 24));
}

TEST_F(Kill, DISABLED_OfTwoHundred) {
  survive(200);
}

TEST_F(Kill, ADamagedCheckpointIsSkipped) {
  ASSERT_EQ(run("whole").status, 0);
  ASSERT_EQ(kill_after_two_checkpoints("r").status, -SIGKILL);
  std::filesystem::resize_file(path("r.checkpoints/run-1.checkpoint"), 100);
  const Outcome outcome = run("r", {"--resume"});
  EXPECT_EQ(outcome.status, 0);
  EXPECT_THAT(outcome.err, HasSubstr("run-1.checkpoint: damaged"));
  EXPECT_THAT(outcome.err, HasSubstr("is used"));
  expect_same("r");
}

TEST_F(Kill, AnInterruptedRunIsNotRestartedByAccident) {
  ASSERT_EQ(kill_after_two_checkpoints("r").status, -SIGKILL);
  Outcome outcome = run("r");
  EXPECT_EQ(outcome.status, 2);
  EXPECT_THAT(outcome.err, HasSubstr("--resume"));
  outcome = run("r", {"--resume", "--seed", "77"});
  EXPECT_EQ(outcome.status, 2);
  EXPECT_THAT(outcome.err, HasSubstr("belongs to another run (changed since: config)"));
  EXPECT_EQ(run("r", {"--force"}).status, 0);
  outcome = run("r", {"--resume"});
  EXPECT_EQ(outcome.status, 0);
  EXPECT_THAT(outcome.err, HasSubstr("already complete"));
}

TEST_F(Kill, AKillDuringTheCleanUpIsRepaired) {
  ASSERT_EQ(run("whole").status, 0);
  {
    OwnedFolder checkpoints;
    ASSERT_EQ(checkpoints.claim(path("whole.checkpoints")), OwnedFolder::Claim::taken);
    std::ofstream{path("whole.checkpoints") + "/run-0.checkpoint.partial"} << "half";
  }
  std::ofstream{path("whole") + "/" + OwnedFolder::kMark};  // as if it was killed just before it removed the mark
  const Outcome outcome = run("whole", {"--resume"});
  EXPECT_EQ(outcome.status, 0);
  EXPECT_THAT(outcome.err, HasSubstr("already complete"));
  EXPECT_FALSE(std::filesystem::exists(path("whole.checkpoints")));
  EXPECT_FALSE(std::filesystem::exists(path("whole") + "/" + OwnedFolder::kMark));
}

// Sweeps and scaling studies resume from their journal.
struct StudyCase {
  std::string name;
  std::vector<std::string> arguments, tables;
};

class KillStudy : public testing::TestWithParam<StudyCase> {
 protected:
  Outcome run(const std::string& name, std::vector<std::string> more = {}, int kill_after_ms = 0) const {
    std::vector<std::string> arguments = GetParam().arguments;
    arguments.insert(arguments.end(), {"--quiet", "--out", (folder_ / name).string()});
    arguments.insert(arguments.end(), more.begin(), more.end());
    return run_at_most(kill_after_ms, arguments);
  }
  void survive(int kills) const {
    ASSERT_EQ(run("whole").status, 0);
    KeyedRandom random{2, Purpose::test};
    int survived = 0;
    for (int attempt = 0; survived < kills; ++attempt) {
      const std::string name = "s" + std::to_string(attempt);
      Outcome outcome = run(name, {"--resume"}, 1 + static_cast<int>(random.below(150)));
      for (; outcome.status == -SIGKILL; ++survived)
        outcome = run(name, {"--resume"}, survived < kills ? 1 + static_cast<int>(random.below(150)) : 0);
      ASSERT_EQ(outcome.status, 0) << outcome.err;
      for (const std::string& table : GetParam().tables)
        ASSERT_EQ(read_file(folder_ / name / table), read_file(folder_ / "whole" / table)) << name << '/' << table;
    }
    std::printf("[figure] kills: %d\n", survived);
  }

  ScratchFolder folder_;
};

TEST_P(KillStudy, OfTen) {
  survive(few_or_all(3, 10));
}

TEST_P(KillStudy, DISABLED_OfTwoHundred) {
  survive(200);
}

INSTANTIATE_TEST_SUITE_P(Commands, KillStudy,
                         testing::Values(StudyCase{"sweep",
                                                   {"sweep", kConfigs + "sweeps/allocation.json", "--set",
                                                    "/repetitions=3", "--threads", "2"},
                                                   {"sweep.csv", "summary.csv", "sweep.json"}},
                                         StudyCase{"scale",
                                                   {"scale", kConfigs + "star-scaling.json", "--nodes", "10,100,1000",
                                                    "--rounds", "2"},
                                                   {"scale.csv", "summary.csv", "fits.csv"}}),
                         [](const auto& instance) { return instance.param.name; });

}  // namespace
}  // namespace stakemine::test::kill_test

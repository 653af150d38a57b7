// SPDX-License-Identifier: Apache-2.0
// --resume must refuse a run or study if the content of a file that the config names has changed.
#include "support/program.hpp"

#include <csignal>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace stakemine::test::inputs_test {
namespace {

namespace fs = std::filesystem;
using testing::AllOf;
using testing::HasSubstr;

const std::string kStakes = "stake,speed\n5,1e9\n1,2e9\n3,1e9\n";

// A folder with a config and its files.
class Inputs : public testing::Test {
 protected:
  Inputs() {
    fs::create_directory(folder_ / "project");
    write("stakes.csv", kStakes);
    write("other.csv", kStakes);
    write("outages.csv", "miner,down_from,up_at\n0,0.5,1\n");
    write("network.json", R"({"seed": 3, "rounds": 30, "task": "synthetic",
      "miners": [{"stake": {"type": "csv", "path": "stakes.csv", "column": "stake"},
                  "speed": {"type": "csv", "path": "stakes.csv", "column": "speed"}}],
      "protocol": {"deadline": "60 s"},
      "faults": {"churn": [{"type": "trace", "path": "outages.csv", "effect": "pause"}]}})");
    write("sweep.json",
          R"({"base": "network.json", "set": {"/rounds": 3}, "repetitions": 2, "metrics": ["virtual_time_s"],
      "axes": [{"pointer": "/miners/0/stake/path", "values": ["stakes.csv", "other.csv"]}]})");
  }
  void write(const std::string& name, const std::string& text) const { folder_.write("project/" + name, text); }
  [[nodiscard]] std::string path(const std::string& name) const { return (folder_ / "project" / name).string(); }

  // Runs until there is a checkpoint, then kills the process.
  void cut_off() const {
    const Outcome outcome =
        run_until({"rename:2", path("r.checkpoints/run-")}, SIGKILL,
                  {"run", path("network.json"), "--out", path("r"), "--checkpoint-every", "0", "--quiet"});
    ASSERT_EQ(outcome.status, -SIGKILL);
  }
  Outcome resume_run() const {
    return run_program({"run", path("network.json"), "--out", path("r"), "--resume", "--quiet"});
  }
  Outcome sweep(std::vector<std::string> more = {}) const {
    std::vector<std::string> arguments{"sweep", path("sweep.json"), "--out", path("s"), "--quiet"};
    arguments.insert(arguments.end(), more.begin(), more.end());
    return run_program(arguments);
  }
  static void expect_refused(const Outcome& outcome, const std::string& file,
                             const std::string& remedy = "undo the change") {
    EXPECT_EQ(outcome.status, 2);
    EXPECT_EQ(outcome.error_lines().size(), 1U) << outcome.err;
    EXPECT_THAT(outcome.err, AllOf(HasSubstr(file), HasSubstr(remedy), HasSubstr("--force")));
  }

  ScratchFolder folder_;
};

TEST_F(Inputs, AnInterruptedRunResumesOnlyWithUnchangedFiles) {
  cut_off();
  write("stakes.csv", "stake,speed\n5,1e9\n1,2e9\n4,1e9\n");
  expect_refused(resume_run(), "stakes.csv");
  write("stakes.csv", kStakes);
  write("outages.csv", "miner,down_from,up_at\n0,0.5,2\n");
  expect_refused(resume_run(), "outages.csv");
  write("outages.csv", "miner,down_from,up_at\n0,0.5,1\n");
  const Outcome outcome = resume_run();
  EXPECT_EQ(outcome.status, 0) << "a file that was written again with the same content must be accepted: "
                               << outcome.err;
}

TEST_F(Inputs, ACompleteRunIsRefusedWithChangedFiles) {
  ASSERT_EQ(run_program({"run", path("network.json"), "--out", path("r"), "--quiet"}).status, 0);
  EXPECT_THAT(resume_run().err, HasSubstr("already complete"));
  write("stakes.csv", kStakes + "7,1e9\n");
  expect_refused(resume_run(), "stakes.csv", "name another --out");
}

TEST_F(Inputs, ASweepDependsOnTheFilesOfEachCell) {
  ASSERT_EQ(sweep().status, 0);
  const std::string table = read_file(path("s/sweep.csv"));
  EXPECT_EQ(sweep({"--resume"}).status, 0);
  write("other.csv", "stake,speed\n5,1e9\n1,2e9\n4,1e9\n");
  expect_refused(sweep({"--resume"}), "other.csv");
  EXPECT_EQ(read_file(path("s/sweep.csv")), table);
}

TEST_F(Inputs, AScalingStudyDependsOnItsFiles) {
  write("scaling.json", R"({"seed": 3, "rounds": 2, "task": "synthetic",
      "miners": [{"count": 10, "speed": {"type": "empirical", "path": "stakes.csv", "column": "speed"}}]})");
  const auto scale = [&](const char* how) {
    return run_program({"scale", path("scaling.json"), "--nodes", "5,10", "--out", path("c"), "--quiet", how});
  };
  ASSERT_EQ(scale("--force").status, 0);
  EXPECT_EQ(scale("--resume").status, 0);
  write("stakes.csv", "stake,speed\n5,1e9\n1,3e9\n");
  expect_refused(scale("--resume"), "stakes.csv");
}

}  // namespace
}  // namespace stakemine::test::inputs_test

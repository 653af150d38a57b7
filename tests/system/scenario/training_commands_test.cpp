// SPDX-License-Identifier: Apache-2.0
// Thresholds, stored starts and stop conditions on the command line.
#include "support/program.hpp"
#include "support/rare_outcome.hpp"
#include "support/releases.hpp"

#include <algorithm>
#include <csignal>
#include <sstream>

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

namespace stakemine::test::training_commands_test {
namespace {

using nlohmann::json;
using testing::AllOf;
using testing::HasSubstr;
using Words = std::vector<std::string>;

class TrainingCommands : public testing::Test {
 protected:
  [[nodiscard]] std::string path(const std::string& name) const { return (folder_ / name).string(); }
  [[nodiscard]] Words run_words(const std::string& out, const Words& more) const {
    Words words{"run", config_, "--out", path(out)};
    words.insert(words.end(), more.begin(), more.end());
    return words;
  }
  [[nodiscard]] Outcome run(const std::string& out, const Words& more = {}) const {
    return run_program(run_words(out, more));
  }
  [[nodiscard]] json stored(const std::string& file) const { return json::parse(read_file(folder_ / file)); }
  void write(const std::string& name, const std::string& text) const { (void)folder_.write(name, text); }

  // The share of the deaths in the file that `predict` finds.
  [[nodiscard]] double sensitivity(const std::string& out, const Words& more = {}) const {
    Words words{"predict", path(out), rows_, "--id", "died"};
    words.insert(words.end(), more.begin(), more.end());
    std::istringstream lines{run_program(words).out};
    double deaths = 0;
    double found = 0;
    for (std::string line; std::getline(lines, line);) {
      const std::string cells = line.substr(line.find(',') + 1);
      deaths += cells.starts_with("1,") ? 1 : 0;
      found += cells.starts_with("1,1,") ? 1 : 0;
    }
    return found / deaths;
  }

 private:
  ScratchFolder folder_;
  std::string rows_ = folder_.write("rows.csv", rare_outcome_csv());
  std::string config_ = folder_.write("net.json", R"({"seed": 1, "rounds": 10, "miners": [{"count": 4}],
      "task": {"type": "learning", "placement": "iid", "training": {"type": "federated_averaging", "local_steps": 5},
               "data": {"type": "csv", "path": "rows.csv", "label": "died", "standardize": true}}})");
};

TEST_F(TrainingCommands, PredictUsesTheThresholdOfTheRunOrItsOwn) {
  ASSERT_EQ(run("plain").status, 0);
  EXPECT_EQ(sensitivity("plain"), 0);
  const Outcome outcome = run("found", {"--set", "/task/threshold/sensitivity=80 %"});
  EXPECT_THAT(outcome.out, HasSubstr("threshold"));
  const json threshold = stored("found/model.json").at("threshold");
  EXPECT_EQ(threshold, stored("found/summary.json").at("scores").at("threshold"));
  EXPECT_NEAR(sensitivity("found"), 0.8, 0.06);
  EXPECT_EQ(sensitivity("plain", {"--threshold", threshold.dump()}), sensitivity("found"));
  EXPECT_EQ(sensitivity("found", {"--threshold", "0"}), 1);
  const Outcome refused = run_program({"predict", path("plain"), path("rows.csv"), "--threshold", "20"});
  EXPECT_EQ(refused.status, 2);
  EXPECT_THAT(refused.err, HasSubstr("--threshold: 20 is not a probability"));
}

TEST_F(TrainingCommands, AModelWithClassWeightsIsNotCalledAGuess) {
  EXPECT_THAT(run("plain").out, HasSubstr("/task/threshold"));
  EXPECT_THAT(run("weighted", {"--set", "/task/class_weights=balanced"}).out,
              testing::Not(HasSubstr("/task/threshold")));
  EXPECT_GT(sensitivity("weighted"), 0.7);
}

TEST_F(TrainingCommands, MoreRoundsStartFromTheStoredModel) {
  ASSERT_EQ(run("first").status, 0);
  const Outcome resumed = run("first", {"--resume", "--rounds", "25"});
  EXPECT_EQ(resumed.status, 2);
  EXPECT_THAT(resumed.err, HasSubstr("--set /task/start_from=" + path("first") + " --rounds 15"));
  const Words more{"--set", "/task/start_from=first", "--rounds", "15"};
  ASSERT_EQ(run("second", more).status, 0);
  ASSERT_EQ(run("whole", {"--rounds", "25"}).status, 0);
  EXPECT_EQ(stored("second/model.json"), stored("whole/model.json"));
  EXPECT_THAT(run("first", {"--set", "/task/start_from=first", "--force"}).err, HasSubstr("name another --out"));
  write("first/model.json", stored("whole/model.json").dump());
  EXPECT_THAT(run("second", {"--set", "/task/start_from=first", "--rounds", "15", "--resume"}).err,
              HasSubstr("model.json has changed"));
}

TEST_F(TrainingCommands, AModelOfAnEarlierReleaseGoesOn) {
  const std::string old = test::stored_folders("0.2.0", path("")).string() + "/";
  ASSERT_EQ(run_program({"run", old + "model.json", "--set", "/task/start_from=model", "--rounds", "1", "--set",
                         "/task/training/learning_rate=1e-300", "--out", path("more")})
                .status,
            0);
  EXPECT_EQ(stored("more/model.json").at("parameters"), json::parse(read_file(old + "model/model.json"))["parameters"]);
  EXPECT_THAT(run_program({"predict", old + "model", old + "rows.csv", "--threshold", "0.2"}).err,
              HasSubstr(R"(set "positive" in model.json to "no" or "yes")"));
  const std::string oldest = test::stored_folders("0.1.0", path("")).string();
  EXPECT_THAT(run("none", {"--set", "/task/start_from=" + oldest + "/model"}).err,
              HasSubstr("run the folder's config.json again"));
}

TEST_F(TrainingCommands, ARunThatStopsSaysWhyAndSurvivesAKill) {
  ASSERT_EQ(run("first", {"--rounds", "1", "--set", R"(/privacy={"clip": 1, "budget": 1})"}).status, 0);
  Words settings{"--checkpoint-every", "0"};
  for (const char* change : {"/stop_when=round >= 6", "/task/start_from=first", "/task/threshold=0.1",
                             R"(/task/class_weights={"1": 3})", "/task/training/clients_per_round=75 %",
                             "/task/training/batch_share=0.1", R"(/privacy={"clip": 1, "budget": 3})"})
    settings.insert(settings.end(), {"--set", change});
  const Outcome whole = run("whole", settings);
  EXPECT_THAT(whole.out, AllOf(HasSubstr("6 of 10; stopped at round >= 6"), testing::Not(HasSubstr("is spent"))));
  json expected = stored("whole/summary.json");
  EXPECT_EQ(expected.at("privacy").at("unprotected").at("rounds"), 6);
  expected.erase("wall_time_s");
  for (const int step : {3, 8}) {  // in the run, and in that without privacy
    const std::string out = "killed" + std::to_string(step);
    Words words = run_words(out, settings);
    ASSERT_EQ(run_until({"rename:" + std::to_string(step), path(out) + ".checkpoints/"}, SIGKILL, words).status,
              -SIGKILL);
    words.emplace_back("--resume");
    ASSERT_EQ(run_program(words).status, 0);
    json found = stored(out + "/summary.json");
    found.erase("wall_time_s");
    EXPECT_EQ(found, expected);
  }
}

TEST_F(TrainingCommands, ASweepCountsTheRunsThatNeverGetThere) {
  write("sweep.json", R"({"base": "net.json", "set": {"/stop_when": "train_loss < 0.3"}, "repetitions": 2,
      "axes": [{"name": "rate", "pointer": "/task/training/learning_rate", "values": [0.001, 0.3]}],
      "metrics": ["virtual_time_s"]})");
  const Outcome outcome = run_program({"sweep", path("sweep.json"), "--out", path("sweep")});
  std::string text = outcome.out;
  std::ranges::replace(text, '\n', ' ');
  EXPECT_THAT(text, HasSubstr("reached the target in 0 of 2 runs"));
}

}  // namespace
}  // namespace stakemine::test::training_commands_test

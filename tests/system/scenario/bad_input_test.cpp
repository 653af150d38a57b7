// SPDX-License-Identifier: Apache-2.0
// Each mistake of a user must give one clear error that names the place, and status 2. Nothing may be written.
#include "support/program.hpp"

#include <cstdlib>
#include <fstream>

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/stat.h>

namespace stakemine::test::bad_input_test {
namespace {

using testing::HasSubstr;

const std::string kConfig = R"({
  "seed": 1,
  "rounds": 2,
  "task": {"type": "synthetic"},
  "miners": [
    {"name": "a", "count": 3, "stake": 10},
    {"name": "b", "count": 2, "speed": "1 Gflop/s"}
  ]
})";

class BadInput : public testing::Test {
 protected:
  // Runs the config and expects one error line with these parts and no run directory.
  void refuse(const std::string& text, const std::vector<std::string>& parts, std::vector<std::string> more = {}) {
    const std::string config = folder_.write("config.json", text);
    const std::string out = (folder_ / "out").string();
    std::vector<std::string> arguments{"run", config, "--out", out};
    arguments.insert(arguments.end(), more.begin(), more.end());
    const Outcome outcome = run_program(arguments);
    EXPECT_EQ(outcome.status, 2) << outcome.err;
    EXPECT_EQ(outcome.out, "");
    EXPECT_EQ(outcome.error_lines().size(), 1U) << outcome.err;
    for (const std::string& part : parts) EXPECT_THAT(outcome.err, HasSubstr(part));
    EXPECT_FALSE(std::filesystem::exists(out));
    // The folder must contain only the config and the files of the test.
    for (const auto& entry : std::filesystem::directory_iterator(folder_.path()))
      EXPECT_THAT(entry.path().filename().string(), testing::Not(HasSubstr("partial")));
  }
  void refuse_change(const std::string& from, const std::string& to, const std::vector<std::string>& parts) {
    std::string text = kConfig;
    const auto at = text.find(from);
    ASSERT_NE(at, std::string::npos) << from;
    refuse(text.replace(at, from.size(), to), parts);
  }

  ScratchFolder folder_;
};

TEST_F(BadInput, AcceptsTheUnchangedConfig) {
  const Outcome outcome =
      run_program({"run", folder_.write("config.json", kConfig), "--out", (folder_ / "out").string()});
  EXPECT_EQ(outcome.status, 0) << outcome.err;
}

TEST_F(BadInput, UnknownKey) {
  refuse_change("\"stake\"", "\"steake\"", {"config.json:6: /miners/0/steake: unknown key; did you mean \"stake\"?"});
}

TEST_F(BadInput, WrongType) {
  refuse_change("\"rounds\": 2", "\"rounds\": \"two\"", {"config.json:3: /rounds:", "whole number"});
}

TEST_F(BadInput, WrongUnit) {
  refuse_change("1 Gflop/s", "1 Gbit/s", {"config.json:7: /miners/1/speed: \"1 Gbit/s\" is not legal", "flop/s"});
}

TEST_F(BadInput, NegativeStake) {
  refuse_change("\"stake\": 10", "\"stake\": -10", {"config.json:6: /miners/0/stake:", "≥ 0"});
}

TEST_F(BadInput, NotANumber) {
  refuse_change("\"stake\": 10", "\"stake\": NaN", {"config.json:6: not JSON"});
  refuse_change("\"stake\": 10", "\"stake\": \"nan\"", {"config.json:6: /miners/0/stake:"});
}

TEST_F(BadInput, UnknownMember) {
  refuse_change("synthetic", "synthetik", {"config.json:4: /task/type:", "did you mean \"synthetic\"?"});
}

TEST_F(BadInput, DeepNesting) {
  refuse(std::string(10'000, '[') + std::string(10'000, ']'), {"config.json:1: nested deeper than 64 levels"});
  refuse_change("10}", "10, \"behavior\": " + std::string(10'000, '[') + "}",
                {"config.json:6: nested deeper than 64 levels"});
}

TEST_F(BadInput, AStringOfOneGigabyte) {
  // The file is sparse and takes no disk space. It reads as zeros, which are refused within the first token.
  const std::string config = folder_.write("huge.json", "{\"description\": \"");
  std::filesystem::resize_file(config, std::uintmax_t{1} << 30);
  Outcome outcome = run_program({"run", config, "--out", (folder_ / "out").string()});
  EXPECT_EQ(outcome.status, 2);
  EXPECT_EQ(outcome.error_lines().size(), 1U) << outcome.err;
  std::ofstream long_text{folder_ / "long.json"};
  long_text << "{\"description\": \"" << std::string(3 << 20, 'x') << "\"}";
  long_text.close();
  outcome = run_program({"run", (folder_ / "long.json").string(), "--out", (folder_ / "out").string()});
  EXPECT_EQ(outcome.status, 2);
  EXPECT_THAT(outcome.err, HasSubstr("longer than 1048576 bytes"));
}

TEST_F(BadInput, MissingFiles) {
  const Outcome outcome = run_program({"run", (folder_ / "no.json").string()});
  EXPECT_EQ(outcome.status, 2);
  EXPECT_EQ(outcome.error_lines().size(), 1U);
  EXPECT_THAT(outcome.err, HasSubstr("no such file"));
  refuse_change(R"({"type": "synthetic"})",
                R"({"type": "learning", "data": {"type": "csv", "path": "no.csv", "label": "y"}})",
                {"config.json:4: /task/data/path: no file \"no.csv\""});
}

const std::string kLearning = R"({"type": "learning", "data": {"type": "csv", "path": "rows.csv", "label": "y"}})";

TEST_F(BadInput, RaggedRow) {
  folder_.write("rows.csv", "x,y\n1,a\n2,b\n3\n4,b\n");
  refuse_change(R"({"type": "synthetic"})", kLearning, {"rows.csv:4: "});
}

TEST_F(BadInput, UnknownColumn) {
  folder_.write("rows.csv", "x,label\n1,a\n2,b\n3,a\n4,b\n");
  refuse_change(R"({"type": "synthetic"})",
                R"({"type": "learning", "data": {"type": "csv", "path": "rows.csv", "label": "lable"}})",
                {"config.json:4: /task/data/label: ", "no column \"lable\"", "did you mean \"label\"?"});
}

TEST_F(BadInput, APipeToWhichNobodyWrites) {
  ASSERT_EQ(::mkfifo((folder_ / "rows.csv").c_str(), 0600), 0);
  refuse_change(R"({"type": "synthetic"})", kLearning, {"rows.csv: no program writes to this pipe"});
  ASSERT_EQ(::mkfifo((folder_ / "pipe.json").c_str(), 0600), 0);
  EXPECT_THAT(run_program({"run", (folder_ / "pipe.json").string()}).err, HasSubstr("no program writes to this pipe"));
}

TEST_F(BadInput, MoreShardsThanRows) {
  folder_.write("rows.csv", "x,y\n1,a\n2,b\n3,a\n4,b\n");
  std::string task = kLearning;
  task.insert(task.size() - 1, R"(, "placement": {"type": "coordinator", "shards": 100})");
  refuse_change(R"({"type": "synthetic"})", task, {"config.json: /task/placement/shards: "});
}

TEST_F(BadInput, TooManyMiners) {
  refuse_change("\"count\": 3", "\"count\": 1e15", {"config.json:6: /miners/0/count:"});
  refuse_change("\"count\": 3", "\"count\": 4e9", {"config.json: /miners/0/count:", "GB of memory"});
}

TEST_F(BadInput, NoStakeAtAll) {
  std::string text = kConfig;
  text.replace(text.find("\"stake\": 10"), 11, "\"stake\": 0");
  text.replace(text.find("\"speed\""), 7, "\"stake\": 0, \"speed\"");
  refuse(text, {"config.json: /miners/0/stake: the total stake of all miners is zero"});
}

TEST_F(BadInput, NoMiners) {
  refuse(R"({"seed": 1, "rounds": 1, "task": "synthetic", "miners": [{"count": 0}, {"count": 0}]})",
         {"config.json: /miners: the groups have no miners"});
  refuse(R"({"seed": 1, "rounds": 1, "task": "synthetic", "miners": []})",
         {"config.json: /miners: the groups have no miners"});
  refuse(R"({"seed": 1, "rounds": 1, "task": "synthetic"})", {"config.json:1: /miners: is required: "});
}

// An empty name and times beyond the range of the clock are mistakes of the user and must not cause an assertion.
TEST_F(BadInput, AnEmptyGroupName) {
  const Outcome outcome = run_program({"run", std::string{STAKEMINE_SOURCE_DIR} + "/configs/yuma-cabal.json", "--out",
                                       (folder_ / "out").string(), "--set",
                                       "/validators/0/behavior={\"type\": \"favour\", \"group\": \"\"}"});
  EXPECT_EQ(outcome.status, 2);
  EXPECT_THAT(outcome.err, HasSubstr("/validators/0/behavior/group: is empty"));
}

// A network with more nodes than memory can hold must be refused before its nodes are placed.
TEST_F(BadInput, MoreNodesThanMemory) {
  const Outcome outcome = run_program({"run", std::string{STAKEMINE_SOURCE_DIR} + "/configs/regions.json", "--out",
                                       (folder_ / "out").string(), "--set", "/miners/0/count=4000000000"});
  EXPECT_EQ(outcome.status, 2);
  EXPECT_THAT(outcome.err, HasSubstr("memory"));
}

TEST_F(BadInput, TimesBeyondTheClock) {
  for (const std::string change : {"/miners/1/speed=1e-9 flop/s", "/network/latency/0/1=1e12 s"}) {
    const Outcome outcome = run_program({"run", std::string{STAKEMINE_SOURCE_DIR} + "/configs/regions.json", "--out",
                                         (folder_ / "out").string(), "--rounds", "3", "--quiet", "--set", change});
    EXPECT_EQ(outcome.status, 1) << change;
    EXPECT_EQ(outcome.error_lines().size(), 1U) << outcome.err;
    EXPECT_THAT(outcome.err, HasSubstr("the limit of simulated time"));
  }
  const Outcome endless = run_program({"run", folder_.write("config.json", kConfig), "--out",
                                       (folder_ / "out").string(), "--quiet", "--set", "/network/link/latency=1e10 s"});
  EXPECT_EQ(endless.status, 1);
  EXPECT_THAT(endless.err, HasSubstr("no round could be finished"));
  EXPECT_FALSE(std::filesystem::exists(folder_ / "out"));
}

TEST_F(BadInput, CommandLines) {
  EXPECT_EQ(run_program({}).status, 2);
  EXPECT_EQ(run_program({"rnu"}).status, 2);
  EXPECT_EQ(run_program({"run"}).status, 2);
  refuse(kConfig, {"--set x: expected /pointer=value"}, {"--set", "x"});
  refuse(kConfig, {"--set /miners/7: no such element; the list has 2"}, {"--set", "/miners/7/count=1"});
  refuse(kConfig, {"/runtime/clock: \"wal\" is not legal", "did you mean \"wall\"?"}, {"--clock", "wal"});
}

TEST_F(BadInput, NumbersOnTheCommandLine) {
  for (const std::string text : {"-1", "18446744073709551616", "0x10", "+5", " 5", "1.5", "1e20", "9007199254740993.0"})
    for (const char* option : {"--seed", "--rounds", "--threads"})
      refuse(kConfig, {option + (": \"" + text + "\" is not legal; expected a whole number from 0 to ")},
             {std::string{option} + "=" + text, "--quiet"});
  const std::string config = folder_.write("config.json", kConfig), out = (folder_ / "out").string();
  for (const auto& [text, seed] : std::vector<std::pair<std::string, std::string>>{
           {"010", "10"}, {"1e3", "1000"}, {"18446744073709551615", "18446744073709551615"}}) {
    const Outcome outcome = run_program({"run", config, "--seed", text, "--json", "--out", out, "--force"});
    EXPECT_EQ(outcome.status, 0) << outcome.err;
    EXPECT_THAT(outcome.out, HasSubstr("\"seed\": " + seed + ",")) << text;
  }
}

TEST_F(BadInput, HexadecimalTargetsAndPorts) {
  refuse(kConfig, {"--target: \"0x.8\" is not legal"}, {"--target", "0x.8"});
  EXPECT_THAT(run_program({"hub", "--port", "0x10000"}).err, HasSubstr("a whole number from 0 to 65535"));
}

// Pipes the output of a shell command into the program, and returns all that the program prints.
std::string output_after(const std::string& writer, const std::string& arguments) {
  const ScratchFolder folder;
  (void)!std::system(
      ("cd '" + folder.path().string() + "'; " + writer + " | '" STAKEMINE_PROGRAM "' " + arguments + " >log 2>&1")
          .c_str());
  return read_file(folder / "log");
}

TEST_F(BadInput, LongPipesEndAtTheMemoryLimit) {
  const std::string options = " --set /task/data/path=/dev/stdin --set /runtime/memory_limit=20MB";
  EXPECT_THAT(output_after("yes '1 1:1' | head -c 50M", "run sparse-rows" + options), HasSubstr("fit in 0.02 GB"));
  EXPECT_THAT(output_after("(echo x,diagnosis; yes 1,a) | head -c 50M", "run quickstart" + options),
              HasSubstr("fit in 0.02 GB"));
}

TEST_F(BadInput, DevicesWithoutEnd) {
  EXPECT_THAT(output_after("true", "inspect /dev/zero"), HasSubstr("a device"));
  EXPECT_THAT(output_after("true", "run sparse-rows --set /task/data/path=/dev/zero"), HasSubstr("a device"));
}

TEST_F(BadInput, ValidateReadsAPipeOnce) {
  EXPECT_EQ(output_after("echo '" + kConfig + "'", "validate /dev/stdin"), "/dev/stdin: valid\n");
}

TEST_F(BadInput, AFolderDoesNotHideAShippedConfig) {
  EXPECT_THAT(output_after("mkdir quickstart; true", "validate quickstart"), HasSubstr("quickstart.json: valid"));
}

TEST_F(BadInput, DistancesBetweenUpdatesExceedTheMemoryLimit) {
  refuse(R"({"seed": 1, "rounds": 1, "miners": [{"count": 6000}], "aggregation": "krum",
    "task": {"type": "learning", "data": {"type": "make_blobs", "n_samples": 12000}, "placement": "iid"},
    "runtime": {"memory_limit": "100 MB"}})",
         {"/aggregation: the run would need", "0.288 GB for this field"});
}

// A round takes 2e8 s, and simulated time ends after 9.2e9 s.
TEST_F(BadInput, ARunAtTheEndOfTimeKeepsItsRounds) {
  const Outcome outcome =
      run_program({"run", "quickstart", "--set", "/network/link/latency=1e8", "--out", (folder_ / "out").string()});
  EXPECT_EQ(outcome.status, 1);
  EXPECT_THAT(outcome.err, HasSubstr("ended after 46 of 60 rounds"));
  EXPECT_TRUE(std::filesystem::exists(folder_ / "out" / "rounds.csv"));
}

TEST_F(BadInput, MoreRepetitionsThanLegal) {
  const Outcome outcome = run_program({"scale", folder_.write("config.json", kConfig), "--nodes", "5", "--repetitions",
                                       "18446744073709551615", "--out", (folder_ / "out").string()});
  EXPECT_EQ(outcome.status, 2);
  EXPECT_THAT(outcome.err, HasSubstr("expected fewer sizes or repetitions"));
}

TEST_F(BadInput, AHundredThousandUnknownKeys) {
  std::string keys;
  for (int key = 0; key < 100'000; ++key) keys += "\"key" + std::to_string(key) + "\": 1,";
  const std::string text = std::string{kConfig}.insert(1, keys);
  const Outcome outcome = run_program({"validate", folder_.write("config.json", text)});
  EXPECT_EQ(outcome.status, 2);
  EXPECT_THAT(outcome.err, HasSubstr("and 99950 more"));
}

TEST_F(BadInput, ValidateRefusesWhatRunRefuses) {
  const std::string config = folder_.write("config.json", R"({"seed": 1, "rounds": 2, "task": "synthetic",
    "miners": [{"count": 3, "latency": "1 s"}], "protocol": {"deadline": "1 ms"}})");
  const Outcome run = run_program({"run", config, "--out", (folder_ / "out").string()});
  const Outcome validate = run_program({"validate", config});
  EXPECT_EQ(run.status, 2);
  EXPECT_EQ(validate.status, 2);
  EXPECT_EQ(validate.err, run.err);
}

// Nobody has stake after round 3.
TEST_F(BadInput, ARunWithoutAbleMinersKeepsItsRounds) {
  const std::string config = folder_.write("config.json", R"({"seed": 1, "rounds": 8, "task": "synthetic",
    "miners": [{"name": "all", "count": 3}],
    "incentives": {"unbonding_rounds": 20, "withdrawals": [{"group": "all", "round": 3, "share": 1}]}})");
  const Outcome outcome = run_program({"run", config, "--quiet", "--json", "--out", (folder_ / "out").string()});
  EXPECT_EQ(outcome.status, 1);
  EXPECT_EQ(outcome.error_lines().size(), 1U) << outcome.err;
  EXPECT_THAT(outcome.err, HasSubstr("ended after 3 of 8 rounds: no miner can get work"));
  EXPECT_THAT(outcome.out, HasSubstr("\"rounds\": 3,"));
  EXPECT_TRUE(std::filesystem::exists(folder_ / "out" / "rounds.csv"));
  EXPECT_THAT(run_program({"run", config, "--resume", "--out", (folder_ / "out").string()}).err,
              HasSubstr("the run ended after 3 of 8 rounds"));
}

TEST_F(BadInput, ADirectoryThatExists) {
  const std::string config = folder_.write("config.json", kConfig);
  std::filesystem::create_directory(folder_ / "taken");
  folder_.write("taken/file", "mine");
  const Outcome outcome = run_program({"run", config, "--out", (folder_ / "taken").string()});
  EXPECT_EQ(outcome.status, 2);
  EXPECT_EQ(outcome.error_lines().size(), 1U) << outcome.err;
  EXPECT_THAT(outcome.err, HasSubstr("taken"));
  EXPECT_EQ(read_file(folder_ / "taken/file"), "mine");
}

TEST_F(BadInput, AllErrorsOfAFileAtOnce) {
  const std::string config = folder_.write(
      "config.json", "{\"sede\": 1,\n\"rounds\": 0,\n\"task\": \"synthetic\",\n\"miners\": [{\"count\": -1}]}");
  const Outcome outcome = run_program({"validate", config, config});
  EXPECT_EQ(outcome.status, 2);
  const auto lines = outcome.error_lines();
  ASSERT_EQ(lines.size(), 6U) << outcome.err;
  EXPECT_THAT(lines[0], HasSubstr(":1: /sede: unknown key; did you mean \"seed\"?"));
  EXPECT_THAT(lines[1], HasSubstr(":2: /rounds:"));
  EXPECT_THAT(lines[2], HasSubstr(":4: /miners/0/count:"));
}

TEST_F(BadInput, AWrongKeyHidesNoOtherMistake) {
  const std::string config = folder_.write("config.json", R"({"rounds": 1, "sede": 1, "stop_wen": "nothing > 1",
      "task": {"type": "synthetic", "shards": -1}, "miners": [{"count": 3}], "protocol": {"deadline": "1 min"},
      "faults": {"churn": [{"type": "exponential", "up": "1 h", "down": "1 s", "groups": ["absent"]}]}})");
  const std::string errors = run_program({"validate", config}).err;
  for (const char* const part : {"/sede: unknown", "/task/shards: -1", "no group \"absent\"", "no column \"nothing\""})
    EXPECT_THAT(errors, HasSubstr(part));
}

TEST_F(BadInput, AWrongKeyHidesNoMistakeInTheData) {
  (void)folder_.write("rows.csv", "x,label\n1,a\nnone,b\n");
  const std::string config = folder_.write("config.json", R"({"rounds": 1, "sede": 1, "miners": [{"count": 1}], "task":
      {"type": "learning", "data": {"type": "csv", "path": "rows.csv", "label": "label"}}})");
  EXPECT_THAT(run_program({"validate", config}).err, HasSubstr("rows.csv:3: column \"x\""));
}

TEST_F(BadInput, AKeyThatIsLeftOutCausesNoFurtherError) {
  const std::string config = folder_.write("config.json", R"({"rounds": 1, "task": "synthetic", "miners": [{"count": 3}],
      "protocol": {"deadline": "5 m"}, "faults": {"loss": {"rate": 0.1}}})");
  EXPECT_EQ(run_program({"validate", config}).error_lines().size(), 1U);
}

TEST_F(BadInput, KeysOfOtherSectionsNameTheirPlace) {
  const std::string config = folder_.write("config.json", R"({"rounds": 1, "task": "synthetic",
      "miners": [{"count": 3, "jitter": "5 ms"}], "network": {"gateways": {"count": 5}}})");
  const std::string errors = run_program({"validate", config}).err;
  EXPECT_THAT(errors, HasSubstr(R"(it is set in "/network/link/jitter")"));
  EXPECT_THAT(errors, HasSubstr(R"("exchange": {"type": "tree", "aggregators": 5)"));
}

}  // namespace
}  // namespace stakemine::test::bad_input_test

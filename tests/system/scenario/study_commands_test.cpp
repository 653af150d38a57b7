// SPDX-License-Identifier: Apache-2.0
// Runs `scale` and `sweep` like a user: checks their files, that these do not depend on threads and interruptions, and
// their errors.
#include "support/few_cases.hpp"
#include "support/program.hpp"

#include <algorithm>
#include <future>
#include <map>
#include <sstream>

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

namespace stakemine::test::study_commands_test {
namespace {

using nlohmann::json;
using testing::HasSubstr;

const std::string kConfigs = std::string{STAKEMINE_SOURCE_DIR} + "/configs/";

std::vector<std::map<std::string, std::string>> rows_of(const std::filesystem::path& file) {
  std::istringstream text{read_file(file)};
  std::vector<std::string> head;
  std::vector<std::map<std::string, std::string>> rows;
  for (std::string line; std::getline(text, line);) {
    std::vector<std::string> cells;
    std::istringstream in{line + ","};
    for (std::string cell; std::getline(in, cell, ',');) cells.push_back(cell);
    if (head.empty()) {
      head = cells;
      continue;
    }
    auto& row = rows.emplace_back();
    for (std::size_t i = 0; i < head.size(); ++i) row[head[i]] = cells.at(i);
  }
  return rows;
}

std::vector<std::string> names_in(const std::filesystem::path& folder) {
  std::vector<std::string> names;
  for (const auto& entry : std::filesystem::directory_iterator(folder))
    names.push_back(entry.path().filename().string());
  std::ranges::sort(names);
  return names;
}

// The step at which a process writes its n-th line to the journal of a study. A new journal begins with a header line.
Step journal_line(int n, const std::filesystem::path& study) {
  return {"write:" + std::to_string(n), study / "trials.journal"};
}

class Scale : public testing::Test {
 protected:
  std::vector<std::string> command(const std::string& out, const std::vector<std::string>& more) const {
    std::vector<std::string> arguments{"scale", kConfigs + "star-scaling.json", "--out", (folder_ / out).string()};
    arguments.insert(arguments.end(), more.begin(), more.end());
    return arguments;
  }
  Outcome scale(const std::string& out, const std::vector<std::string>& more = {}) {
    return run_program(command(out, more));
  }
  // Returns a bool, since a failing matcher would print the whole page.
  bool page_has(const std::string& part) const {
    return read_file(folder_ / "s" / "report.html").find(part) != std::string::npos;
  }
  ScratchFolder folder_;
};

TEST_F(Scale, WritesTablesAndPage) {
  const Outcome outcome = scale("s", {"--nodes", "10,100,1e3,30", "--threads", "1,2", "--rounds", "3", "--verbose"});
  ASSERT_EQ(outcome.status, 0) << outcome.err;
  EXPECT_THAT(
      names_in(folder_ / "s"),
      testing::ElementsAre("advice-base-10.json", "advice-base-100.json", "advice-base-1000.json",
                           "advice-base-30.json", "advice.json", "conclusions.json", "config.json", "decision.json",
                           "findings.json",
                           "fits.csv", "limits.csv", "manifest.json", "report.html", "scale.csv", "scale.json",
                           "summary.csv", "times.csv", "times_fits.csv", "times_summary.csv", "trials.journal"));
  const auto rows = rows_of(folder_ / "s" / "scale.csv");
  ASSERT_EQ(rows.size(), 20U) << "four sizes with five seeds each";
  EXPECT_EQ(rows[0].at("nodes"), "10");
  EXPECT_EQ(rows[0].at("seed"), "7");
  EXPECT_EQ(rows[19].at("nodes"), "1000");
  EXPECT_EQ(rows[19].at("seed"), "11");
  EXPECT_EQ(rows_of(folder_ / "s" / "times.csv").size(), 40U) << "each trial runs with one thread and with two";
  // The printed table has a line for each size and number of threads.
  EXPECT_THAT(outcome.out, testing::ContainsRegex("\n +1,000 +2 "));
  EXPECT_THAT(outcome.out, HasSubstr("Bottleneck at 1,000 nodes: load imbalance from mismatched shares"));
  EXPECT_THAT(outcome.out, HasSubstr("weak scaling"));
  EXPECT_THAT(outcome.err, HasSubstr("report.html"));
  EXPECT_TRUE(page_has("\"nodes\":[10,30,100,1000]"));
}

TEST_F(Scale, HasTheResultsOfSingleRunsInItsRows) {
  ASSERT_EQ(scale("s", {"--nodes", "40", "--rounds", "3", "--quiet"}).status, 0);
  const auto rows = rows_of(folder_ / "s" / "scale.csv");
  const Outcome run = run_program({"run", kConfigs + "star-scaling.json", "--set", "/miners/0/count=40", "--rounds",
                                   "3", "--seed", "9", "--json", "--quiet", "--out", (folder_ / "run").string()});
  const json summary = json::parse(run.out);
  EXPECT_EQ(rows[2].at("digest"), summary["digest"].get<std::string>());
  EXPECT_EQ(std::stod(rows[2].at("speed_up")), summary["speed_up"].get<double>());
}

TEST_F(Scale, HasResultsThatDoNotDependOnThreads) {
  ASSERT_EQ(scale("one", {"--nodes", "10,500", "--rounds", "3", "--threads", "1", "--quiet"}).status, 0);
  ASSERT_EQ(scale("three", {"--nodes", "10,500", "--rounds", "3", "--threads", "3", "--quiet"}).status, 0);
  for (const char* file : {"scale.csv", "summary.csv", "limits.csv", "fits.csv", "advice.json"})
    EXPECT_EQ(read_file(folder_ / "one" / file), read_file(folder_ / "three" / file)) << file;
}

TEST_F(Scale, KeepsFinishedRunsAfterAnInterruptionAndResumes) {
  const std::vector<std::string> arguments{"--nodes", few_or_all("10,100,5000", "10,100,20000"), "--repetitions", "2"};
  ASSERT_EQ(scale("whole", arguments).status, 0);
  std::vector<std::string> resumed = arguments;
  resumed.emplace_back("--resume");
  Outcome outcome = run_until(journal_line(3, folder_ / "s"), SIGINT, command("s", arguments));
  EXPECT_EQ(outcome.status, 130) << outcome.err;
  EXPECT_THAT(outcome.err, HasSubstr("--resume"));
  EXPECT_TRUE(std::filesystem::exists(folder_ / "s" / "report.html"));
  EXPECT_EQ(run_until(journal_line(2, folder_ / "s"), SIGKILL, command("s", resumed)).status, -SIGKILL);
  outcome = scale("s", resumed);
  ASSERT_EQ(outcome.status, 0) << outcome.err;
  for (const char* file : {"scale.csv", "summary.csv", "limits.csv", "fits.csv", "advice.json"})
    EXPECT_EQ(read_file(folder_ / "s" / file), read_file(folder_ / "whole" / file)) << file;
}

TEST_F(Scale, RefusesWrongOptions) {
  const auto refuse = [&](std::vector<std::string> arguments, const std::string& part) {
    const Outcome outcome = scale("s", std::move(arguments));
    EXPECT_EQ(outcome.status, 2) << outcome.err;
    EXPECT_EQ(outcome.out, "");
    EXPECT_THAT(outcome.err, HasSubstr(part));
    EXPECT_FALSE(std::filesystem::exists(folder_ / "s"));
  };
  refuse({"--nodes", "10,0"}, "--nodes: \"0\" is not legal");
  refuse({"--nodes", "10,,20"}, "--nodes: \"\" is not legal");
  refuse({"--nodes", "ten"}, "--nodes: \"ten\" is not legal");
  refuse({"--nodes", "4e9"}, "of memory");
  refuse({"--nodes", "10", "--threads", "5000"}, "--threads: \"5000\" is not legal");
  refuse({"--nodes", "10", "--resume", "--force"}, "expected one of the two");
  EXPECT_EQ(scale("s").status, 2);
}

TEST_F(Scale, DoesNotOverwriteExistingFolders) {
  ASSERT_EQ(scale("s", {"--nodes", "10", "--rounds", "1", "--quiet"}).status, 0);
  Outcome outcome = scale("s", {"--nodes", "10", "--rounds", "1"});
  EXPECT_EQ(outcome.status, 2);
  EXPECT_THAT(outcome.err, HasSubstr("exists already; resume it with --resume"));
  outcome = scale("s", {"--nodes", "10", "--rounds", "2", "--resume"});
  EXPECT_EQ(outcome.status, 2);
  EXPECT_THAT(outcome.err, HasSubstr("belongs to another study"));
  EXPECT_EQ(scale("s", {"--nodes", "10", "--rounds", "2", "--force", "--quiet"}).status, 0);
  std::filesystem::create_directory(folder_ / "mine");
  folder_.write("mine/thesis.tex", "years");
  EXPECT_EQ(scale("mine", {"--nodes", "10", "--force"}).status, 2);
  EXPECT_EQ(read_file(folder_ / "mine" / "thesis.tex"), "years");
}

class Sweep : public testing::Test {
 protected:
  Sweep() {
    folder_.write("base.json", R"({"seed": 3, "rounds": 4, "task": "synthetic",
      "miners": [{"name": "a", "count": 30, "stake": {"type": "pareto", "minimum": 1, "alpha": 2}}]})");
  }
  std::string sweep_file(const std::string& axes, const std::string& more = "") {
    return folder_.write("sweep.json",
                         R"({"base": "base.json", "axes": )" + axes +
                             R"(, "metrics": ["virtual_time_s", "/stake/gini", {"column": "duration_s", "round": 2}])" +
                             more + "}");
  }
  std::vector<std::string> command(const std::string& file, const std::string& out,
                                   const std::vector<std::string>& more = {}) const {
    std::vector<std::string> arguments{"sweep", file, "--out", (folder_ / out).string()};
    arguments.insert(arguments.end(), more.begin(), more.end());
    return arguments;
  }
  Outcome sweep(const std::string& file, const std::string& out, const std::vector<std::string>& more = {}) {
    return run_program(command(file, out, more));
  }
  // Returns a bool, since a failing matcher would print the whole page.
  bool page_has(const std::string& part) const {
    return read_file(folder_ / "s" / "report.html").find(part) != std::string::npos;
  }
  ScratchFolder folder_;
};

const std::string kTwoAxes = R"([{"name": "alpha", "pointer": "/miners/0/stake/alpha", "values": [1.5, 3]},
                                 {"name": "hub", "pointer": "/network/hub/bandwidth", "values": ["10 Mbit/s", "1 Gbit/s"]}])";

TEST_F(Sweep, WritesTidyTablesAndAPage) {
  const Outcome outcome = sweep(sweep_file(kTwoAxes, R"(, "repetitions": 3)"), "s");
  ASSERT_EQ(outcome.status, 0) << outcome.err;
  EXPECT_THAT(names_in(folder_ / "s"),
              testing::ElementsAre("advice.json", "conclusions.json", "findings.json", "manifest.json", "report.html",
                                   "stored-base.json", "summary.csv", "sweep.csv", "sweep.json", "times.csv",
                                   "trials.journal"));
  EXPECT_THAT(outcome.err, HasSubstr("4 cells (2 values of alpha × 2 values of hub) × 3 seeds = 12 runs"));
  const auto rows = rows_of(folder_ / "s" / "sweep.csv");
  ASSERT_EQ(rows.size(), 12U);
  EXPECT_EQ(rows[4].at("alpha"), "1.5");
  EXPECT_EQ(rows[4].at("hub"), "1 Gbit/s");
  EXPECT_EQ(rows[4].at("repetition"), "1");
  EXPECT_EQ(rows[4].at("seed"), "4");
  // The row must have the results of this run.
  const Outcome run = run_program({"run", (folder_ / "base.json").string(), "--set", "/miners/0/stake/alpha=1.5",
                                   "--set", "/network/hub/bandwidth=1 Gbit/s", "--seed", "4", "--json", "--quiet",
                                   "--out", (folder_ / "run").string()});
  const json summary = json::parse(run.out);
  EXPECT_EQ(rows[4].at("digest"), summary["digest"].get<std::string>());
  EXPECT_EQ(std::stod(rows[4].at("virtual_time_s")), summary["virtual_time_s"].get<double>());
  EXPECT_EQ(std::stod(rows[4].at("stake/gini")), summary["stake"]["gini"].get<double>());
  EXPECT_EQ(rows[4].at("duration_s@2"), rows_of(folder_ / "run" / "rounds.csv")[1].at("duration_s"));

  // Check the means and the paired differences from the first cell.
  double first = 0, last = 0;
  for (int r = 0; r < 3; ++r) {
    first += std::stod(rows[static_cast<std::size_t>(r)].at("virtual_time_s")) / 3;
    last += std::stod(rows[static_cast<std::size_t>(9 + r)].at("virtual_time_s")) / 3;
  }
  const auto summaries = rows_of(folder_ / "s" / "summary.csv");
  ASSERT_EQ(summaries.size(), 12U) << "four cells with three metrics each";
  EXPECT_NEAR(std::stod(summaries[9].at("mean")), last, 1e-9 * last);
  EXPECT_NEAR(std::stod(summaries[9].at("difference")), last - first, 1e-9 * last);
  EXPECT_EQ(summaries[9].at("pairs"), "3");
  EXPECT_EQ(summaries[0].at("difference"), "");
}

TEST_F(Sweep, DoesNotDependOnThreadsAndKills) {
  const std::string file = sweep_file(
      R"([{"name": "alpha", "pointer": "/miners/0/stake/alpha", "range": {"from": 1.5, "to": 3, "count": 20}},
          {"name": "count", "pointer": "/miners/0/count", "values": [10, 300, 1000]}])",
      R"(, "repetitions": 5)");
  ASSERT_EQ(sweep(file, "whole", {"--threads", "1", "--quiet"}).status, 0);
  ASSERT_EQ(sweep(file, "beside", {"--threads", "3", "--quiet"}).status, 0);
  // Kill the sweep at certain steps and after various times, then let it end.
  const std::vector<std::string> resumed = command(file, "killed", {"--threads", "2", "--quiet", "--resume"});
  for (const int line : {1, 2, 20})
    ASSERT_EQ(run_until(journal_line(line, folder_ / "killed"), SIGKILL, resumed).status, -SIGKILL) << line;
  for (const int after_ms : {3, 11, 70, 25, 160, 40, 7, 120})
    ASSERT_THAT(run_at_most(after_ms, resumed).status, testing::AnyOf(0, -SIGKILL));
  EXPECT_EQ(run_program(resumed).status, 0);
  for (const char* name : {"sweep.csv", "summary.csv"}) {
    EXPECT_EQ(read_file(folder_ / "whole" / name), read_file(folder_ / "beside" / name)) << name;
    EXPECT_EQ(read_file(folder_ / "whole" / name), read_file(folder_ / "killed" / name)) << name;
  }
  // No trial may run twice: the journal has one line for each.
  const std::string journal = read_file(folder_ / "killed" / "trials.journal");
  EXPECT_EQ(std::count(journal.begin(), journal.end(), '\n'), 301);
  // No half-written file may be left.
  for (const std::string& name : names_in(folder_ / "killed")) EXPECT_THAT(name, testing::Not(HasSubstr("partial")));
}

TEST_F(Sweep, RunsInPartsWithTheResultsOfOneProcess) {
  const std::string file = sweep_file(
      R"([{"name": "alpha", "pointer": "/miners/0/stake/alpha", "range": {"from": 1.5, "to": 3, "count": 12}},
          {"name": "count", "pointer": "/miners/0/count", "values": [10, 300, )" +
          few_or_all<std::string>("5000", "20000") + "]}]",
      R"(, "repetitions": 3)");
  ASSERT_EQ(sweep(file, "whole", {"--quiet"}).status, 0);
  const auto part = [&](const std::string& name) {
    return command(file, "parts", {"--quiet", "--threads", "1", "--part", name});
  };
  EXPECT_EQ(run_until(journal_line(6, folder_ / "parts/parts/1-of-5"), SIGKILL, part("1/5")).status, -SIGKILL);
  std::vector<std::future<Outcome>> at_once;
  for (int number = 1; number <= 4; ++number)
    at_once.push_back(std::async(std::launch::async, run_program, part(std::to_string(number) + "/5"), ""));
  for (auto& one : at_once) {
    const Outcome outcome = one.get();
    EXPECT_EQ(outcome.status, 0) << outcome.err;
  }
  const auto join = [&] { return run_program({"report", (folder_ / "parts").string()}); };
  EXPECT_THAT(join().err, HasSubstr("some runs have no result yet"));
  EXPECT_EQ(run_program(part("5/5")).status, 0);
  const Outcome joined = join();
  EXPECT_EQ(joined.status, 0);
  EXPECT_EQ(joined.err, "");
  for (const char* name : {"sweep.csv", "summary.csv"})
    EXPECT_EQ(read_file(folder_ / "whole" / name), read_file(folder_ / "parts" / name)) << name;
  // No run happened twice, and --resume has nothing left to do.
  std::size_t records = 0;
  for (int number = 1; number <= 5; ++number) {
    const std::string journal =
        read_file(folder_ / "parts" / "parts" / (std::to_string(number) + "-of-5") / "trials.journal");
    records += static_cast<std::size_t>(std::count(journal.begin(), journal.end(), '\n')) - 1;
  }
  EXPECT_EQ(records, 108U);
}

TEST_F(Sweep, FinishesWhatOtherPartsLeft) {
  const std::string file = sweep_file(kTwoAxes, R"(, "repetitions": 3)");
  ASSERT_EQ(sweep(file, "whole", {"--quiet"}).status, 0);
  // With fewer cells than parts, a part has single runs.
  ASSERT_EQ(sweep(file, "rest", {"--quiet", "--part", "2/6"}).status, 0);
  EXPECT_EQ(sweep(file, "rest", {"--quiet"}).status, 2) << "without --resume, the folder must stay as it is";
  ASSERT_EQ(sweep(file, "rest", {"--quiet", "--resume"}).status, 0);
  EXPECT_EQ(read_file(folder_ / "whole" / "summary.csv"), read_file(folder_ / "rest" / "summary.csv"));
  const std::string journal = read_file(folder_ / "rest" / "trials.journal");
  EXPECT_EQ(std::count(journal.begin(), journal.end(), '\n'), 13);

  for (const char* wrong : {"0/4", "5/4", "3", "1/", "-1/4", "1/4x"})
    EXPECT_THAT(sweep(file, "rest", {"--part", wrong}).err, HasSubstr("such as 3/16")) << wrong;
}

TEST_F(Sweep, KeepsFinishedRunsAfterCtrlC) {
  const std::string file = sweep_file(
      R"([{"pointer": "/miners/0/count", "range": {"from": 3000, "to": 9000, "count": 200, "whole": true}}])");
  const Outcome outcome = run_until(journal_line(10, folder_ / "s"), SIGINT, command(file, "s"));
  ASSERT_EQ(outcome.status, 130) << outcome.err;
  const auto rows = rows_of(folder_ / "s" / "sweep.csv");
  EXPECT_GT(rows.size(), 0U);
  EXPECT_LT(rows.size(), 1000U);
  EXPECT_TRUE(page_has("The sweep was interrupted"));
}

TEST_F(Sweep, ReportsAFailedCellAndRunsTheOthers) {
  // More shards than rows are an error, which is found only when the data are read.
  folder_.write("rows.csv", "x,y\n1,a\n2,b\n3,a\n4,b\n5,a\n6,b\n");
  folder_.write("learning.json", R"({"seed": 1, "rounds": 2, "miners": [{"count": 2}],
    "task": {"type": "learning", "data": {"type": "csv", "path": "rows.csv", "label": "y"}}})");
  const std::string file =
      folder_.write("sweep.json", R"({"base": "learning.json", "repetitions": 2, "metrics": ["train_loss"],
    "axes": [{"name": "shards", "pointer": "/task/placement/shards", "values": [2, 100, 4]}]})");
  const Outcome outcome = sweep(file, "s");
  EXPECT_EQ(outcome.status, 1) << outcome.err;
  EXPECT_THAT(outcome.err, HasSubstr("2 runs failed: see failures.csv"));
  const auto rows = rows_of(folder_ / "s" / "sweep.csv");
  ASSERT_EQ(rows.size(), 6U);
  EXPECT_EQ(rows[2].at("digest"), "");
  EXPECT_NE(rows[5].at("train_loss"), "");
  EXPECT_THAT(read_file(folder_ / "s" / "failures.csv"), HasSubstr("100,0,1,"));
  EXPECT_THAT(read_file(folder_ / "s" / "failures.csv"), HasSubstr("/task/placement/shards"));
}

TEST_F(Sweep, KeepsTheRequestedRuns) {
  ASSERT_EQ(sweep(sweep_file(kTwoAxes, R"(, "repetitions": 2, "keep_runs": "first")"), "s", {"--quiet"}).status, 0);
  const auto rows = rows_of(folder_ / "s" / "sweep.csv");
  EXPECT_THAT(names_in(folder_ / "s" / "runs"),
              testing::ElementsAre("cell-0-seed-3", "cell-1-seed-3", "cell-2-seed-3", "cell-3-seed-3"));
  const json kept = json::parse(read_file(folder_ / "s" / "runs" / "cell-2-seed-3" / "summary.json"));
  EXPECT_EQ(kept["digest"].get<std::string>(), rows[4].at("digest"));
  EXPECT_TRUE(page_has("\"runs_kept\":true"));
}

TEST_F(Sweep, RefusesMistakesBeforeTheFirstRun) {
  const auto refuse = [&](const std::string& file, const std::string& part) {
    const Outcome outcome = sweep(file, "s");
    EXPECT_EQ(outcome.status, 2) << outcome.err;
    EXPECT_EQ(outcome.out, "");
    EXPECT_THAT(outcome.err, HasSubstr(part));
    EXPECT_FALSE(std::filesystem::exists(folder_ / "s"));
    EXPECT_EQ(run_program({"validate", file}).status, 2);
  };
  refuse(sweep_file(R"([{"pointer": "/miners/0/count", "values": [3, -1]}])"), "sweep.json: /axes/0: count = -1: ");
  refuse(folder_.write("sweep.json", R"({"base": "none.json", "axes": [], "metrics": ["messages"]})"),
         "/base: no file \"none.json\"");
  refuse(folder_.write("sweep.json", R"({"base": "base.json", "axes": [],
    "metrics": ["test_acuracy"]})"),
         "sweep.json:2: /metrics/0: no number of summary.json \"test_acuracy\"; did you mean \"test_accuracy\"?");
  refuse(folder_.write("sweep.json", R"({"base": "base.json", "axes": [], "metrics": [{"column": "duration"}]})"),
         "no column of rounds.csv \"duration\"; did you mean \"duration_s\"?");
  refuse(folder_.write("sweep.json", R"({"base": "base.json", "axes": [], "metrics": ["wall_time_s"]})"), "times.csv");
}

TEST_F(Sweep, RefusesACellThatNeedsTooMuchMemory) {
  const Outcome outcome = sweep(sweep_file(R"([{"pointer": "/miners/0/count", "values": [3, 4e9]}])"), "s");
  EXPECT_EQ(outcome.status, 2) << outcome.err;
  EXPECT_THAT(outcome.err, HasSubstr("4000000000 miners"));
  EXPECT_FALSE(std::filesystem::exists(folder_ / "s"));
}

TEST(ShippedSweeps, AreValidAndTheirSchemaIsCurrent) {
  std::vector<std::string> files;
  for (const auto& entry : std::filesystem::directory_iterator(kConfigs + "sweeps"))
    if (entry.path().extension() == ".json") files.push_back(entry.path().string());
  EXPECT_GE(files.size(), 4U);
  std::vector<std::string> arguments{"validate"};
  const bool has_images = std::filesystem::exists("/usr/share/datasets/fashion-mnist/t10k-images-idx3-ubyte.gz");
  for (const std::string& file : files)
    if (has_images || read_file(file).find("fashion-mnist") == std::string::npos) arguments.push_back(file);
  const Outcome outcome = run_program(arguments);
  EXPECT_EQ(outcome.status, 0) << outcome.err;
  EXPECT_EQ(read_file(std::string{STAKEMINE_SOURCE_DIR} + "/tools/stakemine.sweep.schema.json"),
            run_program({"schema", "--sweep"}).out)
      << "run: stakemine schema --sweep > tools/stakemine.sweep.schema.json";
  EXPECT_EQ(read_file(kConfigs + "sweeps/REFERENCE.md"), run_program({"schema", "--sweep", "--markdown"}).out)
      << "run: stakemine schema --sweep --markdown > configs/sweeps/REFERENCE.md";
  const json schema = json::parse(run_program({"schema", "--sweep"}).out);
  for (const std::string& file : files) {
    const json sweep = json::parse(read_file(file));
    for (const auto& [key, value] : sweep.items())
      EXPECT_TRUE(schema["properties"].contains(key)) << file << " " << key;
  }
  if (!has_images) GTEST_SKIP() << "needs Fashion-MNIST (Debian: dataset-fashion-mnist) for one of the sweeps";
}

TEST(ShippedSweeps, AreExplained) {
  const Outcome outcome = run_program({"explain", kConfigs + "sweeps/sybil-share.json"});
  EXPECT_EQ(outcome.status, 0) << outcome.err;
  EXPECT_THAT(outcome.out, HasSubstr("/repetitions = 10\n"));
  EXPECT_THAT(outcome.out, HasSubstr("/keep_runs = \"none\"  (default)\n"));
  EXPECT_THAT(outcome.out, HasSubstr("/axes/0/linked/1/pointer = \"/miners/1/count\"\n"));
}

// Runs each shipped study with one seed and few rounds, so that it is short enough for the test suite.
TEST(ShippedSweeps, Run) {
  const ScratchFolder folder;
  for (const char* name : {"hub-bandwidth", "stake-inequality", "allocation", "sybil-share"}) {
    const Outcome outcome = run_program({"sweep", kConfigs + "sweeps/" + name + ".json", "--set", "/repetitions=1",
                                         "--set", "/set/~1rounds=2", "--quiet", "--out", (folder / name).string()});
    EXPECT_EQ(outcome.status, 0) << name << ": " << outcome.err;
  }
}

TEST(WhatIfCommand, WritesOnePage) {
  const ScratchFolder folder;
  const std::string page = folder / "page.html";
  const Outcome outcome =
      run_program({"whatif", kConfigs + "quickstart.json", "--vary", "/network/hub/bandwidth=1 Mbit/s, 10 Mbit/s",
                   "--vary", R"(/aggregation=mean,{"type": "krum", "byzantine_share": 0.2})", "--set", "/rounds=3",
                   "--seeds", "2", "--target", "0.9", "--out", page});
  ASSERT_EQ(outcome.status, 0) << outcome.err;
  EXPECT_EQ(outcome.out, page + "\n");
  EXPECT_EQ(names_in(folder.path()), std::vector<std::string>{"page.html"});
  const std::string text = read_file(page), begin = R"(<script type="application/json" id="data">)";
  const json data = json::parse(
      text.substr(text.find(begin) + begin.size(), text.find("</script>") - text.find(begin) - begin.size()));
  EXPECT_EQ(data["controls"][0]["values"], json({"1 Mbit/s", "10 Mbit/s", "1 Gbit/s"}));
  EXPECT_EQ(data["controls"][1]["values"].size(), 3U);
  EXPECT_EQ(data["cells"].size(), 9U);
  EXPECT_EQ(data["cells"][0]["times"].size(), 2U);
}

TEST(WhatIfCommand, RefusesMistakesAndWritesNothing) {
  const ScratchFolder folder;
  const auto refuse = [&](std::vector<std::string> options, const std::string& part) {
    options.insert(options.begin(), {"whatif", kConfigs + "quickstart.json", "--out", folder / "page.html"});
    const Outcome outcome = run_program(options);
    EXPECT_EQ(outcome.status, 2);
    EXPECT_EQ(outcome.error_lines().size(), 1U) << outcome.err;
    EXPECT_THAT(outcome.err, HasSubstr(part));
    EXPECT_TRUE(std::filesystem::is_empty(folder.path()));
  };
  refuse({"--vary", "/network/hub/bandwidth"}, "expected such as \"/network/hub/bandwidth=10 Mbit/s,1 Gbit/s\"");
  refuse({"--vary", "/network/hub/bandwidth=10 Mbit/s,,1 Gbit/s"}, "has an empty value");
  refuse({"--vary", "/network/hub/bandwidth=10 mb/s"}, "/network/hub/bandwidth: ");
  refuse({"--vary", "/rounds=1,2", "--target", "95"}, "expected a test accuracy above 0 and up to 1");
  refuse({"--vary", "/rounds=1,2", "--seeds", "0"}, "--seeds: 0 is not legal");
}

}  // namespace
}  // namespace stakemine::test::study_commands_test

// SPDX-License-Identifier: Apache-2.0
// Runs `plan` like a user, on networks whose round times follow from a formula.

#include "support/program.hpp"

#include <csignal>
#include <fstream>

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

namespace stakemine::test::plan_test {
namespace {

using nlohmann::json;
using testing::HasSubstr;
using Words = std::vector<std::string>;

// With s servers of b Gbit/s, a round takes 2.04 + 160 / (s · b) seconds, but at least 3.64.
constexpr const char* kNetwork = R"({
  "seed": 7, "rounds": 1, "task": {"type": "timing", "parameters": 2500000, "step_time": "2 s"},
  "miners": [{"count": 1000}],
  "network": {"type": "star", "hub": {"bandwidth": "1 Gbit/s"}, "link": {"bandwidth": "100 Mbit/s", "latency": "20 ms"},
              "tcp": false}
})";

class Plan : public testing::Test {
 protected:
  Plan() { std::ofstream{path("network.json")} << kNetwork; }

  [[nodiscard]] std::filesystem::path path(const std::string& name) const { return folder_ / name; }
  [[nodiscard]] Words command(const Words& more, const std::string& out = "p") const {
    Words words{"plan", path("network.json").string(), "--out", path(out).string()};
    words.insert(words.end(), more.begin(), more.end());
    return words;
  }
  [[nodiscard]] json summary(const std::string& folder = "p") const {
    return json::parse(read_file(path(folder) / "summary.json"));
  }
  [[nodiscard]] json search(const Words& more, int status = 0) const {
    const Outcome outcome = run_program(command(more));
    EXPECT_EQ(outcome.status, status) << outcome.err;
    return summary();
  }

 private:
  ScratchFolder folder_;
};

Words least_servers(const Words& more = {}) {
  Words words{"--least", "/network/hub/servers=1,1000", "--require", "virtual_time_s <= 20 s", "--seeds", "2"};
  words.insert(words.end(), more.begin(), more.end());
  return words;
}

TEST_F(Plan, EndsAtNeighbouringWholeNumbersAndKeepsTheirRuns) {
  const json found = search(least_servers());
  EXPECT_EQ(found["outcome"], "found");
  EXPECT_EQ(found["monotonic"], true);
  for (const auto& [end, servers] : {std::pair{"meets", 9}, {"fails", 8}}) {
    EXPECT_EQ(found[end]["value"], servers);
    EXPECT_NEAR(found[end]["mean"].get<double>(), 2.04 + 160.0 / servers, 0.01);
    const json run = summary(std::string{"p/"} + end);
    EXPECT_EQ(run["virtual_time_s"], found[end]["mean"]);
    EXPECT_EQ(json::parse(read_file(path("p") / end / "config.json"))["seed"], 7);
  }
}

TEST_F(Plan, FindsTheLeastAggregatorsAndWarnsThatMoreAreSlower) {
  const json found = search({"--set", R"(/exchange={"type": "tree", "bandwidth": "1 Gbit/s", "latency": "5 ms"})",
                             "--least", "/exchange/aggregators=1,1000", "--require", "virtual_time_s <= 20 s"});
  EXPECT_EQ(found["meets"]["value"], 10);
  EXPECT_NEAR(found["meets"]["mean"].get<double>(), 19.66, 0.01);
  EXPECT_EQ(found["fails"]["value"], 9);
  EXPECT_EQ(found["monotonic"], false);
  EXPECT_THAT(read_file(path("p/findings.json")), HasSubstr("better values may lie between"));
}

TEST_F(Plan, NarrowsAQuantityToOnePercent) {
  const json found = search(
      {"--least", "/network/hub/bandwidth=1Gbit/s, 100 Gbit/s", "--require", "virtual_time_s<=10.04", "--seeds", "1"});
  const double meets = found["meets"]["value"], fails = found["fails"]["value"];
  EXPECT_GE(meets, 20e9);
  EXPECT_LT(fails, 20.01e9);
  EXPECT_LE(meets, 1.01 * fails);
}

TEST_F(Plan, PrefersTheUpperEndOfARangeThatBeginsAtZero) {
  const json found =
      search({"--most", "/network/link/latency=0,8 s", "--require", "virtual_time_s <= 165 s", "--seeds", "1"});
  EXPECT_NEAR(found["meets"]["value"].get<double>(), 1.5, 0.016);
  EXPECT_GT(found["fails"]["value"], found["meets"]["value"]);
  EXPECT_THAT(read_file(path("p/findings.json")), HasSubstr(" 165.02 s"));
}

TEST_F(Plan, SaysIfThePreferredEndIsEnough) {
  const json found = search({"--least", "/network/hub/servers=16,64", "--require", "virtual_time_s <= 20 s"});
  EXPECT_EQ(found["outcome"], "at_bound");
  EXPECT_EQ(found["meets"]["value"], 16);
  EXPECT_FALSE(found.contains("fails"));
  EXPECT_FALSE(exists(path("p/fails")));
}

TEST_F(Plan, DoesNotMeetALimitByLosingTheWork) {
  const auto answer = [&](const std::string& change, const std::string& out, int status) {
    const Outcome outcome = run_program(command(least_servers({"--set", change}), out));
    EXPECT_EQ(outcome.status, status) << outcome.err;
    return outcome.out;
  };
  EXPECT_THAT(answer("/protocol/deadline=15 s", "none", 0), testing::ContainsRegex("12 +15 s[ 0-9s]+100 %"));
  EXPECT_EQ(summary("none")["meets"]["value"], 13);
  EXPECT_THAT(answer("/protocol/quorum=0.5", "half", 0), HasSubstr("50.0 %  meets"));
  EXPECT_THAT(answer("/protocol/deadline=200 s", "whole", 0), testing::Not(HasSubstr("lost")));
}

TEST_F(Plan, NamesTheClosestAttemptIfNothingIsEnough) {
  const json found = search({"--least", "/network/hub/servers=1,4", "--require", "virtual_time_s <= 20 s"}, 1);
  EXPECT_EQ(found["outcome"], "out_of_reach");
  EXPECT_EQ(found["fails"]["value"], 4);
  EXPECT_FALSE(found.contains("meets"));
}

TEST_F(Plan, CountsAMissingNumberAsAFailure) {
  const json found = search({"--least", "/network/hub/servers=1,2", "--require", "attack/attackers >= 1"}, 1);
  EXPECT_TRUE(found["fails"]["mean"].is_null());
  EXPECT_THAT(found["answer"].get<std::string>(), HasSubstr("a run has no attack/attackers"));
}

TEST_F(Plan, AveragesOverTheSeedsFromThatOfTheConfig) {
  const std::string latency = R"(/miners/0/latency={"type": "lognormal", "median": "1 s", "sigma": 1})";
  const json found = search(
      {"--set", latency, "--least", "/network/hub/servers=4,5", "--require", "virtual_time_s <= 1 h", "--seeds", "2"});
  std::vector<double> times;
  for (const std::string seed : {"7", "8"}) {
    const Outcome run = run_program({"run", path("network.json").string(), "--set", latency, "--set",
                                     "/network/hub/servers=4", "--seed", seed, "--out", path(seed).string()});
    ASSERT_EQ(run.status, 0) << run.err;
    times.push_back(summary(seed)["virtual_time_s"]);
  }
  EXPECT_NE(times[0], times[1]);
  EXPECT_DOUBLE_EQ(found["meets"]["mean"].get<double>(), (times[0] + times[1]) / 2);
}

TEST_F(Plan, ContinuesAfterAKillWithTheSameResult) {
  json with_tcp = json::parse(kNetwork);
  with_tcp["network"].erase("tcp");
  std::ofstream{path("network.json")} << with_tcp;
  ASSERT_EQ(run_program(command(least_servers({"--threads", "1"}), "whole")).status, 0);
  (void)run_until({"write:21", path("p/trials.journal")}, SIGKILL, command(least_servers()));
  EXPECT_EQ(summary()["outcome"], "unfinished");
  ASSERT_EQ(run_program({"report", path("p").string()}).status, 0);
  EXPECT_NE(read_file(path("p/report.html")).find("it has tried 9 values"), std::string::npos);

  const Outcome other = run_program(command(least_servers({"--resume", "--set", "/rounds=2"})));
  EXPECT_EQ(other.status, 2);
  EXPECT_THAT(other.err, HasSubstr("network"));
  ASSERT_EQ(run_program(command(least_servers({"--resume", "--threads", "3"}))).status, 0);
  for (const char* file : {"plan.csv", "summary.json", "meets/rounds.csv"})
    EXPECT_EQ(read_file(path("p") / file), read_file(path("whole") / file)) << file;
  const auto lines = [&](const char* journal) { return std::ranges::count(read_file(path(journal)), '\n'); };
  EXPECT_EQ(lines("p/trials.journal"), lines("whole/trials.journal"));
  EXPECT_EQ(run_program({"diff", path("p").string(), path("whole").string()}).status, 0);
}

TEST_F(Plan, ReplacesOnlyItsOwnFiles) {
  (void)search(least_servers());
  std::ofstream{path("p/pairs.csv")} << "mine";
  EXPECT_EQ(run_program(command(least_servers())).status, 2);
  const json found = search({"--least", "/network/hub/servers=16,17", "--require", "virtual_time_s <= 20", "--force"});
  EXPECT_EQ(found["outcome"], "at_bound");
  EXPECT_FALSE(exists(path("p/fails")));
  EXPECT_EQ(read_file(path("p/pairs.csv")), "mine");
}

TEST_F(Plan, RefusesABadQuestionBeforeItWritesAnything) {
  const std::string range = "/network/hub/servers=1,8", require = "virtual_time_s <= 20 s";
  const std::vector<std::pair<Words, std::string>> cases{
      {{"--require", require}, "one of --least and --most"},
      {{"--least", range, "--most", range, "--require", require}, "one of --least and --most"},
      {{"--least", "/network/hub/servers=8", "--require", require}, "/POINTER=LOW,HIGH"},
      {{"--least", "/network/hub/servers=8,1", "--require", require}, "the lower one first"},
      {{"--least", "/network/hub/bandwidth=1 s,1 Gbit/s", "--require", require}, "one dimension"},
      {{"--least", "/network/hub/server=1,8", "--require", require}, "servers"},
      {{"--least", "/network/hub/servers=0,8", "--require", require}, "/network/hub/servers"},
      {{"--least", "/seed=1,8", "--require", require}, "cannot be searched"},
      {{"--least", range, "--require", "virtual_time <= 20"}, "did you mean \"virtual_time_s\""},
      {{"--least", range, "--require", "test_accuracy >= 50 %"}, "needs a task that learns"},
      {{"--least", range, "--require", "virtual_time_s = 20"}, "<= or >="},
      {{"--least", range, "--require", "virtual_time_s <= 20 MB"}, "a unit of that number"},
      {{"--least", range, "--require", require, "--seeds", "0"}, "--seeds"}};
  for (const auto& [words, message] : cases) {
    const Outcome outcome = run_program(command(words));
    EXPECT_EQ(outcome.status, 2) << message;
    EXPECT_THAT(outcome.err, HasSubstr(message));
    EXPECT_FALSE(exists(path("p"))) << message;
  }
}

}  // namespace
}  // namespace stakemine::test::plan_test

// SPDX-License-Identifier: Apache-2.0
// Runs `stakemine incentives` like a user: checks its files, its JSON, interruptions and errors.
#include "support/one_line.hpp"
#include "support/program.hpp"
#include "support/releases.hpp"

#include <csignal>

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

namespace stakemine::test::incentives_command_test {
namespace {

using nlohmann::json;
using testing::HasSubstr;

// Work goes by the square root of the stake, so that an owner gains 30 % with four identities
// (vectors/incentives.json).
class Incentives : public testing::Test {
 protected:
  void SetUp() override {
    const json all = json::parse(read_file(std::string{STAKEMINE_SOURCE_DIR} + "/tests/support/vectors/incentives.json"));
    for (const json& one : all["cases"])
      if (one["id"] == "identities_square_root") config_ = one["config"];
  }
  std::vector<std::string> command(const std::string& out, const std::vector<std::string>& more) const {
    std::vector<std::string> arguments{"incentives", folder_.write("network.json", config_.dump()), "--out",
                                       (folder_ / out).string()};
    arguments.insert(arguments.end(), more.begin(), more.end());
    return arguments;
  }
  Outcome play(const std::string& out, const std::vector<std::string>& more = {}) {
    return run_program(command(out, more));
  }
  json summary(const std::string& out) const { return json::parse(read_file(folder_ / out / "summary.json")); }

  ScratchFolder folder_;
  json config_;
};

TEST_F(Incentives, NamesTheCauseIfAnEarlyLineCouldNotBeWritten) {
  std::vector<std::string> arguments = command("full", {});
  arguments.insert(arguments.begin(), {"-c", R"(exec "$0" "$@" >/dev/full)", STAKEMINE_PROGRAM});
  const Outcome outcome = RunningProgram{arguments, "", "/bin/sh"}.wait();
  EXPECT_EQ(outcome.status, 1);
  EXPECT_THAT(outcome.err, HasSubstr("cannot write to standard output: No space left on device"));
}

TEST_F(Incentives, WritesTablesPageAndSummary) {
  const Outcome outcome = play("all", {"--json"});
  ASSERT_EQ(outcome.status, 0) << outcome.err;
  EXPECT_EQ(outcome.out, read_file(folder_ / "all" / "summary.json"));
  const json found = summary("all");
  EXPECT_EQ(found["honesty"], "exploitable");
  ASSERT_EQ(found["deviations"].size(), 1U);
  const json& row = found["deviations"][0];
  EXPECT_EQ(row["group"], "miners");
  EXPECT_EQ(row["name"], "identities");
  EXPECT_EQ(row["parameters"], json({{"/identities", 4}}));
  EXPECT_EQ(row["member"], "random");
  EXPECT_EQ(row["verdict"], "profitable");
  EXPECT_NEAR(row["gain"], 0.3, 0.01);
  for (const char* name : {"config.json", "manifest.json", "deviations.csv", "pairs.csv", "coalitions.csv", "path.csv",
                           "repairs.csv", "report.html"})
    EXPECT_TRUE(std::filesystem::exists(folder_ / "all" / name)) << name;
  EXPECT_THAT(read_file(folder_ / "all" / "report.html"), HasSubstr("Honest work is not the best response"));
}

TEST_F(Incentives, AnInterruptedStudyResumesToTheSameDigest) {
  config_["game"]["dynamics"] = true;
  ASSERT_EQ(play("whole", {"--threads", "1"}).status, 0);
  ASSERT_EQ(run_until({"write:4", folder_ / "cut/trials.journal"}, SIGINT, command("cut", {"--threads", "2"})).status,
            130);
  ASSERT_EQ(play("cut", {"--threads", "3", "--resume"}).status, 0);
  EXPECT_EQ(summary("cut"), summary("whole"));
}

TEST_F(Incentives, RefusesMistakesBeforeItWritesAnything) {
  const std::pair<const char*, const char*> mistakes[] = {
      {"/game/deviations/0/group=minors", "expected one of \"miners\""},
      {R"(/game/deviations/0/with=["miners"])", "/game/deviations/0/with"},
      {R"(/game/deviations/0/set={"/behavior": "lasy"})", "/game/deviations/0: /miners/0/behavior"},
      {R"(/game/deviations/0/set={"/count": 2})", "name or count"},
      {R"(/game/repairs=[{"pointer": "/identity/cost", "values": [0, 1]}])", "/game/repairs/0: /identity/cost"},
      {"/incentives/emission_per_epoch=0", "nobody is paid"}};
  for (const auto& [change, message] : mistakes) {
    const Outcome outcome = play("none", {"--set", change});
    EXPECT_EQ(outcome.status, 2) << change;
    EXPECT_THAT(outcome.error_lines(), testing::ElementsAre(HasSubstr(message)));
    EXPECT_FALSE(std::filesystem::exists(folder_ / "none")) << change;
  }
}

// Free riding pays, because audits are rare.
constexpr const char* kRareAudits = R"({"seed": 1, "rounds": 3,
  "task": {"type": "learning", "placement": {"type": "coordinator", "shards": 8},
           "data": {"type": "make_classification", "n_samples": 60, "n_features": 4, "test_share": 0.3}},
  "miners": [{"name": "a", "count": 4, "stake": 100, "work_cost": 50000000}],
  "protocol": {"verification": {"type": "audit", "probability": 0.05}},
  "incentives": {"emission_per_epoch": 1000000000, "reward": "work"},
  "game": {"coalitions": false, "dynamics": false, "pairs": 64, "repairs": [],
           "deviations": [{"name": "free", "group": "a", "set": {"/behavior": "free_rider"}}]}})";

TEST_F(Incentives, RefusesANetworkThatStopsEarly) {
  config_ = json::parse(kRareAudits);
  const Outcome outcome = play("none", {"--set", "/rounds=20", "--set", "/miners/0/speed=2e-7"});
  EXPECT_EQ(outcome.status, 2);
  EXPECT_THAT(outcome.err, HasSubstr("stops before its last round"));
}

TEST_F(Incentives, RepairsBeginAtThePresentValue) {
  config_ = json::parse(kRareAudits);
  config_["game"]["repairs"] = json::parse(R"([
    {"pointer": "/protocol/verification/probability", "values": [0.9, 1]},
    {"pointer": "/protocol/verification/probability", "values": [0, 0.05, 0.9, 1]},
    {"pointer": "/protocol/verification/probability", "range": {"from": 0.9, "to": 1}}])");
  ASSERT_EQ(play("all").status, 0);
  const json repairs = summary("all").at("repairs");
  ASSERT_EQ(repairs.size(), 3U);
  for (const json& repair : repairs) {
    EXPECT_EQ(repair.at("present"), 0.05);
    EXPECT_LE(repair.at("high").get<double>(), 0.9);
  }
}

TEST_F(Incentives, ANetworkWhoseMinersAreAllExcludedStillHasAnAccuracy) {
  config_ = json::parse(kRareAudits);
  config_.merge_patch(json::parse(R"({"rounds": 40, "game": {"dynamics": true}, "identity": {"minimum_stake": 99.5},
    "protocol": {"verification": {"probability": 0.3}}, "incentives": {"slashing": {"wrong_result": 0.002}}})"));
  config_["miners"][0]["work_cost"] = 120000000;
  ASSERT_EQ(play("all").status, 0);
  EXPECT_LT(summary("all").at("dynamics").at("test_accuracy").get<double>(), 0.6);
}

// Nobody checks the work, and pay goes by stake. So neither audits nor slashing help alone.
constexpr const char* kUnchecked = R"({"seed": 1, "rounds": 2, "task": {"type": "synthetic", "shards": 40},
  "miners": [{"name": "a", "count": 4, "stake": 100, "work_cost": 15000000}], "incentives": {"reward": "stake"},
  "game": {"coalitions": false, "dynamics": false, "pairs": 256,
           "deviations": [{"name": "free", "group": "a", "set": {"/behavior": "free_rider"}}]}})";

TEST_F(Incentives, AdviceReplaysAndStopsTheGains) {
  config_ = json::parse(kUnchecked);
  const Outcome outcome = play("all");
  ASSERT_EQ(outcome.status, 0) << outcome.err;
  EXPECT_THAT(outcome.out, HasSubstr("advice       --set "));
  EXPECT_THAT(one_line(outcome.out), HasSubstr("checked for single members only"));
  const json advice = json::parse(read_file(folder_ / "all" / "advice.json"));
  ASSERT_FALSE(advice.empty());
  for (const json& entry : advice) {
    const std::string base = (folder_ / "all" / entry.at("base").get<std::string>()).string();
    const auto summary_of = [&](const char* name, const json& set) {
      std::vector<std::string> arguments{name, base, "--json", "--force", "--out", (folder_ / name).string()};
      for (const auto& [pointer, value] : set.items())
        arguments.insert(arguments.end(), {"--set", pointer + "=" + value.dump()});
      return json::parse(run_program(arguments).out);
    };
    const json::json_pointer metric{"/" + entry.at("metric").get<std::string>()};
    EXPECT_EQ(summary_of("run", json::object()).at(metric), entry.at("before"));
    EXPECT_EQ(summary_of("run", entry.at("set")).at(metric), entry.at("after"));
    EXPECT_EQ(summary_of("incentives", entry.at("set")).at("honesty"), "best_response");
  }
}

TEST_F(Incentives, SaysFirstThatTheNetworkFailsAndAdvisesNothing) {
  config_ = json::parse(kRareAudits);
  config_["task"]["training"] = {{"type", "distributed_gradient"}, {"learning_rate", 1e300}};
  config_["task"]["model"] = {{"type", "softmax_regression"}, {"l2", 1}};
  config_["game"]["repairs"] = json::parse(R"([{"pointer": "/incentives/slashing/wrong_result", "values": [0, 1]},
      {"pointer": "/protocol/verification/probability", "values": [0.05, 1]}])");
  const Outcome outcome = play("all");
  ASSERT_EQ(outcome.status, 0) << outcome.err;
  EXPECT_THAT(outcome.out, testing::StartsWith("The training diverged"));
  EXPECT_THAT(one_line(outcome.out), HasSubstr("but is not advised: the run diverged"));
  EXPECT_EQ(summary("all").at("outcome"), "diverged");
  EXPECT_EQ(json::parse(read_file(folder_ / "all" / "advice.json")), json::array());
}

// That release asked for its runs in another order.
TEST_F(Incentives, TheJournalOfAnOlderReleaseIsSetAside) {
  const std::filesystem::path old = test::stored_folders("0.2.0", folder_.path());
  std::filesystem::copy(old / "incentives", folder_ / "old");
  config_ = json::parse(read_file(old / "game.json"));
  const Outcome outcome = play("old", {"--resume"});
  ASSERT_EQ(outcome.status, 0) << outcome.err;
  EXPECT_THAT(outcome.err, HasSubstr("computed again"));
  EXPECT_EQ(read_file(folder_ / "old" / "old-1" / "pairs.csv"), read_file(old / "incentives" / "pairs.csv"));
}

}  // namespace
}  // namespace stakemine::test::incentives_command_test

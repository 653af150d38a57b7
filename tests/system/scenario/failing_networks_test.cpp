// SPDX-License-Identifier: Apache-2.0
/// Networks that fail in known ways. Their results must say so, and each advice must replay.
#include "support/one_line.hpp"
#include "support/program.hpp"
#include "support/rare_outcome.hpp"

#include <string>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

namespace stakemine::test::failing_networks_test {
namespace {

using nlohmann::json;
using testing::AllOf;
using testing::ContainsRegex;
using testing::HasSubstr;
using testing::Not;
using testing::StartsWith;

constexpr const char* kClasses = R"({"seed": 1, "rounds": 20, "miners": [{"name": "a", "count": 10}],
  "task": {"type": "learning", "placement": "iid",
           "data": {"type": "make_classification", "n_samples": 1600, "n_features": 8, "n_informative": 5,
                    "n_classes": 3, "class_sep": 2, "random_state": 0, "standardize": true},
           "training": {"type": "federated_averaging", "local_steps": 4, "learning_rate": 0.2}}})";
constexpr const char* kEqualMiners = R"({"seed": 1, "rounds": 3, "miners": [{"count": 60}],
  "task": {"type": "synthetic", "shards_per_miner": 1, "shard_work": "100 Gflop"}})";
constexpr const char* kNumbers = R"(/task={"type": "learning", "placement": "iid", "model": "linear_regression",
  "data": {"type": "make_regression", "n_samples": 800, "n_features": 6, "noise": 1, "random_state": 0},
  "training": {"type": "distributed_gradient", "learning_rate": 0.5}})";
constexpr const char* kRare = R"(/task/data={"type": "csv", "path": "rare.csv", "label": "died", "standardize": true})";

std::string attackers(int count, const std::string& behavior) {
  return R"(/miners=[{"count": 10}, {"name": "bad", "count": )" + std::to_string(count) + R"(, "behavior": )" +
         behavior + "}]";
}

class Judged : public testing::Test {
 protected:
  void SetUp() override { (void)folder_.write("rare.csv", rare_outcome_csv()); }

  // Returns what the command prints, as one line.
  std::string execute(std::vector<std::string> arguments, const std::vector<std::string>& sets) {
    for (const std::string& set : sets) arguments.insert(arguments.end(), {"--set", set});
    arguments.insert(arguments.end(), {"--force", "--out", (folder_ / "out").string()});
    const Outcome outcome = run_program(arguments);
    EXPECT_EQ(outcome.status, 0) << outcome.err;
    return output_ = one_line(outcome.out);
  }
  std::string run(const std::vector<std::string>& sets, const char* config = kClasses) {
    return execute({"run", folder_.write("network.json", config)}, sets);
  }
  std::string sweep(const std::vector<std::string>& sets, const std::string& members) {
    json base = json::parse(kClasses);
    for (const std::string& set : sets)
      base[json::json_pointer(set.substr(0, set.find('=')))] = json::parse(set.substr(set.find('=') + 1));
    (void)folder_.write("network.json", base.dump());
    return execute({"sweep", folder_.write("grid.json", R"({"base": "network.json", )" + members + "}")}, {});
  }
  [[nodiscard]] json stored(const char* name) const { return json::parse(read_file(folder_ / "out" / name)); }
  [[nodiscard]] json summary() const { return stored("summary.json"); }
  [[nodiscard]] const std::string& output() const { return output_; }

  // Replays the first advice, and returns it.
  json replayed_advice() {
    json advice = stored("advice.json").at(0);
    const json::json_pointer metric{"/" + advice["metric"].get<std::string>()};
    std::vector<std::string> arguments{"run",    (folder_ / "out" / advice["base"].get<std::string>()).string(),
                                       "--json", "--force",
                                       "--out",  (folder_ / "replay").string()};
    EXPECT_EQ(json::parse(run_program(arguments).out).at(metric), advice["before"]);
    for (const auto& [pointer, value] : advice["set"].items())
      arguments.insert(arguments.end(), {"--set", pointer + "=" + value.dump()});
    const json after = json::parse(run_program(arguments).out);
    EXPECT_EQ(after.at(metric), advice["after"]);
    EXPECT_EQ(after["judgement"]["usable"], true);
    return advice;
  }

 private:
  ScratchFolder folder_;
  std::string output_;
};

TEST_F(Judged, TheSpeedUpCountsEachAcceptedShardOnce) {
  run({}, kEqualMiners);
  EXPECT_NEAR(summary()["speed_up"].get<double>(), 60, 0.5);
  run({"/protocol/replication/copies=3"}, kEqualMiners);
  EXPECT_NEAR(summary()["speed_up"].get<double>(), 20, 0.5);
  run({"/protocol/verification=majority"}, kEqualMiners);
  EXPECT_NEAR(summary()["speed_up"].get<double>(), 30, 0.5);
  run({R"(/miners=[{"count": 30}, {"count": 30, "speed": 1000}])", "/protocol/deadline=101 s"}, kEqualMiners);
  EXPECT_NEAR(summary()["speed_up"].get<double>(), 30 * 100 / 101.0 * 2, 0.5) << "the median miner has half the speed";
}

TEST_F(Judged, ANetworkThatDeliversNothingHasNoSpeedUp) {
  EXPECT_THAT(
      run({"/protocol/deadline=1 s"}, kEqualMiners),
      AllOf(HasSubstr("The miners delivered no work"), HasSubstr("no update arrived before /protocol/deadline")));
  EXPECT_EQ(summary()["speed_up"], 0);
  EXPECT_THAT(run({"/miners/0/behavior=free_rider"}, kEqualMiners), HasSubstr("The miners delivered no work"));
  EXPECT_EQ(summary()["speed_up"], 0);
  EXPECT_EQ(summary()["judgement"]["outcome"], "no_updates");
}

TEST_F(Judged, RulesAreComparedByTheRateOfABackdoor) {
  EXPECT_THAT(
      run({"/task/model=multilayer_perceptron", attackers(2, R"({"type": "backdoor", "value": 10, "scale": 5})")}),
      ContainsRegex("Better [a-z ]*: `trimmed_mean`[^,]*, accuracy [0-9.]* %, success of the attack"));
  const json advice = replayed_advice();
  EXPECT_GT(advice["before"], 0.9);
  EXPECT_LT(advice["after"], 0.1);
}

TEST_F(Judged, ARobustRuleAssumesTheLargestShareOfAnyRound) {
  EXPECT_THAT(run({"/task/training/clients_per_round=20",
                   R"(/miners=[{"count": 36}, {"count": 4, "behavior": {"type": "sign_flip", "scale": 100}}])"}),
              HasSubstr(": `trimmed_mean`"));
  EXPECT_GT(replayed_advice()["after"], 0.85);
}

TEST_F(Judged, NoRuleIsAdvisedForWhatPrivacyCosts) {
  EXPECT_THAT(run({R"(/task/training={"type": "distributed_gradient", "learning_rate": 0.5})",
                   attackers(1, R"("lazy")"), R"(/privacy={"clip": 1, "budget": 0.1})"}),
              Not(HasSubstr(": `trimmed_mean`")));
  for (const json& baseline : summary()["attack"].value("baselines", json{}))
    EXPECT_LT(baseline["test_accuracy"], 0.88);
}

TEST_F(Judged, AnAttackIsNotBlamedForTheLearningRate) {
  EXPECT_THAT(run({"/task/model=multilayer_perceptron", "/task/training/learning_rate=100", attackers(1, R"("lazy")")}),
              AllOf(HasSubstr("The training diverged"), ContainsRegex("mean no [0-9. %]*diverged")));
  EXPECT_EQ(stored("advice.json"), json::array());
}

TEST_F(Judged, ARareOutcomeIsJudgedByItsAuc) {
  EXPECT_THAT(run({kRare, attackers(1, R"("lazy")")}), AllOf(HasSubstr("AUC"), Not(HasSubstr("learned nothing"))));
  const json result = summary();
  EXPECT_EQ(result["judgement"]["measure"], "scores/auc");
  EXPECT_EQ(result["metrics"]["test_auc"], result["scores"]["auc"]);
  EXPECT_GT(result["attack"]["baselines"][1]["test_auc"], 0.6);
  EXPECT_THAT(output(), HasSubstr("observed rate 5.4"));
}

TEST_F(Judged, ARegressionIsComparedWithPredictingTheMean) {
  EXPECT_THAT(run({kNumbers, "/task/training/learning_rate=3"}),
              AllOf(HasSubstr("The training diverged"), ContainsRegex("baseline[ \n]+[0-9]")));
  EXPECT_THAT(run({kNumbers, attackers(2, R"({"type": "sign_flip", "scale": 10})")}),
              HasSubstr(": `trimmed_mean` with byzantine_share 0.167, error "));
  EXPECT_LT(replayed_advice()["after"], 2);
  EXPECT_THAT(run({kNumbers, R"(/privacy={"clip": 1, "budget": 3})"}), ContainsRegex("protection error .* none 0.9"));
}

TEST_F(Judged, TheCauseIsTheOneThatWasRecorded) {
  EXPECT_THAT(run({"/protocol/deadline=1 s", R"(/faults/churn=[{"type": "window", "from": "0.1 s"}])"}),
              HasSubstr("no update arrived"));
  EXPECT_THAT(output(), Not(HasSubstr("aggregation rule")));
  run({R"(/validators=[{"count": 4, "stake": 0}])", "/consensus=yuma", "/incentives/reward=consensus"});
  EXPECT_THAT(output(), AllOf(HasSubstr("/validators/0/stake"), Not(HasSubstr("converged"))));
  EXPECT_THAT(
      run({"/miners/0/count=5", R"(/task/placement={"type": "dirichlet", "alpha": 0.01})",
           "/task/training=distributed_gradient", R"(/privacy={"clip": 1, "budget": 3, "secure_aggregation": {}})"}),
      HasSubstr("only 2 of 5 miners hold rows"));
}

TEST_F(Judged, AHostileWeightBelowOneUpdateIsNamed) {
  run({attackers(2, R"({"type": "sign_flip", "scale": 10})"),
       R"(/aggregation={"type": "trimmed_mean", "byzantine_weight": 2})"});
  EXPECT_THAT(summary()["warnings"].at(0).get<std::string>(), StartsWith("/aggregation/byzantine_weight is 2"));
  EXPECT_GT(replayed_advice()["after"], 0.85);
}

TEST_F(Judged, ASweepRecommendsNoRunThatDiverged) {
  for (const char* rounds : {"/rounds=20", "/rounds=900"}) {
    EXPECT_THAT(sweep({kNumbers, rounds}, R"("metrics": ["test_rmse"], "repetitions": 3,
                      "axes": [{"pointer": "/task/training/learning_rate", "values": [9, 0.5]}])"),
                AllOf(HasSubstr(": `learning_rate 0.5` (as in the config)"), HasSubstr("diverged in 3 of 3 runs"),
                      Not(HasSubstr("nan"))));
    EXPECT_EQ(replayed_advice()["set"], json({{"/task/training/learning_rate", 0.5}}));
  }
}

TEST_F(Judged, ASweepRecommendsNoDeadlineThatNobodyMeets) {
  EXPECT_THAT(sweep({R"(/miners/0/speed="1 Mflop/s")"}, R"("metrics": ["virtual_time_s"], "repetitions": 2,
                    "axes": [{"pointer": "/protocol/deadline", "values": ["50 ms", "1 s"]}])"),
              AllOf(HasSubstr(": `deadline 1 s`"), HasSubstr("got no updates and learned nothing")));
  replayed_advice();
}

TEST_F(Judged, ASweepCountsTheRunsThatReachItsTarget) {
  EXPECT_THAT(sweep({}, R"("metrics": ["time_to_target_s"], "target": 0.9, "repetitions": 3,
                    "axes": [{"pointer": "/task/training/learning_rate", "values": [0.0001, 0.2]}])"),
              AllOf(HasSubstr("`learning_rate 0.2`"), HasSubstr("not reached"), HasSubstr("in 0 of 3 runs")));
  replayed_advice();
}

TEST_F(Judged, ASweepOfARareOutcomeComparesTheAuc) {
  EXPECT_THAT(sweep({kRare}, R"("metrics": ["test_accuracy"], "repetitions": 2,
                    "axes": [{"pointer": "/task/training/learning_rate", "values": [0.1, 0.2]}])"),
              HasSubstr("Highest AUC"));
}

TEST_F(Judged, TheAdviceOfASweepChangesTheDefaultsThatDependOnItsAxis) {
  EXPECT_THAT(
      sweep({attackers(1, R"({"type": "sign_flip", "scale": 30})")}, R"("metrics": ["/scores/auc"], "repetitions": 3,
                    "axes": [{"pointer": "/aggregation/type", "values": ["mean", "trimmed_mean"]}])"),
      HasSubstr(": `trimmed_mean`"));
  replayed_advice();
}

}  // namespace
}  // namespace stakemine::test::failing_networks_test

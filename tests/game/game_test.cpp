// SPDX-License-Identifier: Apache-2.0
#include "stakemine/adversary/behavior.hpp"
#include "stakemine/core/error.hpp"
#include "stakemine/experiment/simulate.hpp"

#include "game/measure.hpp"
#include "game/mechanisms.hpp"
#include "support/few_cases.hpp"
#include "support/scratch_path.hpp"
#include "tasks/known_losses.hpp"

#include <algorithm>
#include <optional>
#include <utility>
#include <vector>

#include <gtest/gtest.h>

namespace stakemine::game::game_test {
namespace {

using statistics::Verdict;

// A network in which a free ride gains 5 %, with all parts of a study.
nlohmann::json small_network() {
  nlohmann::json config = mechanism("gain_of_5_percent")["config"];
  config["game"]["coalitions"] = true;
  config["game"]["dynamics"] = true;
  config["rounds"] = 6;
  config["game"]["repairs"] =
      nlohmann::json::parse(R"([{"pointer": "/protocol/verification/probability", "range": {"from": 0.1, "to": 1}}])");
  return config;
}

void expect_independence_of_threads_and_interruptions(const nlohmann::json& config) {
  const Report once = play_mechanism(config, 3, {.threads = 1});
  ASSERT_TRUE(once.is_complete);
  EXPECT_EQ(play_mechanism(config, 3, {.threads = 3}).digest, once.digest);

  const test::ScratchPath folder;
  const auto file = folder.file();
  std::stop_source stop;
  {
    study::Journal journal = study::Journal::begin(file, "test");
    const Report begun = play_mechanism(
        config, 3, {.threads = 2, .stop = stop.get_token(), .journal = &journal, .progress = [&](std::uint64_t runs) {
                      if (runs > once.runs / 2) stop.request_stop();
                    }});
    EXPECT_FALSE(begun.is_complete);
  }
  study::Journal journal = study::Journal::resume(file, "test");
  std::uint64_t repeated = 0;
  const Report resumed =
      play_mechanism(config, 3, {.threads = 2, .journal = &journal, .progress = [&](std::uint64_t) { ++repeated; }});
  EXPECT_EQ(resumed.digest, once.digest);
  EXPECT_EQ(resumed.runs, once.runs);
  EXPECT_LT(repeated, once.runs * 2 / 3) << "finished runs are not repeated";
}

TEST(Play, DependsOnNeitherThreadsNorInterruptions) {
  nlohmann::json config = small_network();
  config["rounds"] = 1;
  expect_independence_of_threads_and_interruptions(config);
}

TEST(Play, DISABLED_DependsOnNeitherThreadsNorInterruptionsOverSeveralRounds) {
  expect_independence_of_threads_and_interruptions(small_network());
}

// A free ride saves 15 % of the pay and loses 10 %, whatever the stake. The largest holders have most of the stake.
TEST(Play, MeasuresGainsWhereStakesDiffer) {
  nlohmann::json config = mechanism("gain_of_5_percent")["config"];
  config["miners"][0]["stake"] = {{"type", "pareto"}, {"minimum", 1}, {"alpha", 1.1}};
  config["miners"][0]["work_cost"] = 75000;
  config["task"]["placement"]["shards"] = 40;
  config["allocation"] = "systematic";
  config["game"]["pairs"] = 1024;
  const Report report = play_mechanism(config, 1);
  ASSERT_EQ(report.deviations.size(), 1U);
  const statistics::Interval gain = report.deviations.front().gain.interval;
  EXPECT_LE(gain.low, 0.05);
  EXPECT_GE(gain.high, 0.05);
  EXPECT_LE(gain.high - gain.low, 0.08);
}

// Six owners share a prize of 1 token by their numbers of identities, each of which costs c (Tullock 1980).
nlohmann::json contest() {
  return nlohmann::json::parse(R"({"rounds": 1, "task": {"type": "synthetic", "shards": 100000},
      "miners": [{"name": "owners", "count": 6, "stake": 10}], "identity": {"registration_cost": 0.02315},
      "allocation": {"type": "systematic", "weighting": "equal"},
      "incentives": {"emission_per_epoch": 1000000000, "reward": "work"},
      "game": {"pairs": 64, "tolerance": 0.001, "dynamics": false, "repairs": [], "deviations": [
        {"name": "identities", "group": "owners",
         "axes": [{"pointer": "/identities", "values": [1, 2, 3, 4, 5, 6, 7, 8, 9, 10]}]}]}})");
}

// Best responses alternate between 1 and 10 identities. The equilibrium is at 5 / (36 c) = 6.
TEST(Play, FindsTheEquilibriumBetweenTwoNumbersThatAlternate) {
  nlohmann::json config = contest();
  config["game"]["dynamics"] = true;
  const DynamicsReport dynamics = play_mechanism(config, 1).dynamics.value();
  EXPECT_EQ(dynamics.status, incentive::DynamicsStatus::equilibrium);
  EXPECT_EQ(dynamics.path.back().strategies.front().second.text(), "splitting into 6 identities");
}

// A second identity earns 2/7 - 1/6 = 0.119 tokens. Nobody can pay a registration of 20.
TEST(Play, RepairsHaveCostsAndMustNotStopTheNetwork) {
  nlohmann::json config = contest();
  config["game"]["repairs"] = nlohmann::json::parse(R"([
      {"pointer": "/identity/registration_cost", "values": [0.02315, 0.05, 0.11, 0.125, 0.15, 20]},
      {"pointer": "/identity/minimum_stake", "values": [0, 0.1, 20]}])");
  const Report report = play_mechanism(config, 1);
  ASSERT_EQ(report.repairs.size(), 2U);
  EXPECT_EQ(report.repairs[0].low.number(), 0.11);
  EXPECT_EQ(report.repairs[0].high.value().number(), 0.125);
  EXPECT_NEAR(report.repairs[0].costs_after.profit, 1 - 6 * 0.125, 1e-6);
  EXPECT_FALSE(report.repairs[1].high);
}

// Twelve owners share 24 tokens. Best responses alternate between 13 identities and their own single one. The
// equilibrium is at 24 · 11 / (144 c) = 4.
TEST(Play, FindsTheEquilibriumBetweenANumberAndTheOwnDescription) {
  nlohmann::json config = contest();
  config.merge_patch(nlohmann::json::parse(R"({"task": {"shards": 24000}, "identity": {"registration_cost": 0.4583},
      "miners": [{"name": "owners", "count": 12, "stake": 100}], "incentives": {"emission_per_epoch": 24000000000},
      "game": {"dynamics": true, "coalitions": false, "tolerance": 0.01}})"));
  config["game"]["deviations"][0]["axes"] =
      nlohmann::json::parse(R"([{"pointer": "/identities", "range": {"from": 2, "to": 16, "whole": true}}])");
  const DynamicsReport dynamics = play_mechanism(config, 1).dynamics.value();
  EXPECT_EQ(dynamics.status, incentive::DynamicsStatus::equilibrium);
  EXPECT_EQ(dynamics.path.back().strategies.front().second.text(), "splitting into 4 identities");
}

// The strategies are no numbers of one axis. Against a mixture of 1 and 13 identities, 4 gain for those with 13.
TEST(Play, AMixtureIsNoEquilibriumIfAThirdStrategyGainsForOneOfItsParts) {
  nlohmann::json config = contest();
  config.merge_patch(nlohmann::json::parse(R"({"task": {"shards": 24000}, "identity": {"registration_cost": 0.4583},
      "miners": [{"name": "owners", "count": 12, "stake": 100}], "incentives": {"emission_per_epoch": 24000000000},
      "game": {"dynamics": true, "coalitions": false, "tolerance": 0.01, "deviations": [
        {"name": "many", "group": "owners", "set": {"/identities": 13}},
        {"name": "some", "group": "owners", "set": {"/identities": 7}}]}})"));
  EXPECT_EQ(play_mechanism(config, 1).dynamics.value().status, incentive::DynamicsStatus::cycle);
  config["game"]["deviations"].erase(1);
  config["game"]["tolerance"] = 0.25;  // With twelve members, nobody is exactly indifferent.
  EXPECT_EQ(play_mechanism(config, 1).dynamics.value().status, incentive::DynamicsStatus::mixed_equilibrium);
}

// Nobody checks the work, which costs 0.6 of the 1 token that is paid by stake.
nlohmann::json unchecked_network() {
  return nlohmann::json::parse(R"({"rounds": 1, "task": {"type": "synthetic", "shards": 60},
      "miners": [{"name": "owners", "count": 6, "stake": 10, "work_cost": 10000000}], "incentives": {"reward": "stake"},
      "game": {"pairs": 64, "coalitions": false, "dynamics": false, "repairs": []}})");
}

const GainRow* row_named(const Report& report, const std::string& name) {
  const auto row = std::ranges::find(report.deviations, name, [](const GainRow& one) { return one.strategy.name; });
  return row == report.deviations.end() ? nullptr : &*row;
}

TEST(Play, TriesEveryBehaviourThatATaskWithoutAModelAccepts) {
  const Report report = play_mechanism(unchecked_network(), 1);
  EXPECT_EQ(report.honesty, Honesty::exploitable);
  ASSERT_NE(row_named(report, "free_rider"), nullptr);
  EXPECT_NEAR(row_named(report, "free_rider")->gain.gain, 0.6, 1e-6);
  for (const std::string_view behavior : adversary::Behavior::family().names()) {
    nlohmann::json config = unchecked_network();
    config["seed"] = 1;
    config["miners"][0]["behavior"] = behavior;
    try {
      (void)experiment::simulate(experiment::read_config_text(config.dump(), "network.json"));
    } catch (const UserError&) {
      continue;
    }
    const auto plays_it = [&](const GainRow& row) { return row.strategy.text().find(behavior) != std::string::npos; };
    EXPECT_TRUE(behavior == "honest" || std::ranges::any_of(report.tried, plays_it)) << behavior;
  }
}

// With a work cost of 5 % of the pay, five times the emission would push the gain below the tolerance.
TEST(Play, MorePayIsNoRepairIfTheSameMoneyIsGained) {
  nlohmann::json config = unchecked_network();
  config["miners"][0]["work_cost"] = 833333;
  config["game"]["repairs"] = nlohmann::json::parse(
      R"([{"pointer": "/incentives/emission_per_epoch", "range": {"from": 1e9, "to": 1e11, "whole": true}}])");
  const RepairReport repair = play_mechanism(config, 1).repairs.at(0);
  EXPECT_FALSE(repair.high);
  EXPECT_TRUE(repair.remaining);
}

// The work costs 2 tokens, and every update is audited.
TEST(Play, MembersLeaveUntilPayCoversTheirCosts) {
  nlohmann::json config = contest();
  config.erase("identity");
  config.erase("allocation");
  config["miners"][0]["work_cost"] = 20000;
  config["protocol"] = nlohmann::json::parse(R"({"verification": {"type": "audit", "probability": 1}})");
  config["incentives"]["slashing"] = {{"wrong_result", 1}};
  config["game"] = {{"pairs", 64}, {"coalitions", false}};
  const Report report = play_mechanism(config, 1);
  EXPECT_EQ(report.dynamics.value().leaving_group, "owners");
  const RepairReport& repair = report.repairs.back();
  EXPECT_EQ(repair.pointer, "/incentives/emission_per_epoch");
  EXPECT_NEAR(repair.high.value().number(), 2e9, 0.03e9);
  EXPECT_EQ(repair.price.value().after, repair.high.value().number());
}

TEST(Play, KeepsAnEarlyVerdictIfItIsInterrupted) {
  nlohmann::json config = unchecked_network();
  config["miners"][0]["work_cost"] = 11000000;
  config["incentives"]["reward"] = "work";
  config["protocol"] = nlohmann::json::parse(R"({"verification": {"type": "audit", "probability": 0.3}})");
  config["game"]["pairs"] = 1024;
  config["game"]["deviations"] =
      nlohmann::json::parse(R"([{"name": "free_rider", "group": "owners", "set": {"/behavior": "free_rider"}}])");
  std::stop_source stop;
  const Report report = play_mechanism(config, 1, {.stop = stop.get_token(), .found_so_far = [&](const Report& known) {
                                                     if (known.honesty) stop.request_stop();
                                                   }});
  EXPECT_FALSE(report.is_complete);
  EXPECT_FALSE(report.are_gains_final);
  EXPECT_EQ(report.honesty, Honesty::exploitable);
  EXPECT_LE(report.deviations.at(0).pairs, 64U);
  EXPECT_TRUE(report.tried.back().is_certified);
}

TEST(Play, TheRunsThatAreLeftLieInTheEstimatedRange) {
  nlohmann::json all_built_in = unchecked_network();
  all_built_in["game"] = {{"pairs", 64}};
  for (const nlohmann::json& config :
       test::few_or_all<std::vector<nlohmann::json>>({small_network()}, {small_network(), all_built_in})) {
    RunsLeft expected;
    std::vector<std::pair<std::uint64_t, RunsLeft>> estimates;
    const Report report =
        play_mechanism(config, 1,
                       {.progress = [&](std::uint64_t runs) { estimates.emplace_back(runs, expected); },
                        .expects = [&](RunsLeft left) { expected = left; }});
    const auto holds = [&](const auto& estimate) {
      const std::uint64_t left = report.runs - estimate.first;
      return estimate.second.least <= left && left <= estimate.second.most;
    };
    EXPECT_GE(std::ranges::count_if(estimates, holds), std::ssize(estimates) * 9 / 10) << config;
    EXPECT_LT(estimates.back().second.most, estimates.front().second.most) << config;
  }
}

TEST(KnownLosses, ComputesEachLossOnce) {
  tasks::KnownLosses known{1e6};
  double computed = 0;
  const auto loss = [&](std::uint64_t key, const std::vector<double>& parameters) {
    return known.loss(key, parameters, [&] { return ++computed; });
  };
  for (int turn = 0; turn < 2; ++turn) {
    EXPECT_EQ(loss(1, {1, 2}), 1);
    EXPECT_EQ(loss(2, {1, 2}), 2);
    EXPECT_EQ(loss(1, {1, 3}), 3);
  }
}

// Each change leaves the parameters of the first round as they are.
TEST(KnownLosses, HaveNoEffectOnResults) {
  const auto network = nlohmann::json::parse(R"({"seed": 1, "rounds": 3,
      "task": {"type": "learning", "model": "softmax_regression",
               "data": {"type": "make_classification", "n_samples": 100, "n_features": 4}},
      "miners": [{"name": "miners", "count": 4}], "consensus": "yuma", "incentives": {"reward": "consensus"},
      "validators": [{"name": "validators", "count": 3, "evaluation": "loss_improvement", "evaluation_rows": 8}]})");
  tasks::LoadedData shared;
  shared.share_losses();
  for (const char* change : {"{}", "{}", R"({"seed": 2})", R"({"task": {"class_weights": {"1": 3}}})",
                             R"({"task": {"model": "linear_svm"}})", R"({"task": {"precision": "float32"}})"}) {
    nlohmann::json changed = network;
    changed.merge_patch(nlohmann::json::parse(change));
    const auto config = experiment::read_config_text(changed.dump(), "network.json");
    const experiment::RunResult alone = experiment::simulate(config);
    const experiment::RunResult reusing = experiment::simulate(config, {.stop = {}, .data = &shared});
    EXPECT_EQ(reusing.summary.digest, alone.summary.digest) << change;
    EXPECT_EQ(reusing.holders.pay, alone.holders.pay) << change;
  }
}

// The verdict changes at 37; between 30 and 45 it is not known.
TEST(Bisect, RefinesBothEndsAroundPlacesWithoutAVerdict) {
  const auto halfway = [](int a, int b) { return b - a > 1 ? std::optional{a + (b - a) / 2} : std::nullopt; };
  int low = 0, high = 100;
  bisect(
      low, high, halfway, [](int at) { return at < 37 ? Verdict::not_profitable : Verdict::profitable; }, 20);
  EXPECT_EQ(low, 36);
  EXPECT_EQ(high, 37);
  low = 0, high = 100;
  const auto unsure = [](int at) {
    return at < 30 ? Verdict::not_profitable : at > 45 ? Verdict::profitable : Verdict::undecided;
  };
  bisect(low, high, halfway, unsure, 20);
  EXPECT_EQ(low, 29);
  EXPECT_EQ(high, 46);
}

}  // namespace
}  // namespace stakemine::game::game_test

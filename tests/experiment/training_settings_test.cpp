// SPDX-License-Identifier: Apache-2.0
// Each setting of practical training is compared with the plain run that it must equal.
#include "stakemine/core/error.hpp"
#include "stakemine/experiment/judgement.hpp"
#include "stakemine/learning/client_sampling.hpp"

#include "experiment/small_network.hpp"
#include "privacy/accounting.hpp"
#include "support/scratch_path.hpp"

#include <cmath>
#include <sstream>

#include <fmt/core.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace stakemine::experiment::training_settings_test {
namespace {

using small_network::asynchronous;
using small_network::Changes;
using small_network::config_with;
using small_network::run_with;
using small_network::operator+;  // NOLINT(misc-unused-using-decls): the check does not see uses of operators.
using test::ScratchPath;
using testing::AllOf;
using testing::DoubleNear;
using testing::HasSubstr;
using testing::Pointwise;

std::string refusal(const Changes& changes) {
  try {
    check_data(config_with(changes));
  } catch (const UserError& error) {
    return error.what();
  }
  return "accepted";
}

Changes two_classes() {
  return {"/task/data/n_classes=2", "/task/data/class_sep=0.5"};
}

// 400 rows of three sites, of which the first has most deaths. Each fourth row is a test row.
// \param copies of each training row with a death.
std::string patients(int copies, double first_age = 0) {
  std::string text = "site,age,ward,is_test,outcome\n";
  for (int row = 0; row < 400; ++row) {
    const int site = row % 3;
    const int age = row * 13 % 50;
    const bool died = age + row * 7 % 31 > (site == 0 ? 45 : 68);
    const bool is_test = row % 4 == 0;
    for (int copy = 0; copy < (died && !is_test ? copies : 1); ++copy)
      text += fmt::format("s{},{},{},{},{}\n", site, first_age + age / 25.0, row % 5 < 2 ? "east" : "west",
                          is_test ? 1 : 0, died ? "died" : "lived");
  }
  return text;
}

Changes hospitals(const std::filesystem::path& file) {
  return {fmt::format(R"(/task/data={{"type": "csv", "path": "{}", "label": "outcome", "split_column": "is_test",
                                      "text_columns": ["ward"], "standardize": false}})",
                      file.string()),
          R"(/task/placement={"type": "column", "column": "site"})", "/miners/0/count=3"};
}

learning::ClassifierScores scores_of(const RunResult& result) {
  return result.summary.scores.value_or(learning::ClassifierScores{});
}

learning::TrainedModel model_of(const RunResult& result) {
  return result.model.value_or(learning::TrainedModel{});
}

StopReport stop_of(const RunResult& result) {
  return result.summary.stop_when.value_or(StopReport{});
}

TEST(Threshold, ChangesThePredictionsAndNotTheModel) {
  const RunResult plain = run_with(two_classes());
  const RunResult half = run_with(two_classes() + Changes{"/task/threshold=0.5"});
  EXPECT_EQ(half.summary.test_accuracy, plain.summary.test_accuracy);
  const RunResult low = run_with(two_classes() + Changes{"/task/threshold=20 %"});
  EXPECT_EQ(low.summary.digest, plain.summary.digest);
  EXPECT_EQ(model_of(low).threshold, 0.2);
  const learning::ClassifierScores scores = scores_of(low);
  EXPECT_GT(scores.figures.sensitivity, scores_of(plain).figures.sensitivity + 0.1);
  EXPECT_EQ(scores.figures.auc, scores_of(plain).figures.auc);
  const std::uint64_t right = scores.classes.at(0).predicted.at(0) + scores.classes.at(1).predicted.at(1);
  EXPECT_EQ(low.summary.test_accuracy, static_cast<double>(right) / 400);
}

TEST(Threshold, AppliesToTheRarerClassAtEachMiner) {
  const ScratchPath folder;
  const RunResult all = run_with(hospitals(folder.write("a.csv", patients(1))) + Changes{"/task/threshold=0"});
  EXPECT_EQ(model_of(all).positive, "died");
  EXPECT_EQ(scores_of(all).figures.sensitivity, 1);
  ASSERT_EQ(all.miners.holders.size(), 3U);
  for (const learning::HolderScores& site : all.miners.holders)
    EXPECT_EQ(site.accuracy, static_cast<double>(site.test_rows_of_class[0]) / static_cast<double>(site.test_rows));
}

TEST(Threshold, IsTheLargestThatReachesTheSensitivity) {
  Matrix outputs{101, 2};
  std::vector<std::uint32_t> labels(101, 1);
  labels[100] = 0;
  for (std::size_t row = 0; row < labels.size(); ++row) outputs.row(row)[1] = static_cast<double>(row);
  const auto threshold = [&](double sensitivity) {
    return learning::threshold_for_sensitivity(outputs.view(), labels, 1, sensitivity);
  };
  for (int percent = 1; percent <= 100; ++percent) EXPECT_EQ(threshold(percent / 100.0), 100 - percent);
  EXPECT_EQ(threshold(0.801), 19);
  EXPECT_EQ(threshold(1e-9), 99);
  outputs.row(3)[1] = std::nan("");
  EXPECT_EQ(threshold(0.5), std::nullopt);
}

TEST(Threshold, ByASensitivityIsNotCoveredByEpsilon) {
  const Changes privacy = two_classes() + Changes{"/privacy/clip=1", "/rounds=1"};
  EXPECT_THAT(run_with(privacy + Changes{"/task/threshold/sensitivity=0.8"}).summary.warnings,
              testing::ElementsAre(HasSubstr("epsilon does not cover the threshold")));
  EXPECT_THAT(run_with(privacy + Changes{"/task/threshold=0.2"}).summary.warnings, testing::IsEmpty());
}

TEST(ClassWeights, AWeightOfThreeEqualsThreeCopies) {
  const ScratchPath folder;
  const Changes once = hospitals(folder.write("once.csv", patients(1))) + Changes{R"(/task/class_weights={"died": 3})"};
  const Changes thrice = hospitals(folder.write("thrice.csv", patients(3)));
  const Changes central = small_network::central_data() + Changes{R"(/task/data/ignore=["site"])"};
  for (const Changes& more : std::vector<Changes>{{},
                                                  {"/task/training=distributed_gradient", "/task/model/l2=0.1"},
                                                  {R"(/task/training={"type": "scaffold", "local_epochs": 3})"},
                                                  {"/task/model=linear_svm"},
                                                  {"/task/model=multilayer_perceptron"},
                                                  central}) {
    const RunResult weighted = run_with(once + more);
    const RunResult copied = run_with(thrice + more);
    EXPECT_THAT(weighted.parameters, Pointwise(DoubleNear(1e-12), copied.parameters));
    EXPECT_NEAR(weighted.summary.train_loss.value_or(0), copied.summary.train_loss.value_or(1), 1e-12);
    EXPECT_NEAR(weighted.totals["test_loss"].last, copied.totals["test_loss"].last, 1e-12);
  }
}

TEST(ClassWeights, EqualWeightsChangeNothingInBatches) {
  for (const char* batch : {"/task/training/batch_size=7", "/task/training/batch_share=0.1"})
    EXPECT_THAT(run_with({batch, R"(/task/class_weights={"0": 5, "1.0": 5, "2": 5})"}).parameters,
                Pointwise(DoubleNear(1e-12), run_with({batch}).parameters));
}

TEST(ClassWeights, BalancedDividesByTheTrainingRowsOfEachClass) {
  const ScratchPath folder;
  const Changes data = hospitals(folder.write("a.csv", patients(1)));
  const RunResult balanced = run_with(data + Changes{"/task/class_weights=balanced"});
  double died = 0;
  for (const learning::HolderScores& site : balanced.miners.holders) died += static_cast<double>(site.rows_of_class[0]);
  const std::string weights =
      fmt::format(R"(/task/class_weights={{"died": {}, "lived": {}}})", 150 / died, 150 / (300 - died));
  EXPECT_EQ(balanced.parameters, run_with(data + Changes{weights}).parameters);
}

std::string start_from(const RunResult& result, const ScratchPath& folder) {
  std::ostringstream text;
  learning::write_trained_model(text, model_of(result));
  return "/task/start_from=" + folder.write("model.json", text.str()).parent_path().string();
}

TEST(StartFrom, TwentyAndTwentyMoreRoundsEqualForty) {
  const ScratchPath folder;
  const Changes data = hospitals(folder.write("a.csv", patients(1))) + Changes{"/task/data/standardize=true"};
  for (const Changes& network : std::vector<Changes>{small_network::central_data(),
                                                     {"/task/model=multilayer_perceptron", "/task/precision=float32"},
                                                     data,
                                                     data + Changes{"/task/data/log1p=true"}}) {
    const RunResult more = run_with(network + Changes{start_from(run_with(network), folder)});
    EXPECT_THAT(more.parameters, Pointwise(DoubleNear(1e-13), run_with(network + Changes{"/rounds=40"}).parameters));
  }
}

TEST(StartFrom, AlsoStartsTheModelsOfAComparison) {
  const ScratchPath folder;
  const Changes data = hospitals(folder.write("a.csv", patients(1))) + Changes{"/task/data/standardize=true"};
  const Changes frozen = data + Changes{"/task/training/learning_rate=1e-300", "/rounds=1", "/task/compare=true"};
  const RunResult run = run_with(frozen + Changes{start_from(run_with(data), folder)});
  const JoiningFigures all = run.summary.joining.value_or(JoiningReport{}).all;
  EXPECT_GT(all.together, run_with(frozen).summary.joining.value_or(JoiningReport{}).all.together);
  EXPECT_EQ(all.alone, all.together);
  EXPECT_EQ(all.pooled, all.together);
}

TEST(StartFrom, PreparesOtherRowsAsTheModelDid) {
  const ScratchPath folder;
  const RunResult first =
      run_with(hospitals(folder.write("a.csv", patients(1))) + Changes{"/task/data/standardize=true"});
  const Changes start{start_from(first, folder), "/task/training/learning_rate=1e-300", "/rounds=1"};
  const RunResult older = run_with(hospitals(folder.write("older.csv", patients(1, 2))) + start);
  EXPECT_EQ(model_of(older).preparation.features.at(0).mean, model_of(first).preparation.features.at(0).mean);
  EXPECT_GT(scores_of(older).predicted_rate, 2 * scores_of(first).predicted_rate.value_or(1));
  const RunResult same = run_with(hospitals(folder.file("a.csv")) + start);
  EXPECT_EQ(same.summary.train_loss, first.summary.train_loss);
  EXPECT_EQ(config_with(start).files.size(), 1U);
}

TEST(StartFrom, RefusesAnotherShapeWithBothShapes) {
  const ScratchPath folder;
  const std::string start = start_from(run_with({"/rounds=1"}), folder);
  EXPECT_THAT(refusal({start, R"(/task/model={"type": "multilayer_perceptron", "hidden": [4]})"}),
              AllOf(HasSubstr("/task/start_from: "), HasSubstr(R"("softmax_regression" with 8 features and 3 classes)"),
                    HasSubstr("8 features, 4 hidden units")));
  EXPECT_THAT(refusal({start, "/task/data/n_classes=2"}), AllOf(HasSubstr("3 classes"), HasSubstr("2 classes")));
  EXPECT_THAT(refusal({start, "/task/data/n_features=9"}), HasSubstr("reads 8 columns, and the data have 9"));
  EXPECT_THAT(refusal({start, "/task/model/bias=false"}), HasSubstr("no bias"));
}

TEST(StopWhen, EqualsTheRunThatHasJustTheseRounds) {
  for (const Changes& mode : std::vector<Changes>{{}, asynchronous(5), small_network::yuma()}) {
    const RunResult all = run_with(mode);
    const double loss = all.rounds.at(6)["train_loss"].value_or(0);
    const RunResult stopped = run_with(mode + Changes{fmt::format("/stop_when=train_loss <= {}", loss)});
    EXPECT_EQ(stopped.summary.rounds, 7U);
    EXPECT_EQ(stopped.summary.digest, run_with(mode + Changes{"/rounds=7"}).summary.digest);
    EXPECT_EQ(stop_of(stopped).value, loss);
    EXPECT_EQ(stop_of(stopped).time_s, all.rounds.at(6)["virtual_time_s"]);
    EXPECT_EQ(judge(stopped.summary).outcome, Outcome::learned);
    EXPECT_EQ(run_with(mode + Changes{fmt::format("/stop_when=train_loss < {}", loss)}).summary.rounds, 8U);
  }
}

TEST(StopWhen, ReadsUnitsAndEvaluatesTheLastRound) {
  const RunResult timed = run_with({"/stop_when=virtual_time_s > 100 ms", "/task/evaluation/every=10"});
  EXPECT_EQ(timed.summary.rounds, 3U);
  EXPECT_EQ(timed.summary.test_accuracy, run_with({"/rounds=3"}).summary.test_accuracy);
  EXPECT_TRUE(stop_of(run_with(two_classes() + Changes{"/stop_when=test_auc >= 55 %"})).reached);
  const RunResult never = run_with({"/stop_when=train_loss < 0"});
  EXPECT_EQ(never.summary.rounds, 20U);
  EXPECT_FALSE(stop_of(never).reached);
  EXPECT_EQ(stop_of(never).value, never.summary.train_loss);
}

TEST(StopWhen, BaselinesHaveTheRoundsOfTheRun) {
  const Changes attacked{R"(/miners=[{"count": 7}, {"count": 3, "behavior": "sign_flip"}])",
                         "/report/attack_baselines=true"};
  for (const char* condition : {"/stop_when=train_loss < 0.6", "/stop_when=train_loss < 0.35"}) {
    const RunResult stopped = run_with(attacked + Changes{condition});
    const RunResult plain = run_with(attacked + Changes{fmt::format("/rounds={}", stopped.summary.rounds)});
    const std::vector<Baseline> baselines = stopped.summary.attack.value_or(AttackReport{}).baselines;
    ASSERT_EQ(baselines.size(), 3U);
    for (std::size_t i = 0; i < baselines.size(); ++i)
      EXPECT_EQ(baselines[i].loss_by_round, plain.summary.attack.value_or(AttackReport{}).baselines[i].loss_by_round);
  }
}

TEST(ClientShare, IsRoundedUpAmongThoseThatArePresent) {
  EXPECT_EQ(run_with({"/task/training/clients_per_round=25 %"}).summary.digest,
            run_with({"/task/training/clients_per_round=3"}).summary.digest);
  const RunResult half = run_with({R"(/miners=[{"name": "a", "count": 6}, {"name": "gone", "count": 4}])",
                                   "/task/training/clients_per_round=50%", "/protocol/deadline=1 s",
                                   R"(/faults/churn=[{"type": "window", "effect": "leave", "groups": ["gone"]}])"});
  EXPECT_EQ(half.rounds.back()["participants"], 3);
  for (std::uint64_t tenths = 1; tenths <= 1000; ++tenths) {
    const learning::ClientsPerRound wanted{.by = nullptr, .percent = static_cast<double>(tenths) / 10};
    EXPECT_EQ(wanted.among(1000), tenths);
    EXPECT_EQ(wanted.among(7), (7 * tenths + 999) / 1000);
  }
}

Changes private_gradient() {
  return {R"(/task/training={"type": "distributed_gradient", "batch_share": 0.25, "learning_rate": 0.2})"};
}

TEST(PrivateSteps, HaveTheEpsilonOfAsManyRoundsOfGradients) {
  for (const char* privacy :
       {R"(/privacy={"clip": 1, "noise_multiplier": 1.5})", R"(/privacy={"clip": 1, "budget": 2})"}) {
    const RunResult steps = run_with({privacy, "/rounds=3", "/task/training/batch_share=0.25"});
    const RunResult rounds = run_with(private_gradient() + Changes{privacy, "/rounds=12"});
    EXPECT_EQ(steps.summary.rounds, 3U);
    EXPECT_EQ(steps.miners.epsilon, rounds.miners.epsilon);
    EXPECT_EQ(steps.totals["epsilon"].last, rounds.totals["epsilon"].last);
  }
  const RunResult epochs = run_with({R"(/privacy={"clip": 1, "noise_multiplier": 3})", "/rounds=2",
                                     R"(/task/training={"type": "federated_averaging", "batch_share": 0.2})"});
  EXPECT_DOUBLE_EQ(epochs.miners.epsilon.at(0), privacy::epsilon_of({0.2, 3, 10}, 1e-5));
}

TEST(PrivateSteps, OneStepEqualsThePrivateGradient) {
  const Changes privacy{R"(/privacy={"clip": 0.5, "budget": 2})", "/task/model/l2=0.1", "/rounds=5",
                        R"(/task/class_weights={"1": 4})"};
  EXPECT_THAT(run_with(privacy + Changes{"/task/training/local_steps=1", "/task/training/batch_share=0.25"}).parameters,
              Pointwise(DoubleNear(1e-12), run_with(privacy + private_gradient()).parameters));
}

TEST(PrivateSteps, EachStepHasNoiseOfItsOwn) {
  const RunResult result =
      run_with({R"(/privacy={"clip": 1e-6, "noise_multiplier": 1e6})", "/rounds=1", "/task/training/batch_share=0.25",
                R"(/task/model={"type": "multilayer_perceptron", "hidden": [200], "initial": "zero"})"});
  // Ten miners with batches of 30 rows make four steps of 0.2.
  const double deviation = 0.2 / 30 * std::sqrt(4.0 / 10);
  const auto parameters = static_cast<double>(result.parameters.size());
  EXPECT_NEAR(result.totals["parameter_norm"].last / std::sqrt(parameters), deviation, 0.05 * deviation);
}

TEST(TrainingSettings, DependOnNoThreadCountAndSurviveTheResolvedConfig) {
  const Changes all =
      two_classes() + Changes{R"(/task/threshold={"sensitivity": "80 %"})", "/task/class_weights=balanced",
                              "/stop_when=round >= 4", "/task/training/clients_per_round=33.3 %",
                              "/task/training/batch_share=0.3"};
  const RunResult single_thread = run_with(all);
  const RunResult three =
      simulate(read_config_text(resolved_text(config_with(all + Changes{"/runtime/threads=3"})), "a"));
  EXPECT_EQ(single_thread.summary.rounds, 4U);
  EXPECT_EQ(three.summary.digest, single_thread.summary.digest);
  EXPECT_EQ(scores_of(three).threshold, scores_of(single_thread).threshold);
  EXPECT_NEAR(scores_of(single_thread).figures.sensitivity, 0.8, 0.1);
}

TEST(TrainingSettings, ThoseThatDoNotFitAreRefusedBeforeTheRun) {
  const std::string privacy = "/privacy/clip=1";
  const Changes numbers{"/task/data=make_regression", "/task/model=linear_regression"};
  const std::vector<std::pair<Changes, const char*>> cases{
      {{"/task/threshold=0.2"}, "/task/threshold: needs two classes, but the data have 3"},
      {{"/task/threshold=20"}, "from 0 to 1"},
      {{"/task/threshold=low"}, "sensitivity"},
      {{"/task/threshold={}"}, "sensitivity"},
      {numbers + Changes{"/task/threshold=0.2"}, "/task/threshold: needs classes"},
      {numbers + Changes{"/task/class_weights=balanced"}, "/task/class_weights: needs classes"},
      {{R"(/task/class_weights={"died": 3})"}, R"(no class "died"; expected "0", "1" or "2")"},
      {{R"(/task/class_weights={"1": 0})"}, "/task/class_weights/1: "},
      {{privacy, "/task/class_weights=balanced"}, R"(/task/class_weights: "balanced" contradicts privacy)"},
      {{privacy, "/task/training/batch_size=5"}, "use batch_share"},
      {{privacy, "/privacy/noise_by=coordinator"}, "/privacy/noise_by: noise by the coordinator is not"},
      {{"/task/start_from=sweeps"}, "has no model.json"},
      {{"/stop_when=accuracy > 0.9"}, R"(did you mean "test_accuracy"?)"},
      {{"/stop_when=test_accuracy = 0.9"}, "<=, >="},
      {{"/stop_when=test_accuracy > 95"}, "at most 1"},
      {{"/stop_when=test_rmse < 1"}, R"(does not measure "test_rmse")"},
      {{"/stop_when=test_auc > 0.9"}, R"(does not measure "test_auc")"},
      {{"/stop_when=epsilon > 1"}, R"(no column "epsilon")"},
      {{"/task/training/clients_per_round=0 %"}, "a share"},
      {{"/task/training/clients_per_round=0.5"}, "a share"},
  };
  for (const auto& [changes, message] : cases) EXPECT_THAT(refusal(changes), HasSubstr(message));
}

}  // namespace
}  // namespace stakemine::experiment::training_settings_test

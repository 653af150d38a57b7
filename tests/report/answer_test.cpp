// SPDX-License-Identifier: Apache-2.0
#include "stakemine/report/answer.hpp"

#include "stakemine/experiment/simulate.hpp"
#include "stakemine/report/comparison.hpp"
#include "stakemine/report/result_figures.hpp"
#include "stakemine/report/whatif.hpp"

#include "report/answer/choice.hpp"
#include "report/example_result.hpp"
#include "report/scratch_folder.hpp"

#include <limits>

#include <fmt/core.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace stakemine::report::answer_test {
namespace {

using testing::EndsWith;
using testing::HasSubstr;
using testing::StartsWith;

experiment::RunResult tested_result() {
  experiment::RunResult result = example_result();
  result.summary.test_rows = learning::TestRows{.count = 500, .most_frequent_class = 0.5};
  return result;
}

experiment::RunResult honest_result(double accuracy) {
  experiment::RunResult result = tested_result();
  result.summary.attack.reset();
  result.summary.test_accuracy = accuracy;
  return result;
}

TEST(FormatResult, GivesTheMarginOneDigit) {
  EXPECT_EQ(format_result("test_accuracy", 0.8812, 0.0123), "88 % ± 1");
  EXPECT_EQ(format_result("test_accuracy", 0.8812, 0.0031), "88.1 % ± 0.3");
  EXPECT_EQ(format_result("test_accuracy", 0.8812, 0.12), "88 % ± 12");
  EXPECT_EQ(format_result("test_accuracy", 0.8812, 0), "88.1 %") << "equal under every seed";
  EXPECT_EQ(format_result("virtual_time_s", 12.34, 0.2), "12.3 s ± 200 ms");
  EXPECT_EQ(format_result("virtual_time_s", 3660, 2000), "1 h 1 min ± 30 min");
  EXPECT_EQ(format_result("train_loss", 0.234), "0.234");
}

TEST(RunAnswer, ChoosesTheRuleThatWithstandsTheAttack) {
  const Answer answer = answer_of(tested_result());
  EXPECT_EQ(answer.text,
            "Choose `trimmed_mean`: accuracy 96 % ± 2 under this attack, compared with 40 % ± 4 for `mean`.");
  EXPECT_THAT(answer.basis, HasSubstr("500 test rows"));
}

TEST(RunAnswer, RecommendsAnotherRuleThanThatOfTheRun) {
  experiment::RunResult result = tested_result();
  result.summary.attack->baselines[0].test_accuracy = 0.3;
  result.summary.attack->baselines[2].test_accuracy = 0.9;
  EXPECT_THAT(answer_of(result).text, StartsWith("Choose `mean`: accuracy 90 %"));
}

TEST(RunAnswer, SeesNoDifferenceWhereThereIsNone) {
  experiment::RunResult result = tested_result();
  result.summary.attack->baselines[2].test_accuracy = 0.95;
  EXPECT_EQ(
      answer_of(result).text,
      "There is no clear difference in accuracy between `trimmed_mean` and `mean` under this attack: 96 % ± 2 for "
      "`trimmed_mean` and 95 % ± 2 for `mean`.");
  EXPECT_THAT(answer_of(result).basis, HasSubstr("Options tie if"));
}

TEST(RunAnswer, SaysThatNoRuleWithstandsTheAttack) {
  experiment::RunResult result = tested_result();
  result.summary.test_accuracy = result.summary.attack->baselines[0].test_accuracy = 0.5;
  EXPECT_THAT(answer_of(result).text,
              HasSubstr("Neither rule that was tried withstands this attack: accuracy 50 % ± 4 for `trimmed_mean`"));
  result.summary.attack->baselines[1].test_accuracy = 0.5;
  EXPECT_THAT(answer_of(result).text,
              EndsWith("The attack is not the cause: without attackers, the model learned nothing too."));
}

TEST(RunAnswer, StatesTheAccuracyWithoutAttack) {
  EXPECT_EQ(answer_of(honest_result(0.96)).text, "The model is right on 96 % ± 2 of new rows.");
  EXPECT_EQ(answer_of(honest_result(1)).text, "The model is right on 100 % (99.2 % to 100 %) of new rows.");
}

TEST(RunAnswer, SaysThatNothingWasLearned) {
  EXPECT_EQ(answer_of(honest_result(0.53)).text,
            "The model is no better than a guess: it is right on 53 % ± 4 of new rows, and always predicting the most "
            "frequent class is right on 50.0 %.");
  experiment::RunResult result = honest_result(0.53);
  result.summary.train_loss = std::numeric_limits<double>::infinity();
  EXPECT_THAT(answer_of(result).text, StartsWith("The training diverged"));
}

TEST(RunAnswer, DoesNotDenyAGainThatFewTestRowsCannotShow) {
  experiment::RunResult result = honest_result(0.65);
  result.summary.test_rows->count = 20;
  EXPECT_THAT(answer_of(result).text, StartsWith("The model is not clearly better than a guess"));
  result.summary.test_accuracy = 0.55;
  EXPECT_THAT(answer_of(result).text, StartsWith("The model is not clearly better than a guess"));
  result.summary.test_accuracy = result.summary.test_rows->most_frequent_class = 1;
  EXPECT_THAT(answer_of(result).text, HasSubstr("All test rows have one class"));
}

TEST(RunAnswer, DoesNotClearAnAttackThatMadeTheTrainingDiverge) {
  experiment::RunResult result = tested_result();
  std::vector<experiment::Baseline>& baselines = result.summary.attack->baselines;
  result.summary.test_accuracy = baselines[0].test_accuracy = 0.3;
  result.summary.train_loss = baselines[0].train_loss = 300;
  baselines[1].test_accuracy = 0.5;
  EXPECT_THAT(answer_of(result).text, EndsWith("Even without attackers, the model learned nothing."));
  result.summary.test_rows->count = 6;
  EXPECT_THAT(answer_of(result).text, HasSubstr("The test rows are too few to tell which rule withstands"));
}

TEST(RunAnswer, BeginsWithABackdoorThatNoRuleStops) {
  experiment::RunResult result = tested_result();
  std::vector<experiment::Baseline>& baselines = result.summary.attack->baselines;
  baselines[2].test_accuracy = 0.95;
  result.summary.attack->targeted_success_rate = baselines[0].targeted_success_rate = 0.98;
  baselines[2].targeted_success_rate = 1;
  EXPECT_THAT(
      answer_of(result).text,
      StartsWith("The success of the attack on the targeted rows is 98.0 % for `trimmed_mean` and 100 % for `mean`."));
  EXPECT_THAT(answer_of(result).basis, HasSubstr("includes the model's ordinary errors"));
  EXPECT_EQ(answer_target(result, 2).warning, "The attack succeeds on 98.0 % of the targeted rows.") << "in whatif";
}

TEST(RunAnswer, SaysThatAnAttackNeverHappened) {
  experiment::RunResult result = tested_result();
  experiment::Baseline& honest = result.summary.attack->baselines[1];
  honest.aggregation = "mean";
  honest.train_loss = result.summary.train_loss;
  EXPECT_THAT(answer_of(result).text, EndsWith("so this run does not test the rule."));
}

TEST(RunAnswer, WarnsOfForgedCommits) {
  experiment::RunResult result = honest_result(0.96);
  result.summary.quorum.emplace().forged = 2;
  EXPECT_THAT(answer_of(result).text, HasSubstr("Validators committed a forged aggregate in 2 rounds."));
}

TEST(RunAnswer, DoesNotCallPayAlikeIfAFewGetNothing) {
  experiment::RunResult result = many_miners(100);
  result.summary.test_accuracy = result.summary.train_loss = std::nullopt;
  result.summary.money.stakes_moved = true;
  result.summary.rewards = {.gini = 0.01, .hhi = 0.01, .nakamoto = 50};
  EXPECT_THAT(answer_of(result).text, StartsWith("All 100 miners are paid alike."));
  result.miners.reward.back() = 0;
  EXPECT_THAT(answer_of(result).text, StartsWith("50 of 100 miners get more than half"));
}

TEST(RunAnswer, WarnsIfVerificationRejectsManyCorrectUpdates) {
  experiment::RunResult result = honest_result(0.96);
  experiment::VerificationReport& checks = result.summary.verification.emplace();
  checks.results = 200;
  checks.right_rejected = 179;
  EXPECT_THAT(answer_of(result).text, EndsWith("Verification rejects 179 correct updates."));
  checks.right_rejected = 20;
  EXPECT_THAT(answer_of(result).text, EndsWith("of new rows."));
}

TEST(RunAnswer, NamesAGuessThatIsAsOftenRight) {
  experiment::RunResult result = honest_result(0.72);
  result.summary.test_rows->most_frequent_class = 0.71;
  learning::ClassifierScores& scores = result.summary.scores.emplace();
  scores.positive = "ill";
  scores.classes.push_back({.name = "ill", .rows = 145, .figures = {}, .predicted = {}});
  scores.figures.auc = 0.8;
  EXPECT_THAT(answer_of(result).text, HasSubstr("of new rows (always predicting the most frequent class: 71.0 %)"));
}

TEST(RunAnswer, JudgesARareOutcomeByItsAuc) {
  experiment::RunResult result = honest_result(0.94);
  result.summary.test_rows->most_frequent_class = 0.94;
  learning::ClassifierScores& scores = result.summary.scores.emplace();
  scores.positive = "died";
  scores.classes.push_back({.name = "died", .rows = 30, .figures = {}, .predicted = {}});
  scores.figures.auc = 0.8;  // The standard error is 0.049.
  EXPECT_THAT(answer_of(result).text, HasSubstr("risk of \"died\" with an AUC of 0.8 ± 0.1"));
  scores.figures.auc = 0.58;
  EXPECT_THAT(answer_of(result).text, StartsWith("The model is no better than a guess"));
}

TEST(RunAnswer, StatesRefusedRounds) {
  experiment::RunResult result = honest_result(0.96);
  result.summary.rounds_without_update = 1;
  EXPECT_EQ(answer_of(result).text,
            "The model is right on 96 % ± 2 of new rows. In 1 of 3 rounds the model did not change.");
  result.summary.rounds_without_update = 3;
  result.summary.last_refusal = "too much weight is hostile";
  EXPECT_EQ(answer_of(result).text,
            "The model learned nothing, because it never changed in 3 rounds: too much weight is hostile.");
}

TEST(RunAnswer, SaysThatDishonestyPays) {
  experiment::RunResult result = honest_result(0.96);
  result.summary.money.groups = {{"honest", 0.9, 0.75}, {"lazy", 0.1, 0.25}};
  EXPECT_THAT(answer_of(result).text, EndsWith("`lazy` earns 3.0 times as much as the others for the same computing."));
  result.summary.money.groups = {{"honest", 1, 0.8}, {"copiers", 0, 0.2}};
  EXPECT_THAT(answer_of(result).text, EndsWith("`copiers` gets 20.0 % of the pay without computing."));
  for (const double honest_pay : {0.78, 0.95}) {
    result.summary.money.groups = {{"honest", 0.8, honest_pay}, {"lazy", 0.2, 1 - honest_pay}};
    EXPECT_EQ(answer_of(result).text, answer_of(honest_result(0.96)).text);
  }
}

TEST(RunAnswer, ExistsWithoutAModelAndWithoutRounds) {
  experiment::RunResult result;
  EXPECT_EQ(answer_of(result).text, "No round was finished, so there is no result.");
  result.summary.rounds = 2;
  result.summary.miners = 5;
  result.summary.virtual_time_s = 3;
  EXPECT_EQ(answer_of(result).text, "A round takes 1.5 s for 5 miners.");
  result.summary.work_total = 10'000;
  result.summary.faults.emplace().lost_shards = 1'004;
  EXPECT_EQ(answer_of(result).text, "A round takes 1.5 s for 5 miners, with 10.04 % of the shards lost.");
}

ScaleReport scale_report(const std::string& miners) {
  const study::ScaleStudy study{
      experiment::read_config_text(
          R"({"seed": 1, "rounds": 1, "allocation": "largest_remainder", "miners": )" + miners +
              R"(, "task": {"type": "synthetic", "shards_per_miner": 1, "shard_work": "1 Gflop"}})",
          "net.json"),
      {.nodes = {10}, .threads = {1}, .repetitions = 1}};
  study::Journal journal = study::Journal::in_memory();
  EXPECT_TRUE(study::run_study(study, study::check_cells(study), journal, {}));
  study::search_limits(study, journal, {});
  return make_scale_report(study, journal.records());
}

// One miner receives and computes all ten shards in 10.248 s. With one shard each, a round takes 1.068 s.
TEST(ScaleAnswer, NamesTheBottleneckAndWhatItsRemovalBrings) {
  EXPECT_EQ(answer_of(scale_report(R"([{"count": 9, "stake": 1}, {"count": 1, "stake": 1e6}])")).text,
            "A round of 10 nodes takes 10.2 s. Unequal stake holds this network back. With "
            "`/allocation/weighting=equal`, 10 nodes are 9.6 times as fast.");
}

TEST(ScaleAnswer, NamesNoneIfThereIsNone) {
  EXPECT_THAT(answer_of(scale_report(R"([{"count": 10, "speed": "100 Mflop/s"}])")).text,
              StartsWith("A round of 10 nodes takes 10.1 s. No single limit holds this network back."));
}

TEST(FormatEstimate, NeverSuggestsANegativeTime) {
  EXPECT_EQ(format_estimate("virtual_time_s", 12, statistics::Interval{3, 40}), "12 s (3 s to 40 s)");
}

TEST(JudgeLoss, ToleratesATenthUnlessTheUserHasAnotherLimit) {
  using enum experiment::Loss;
  using experiment::judge_loss;
  EXPECT_EQ(judge_loss(0.01), negligible);
  EXPECT_EQ(judge_loss((0.1 + 0.1 + 0.1) / 3), tolerated);
  EXPECT_EQ(judge_loss(0.1001), excessive);
  const auto limit = [](const char* text) {
    return std::vector{config::parse_condition(text, config::Dimension::share).value()};
  };
  EXPECT_EQ(judge_loss(0.3, limit("lost_share <= 30 %")), tolerated);
  EXPECT_EQ(judge_loss(0.05, limit("lost_share < 2 %")), excessive);
  EXPECT_EQ(judge_loss(0.3, limit("lost_share >= 0")), excessive);
  EXPECT_EQ(judge_loss(0.3, limit("test_accuracy <= 1")), excessive);
}

TEST(JudgeLoss, ConcernsEveryTimeAndSizeThatShouldBeSmall) {
  for (const ResultFigure& figure : result_figures()) {
    if (figure.better != Better::lower || (figure.unit != FigureUnit::seconds && figure.unit != FigureUnit::bytes))
      continue;
    EXPECT_TRUE(experiment::gains_from_loss(figure.path)) << figure.path;
  }
  EXPECT_FALSE(experiment::gains_from_loss("test_accuracy"));
}

TEST(ComparisonAnswer, JudgesAccuracyTimeAndSeeds) {
  std::vector<StoredRun> runs(2);
  const std::vector<std::string> names{"a", "b"};
  for (StoredRun& run : runs) run.config = config::Value::make_object({{"seed", 1}});
  EXPECT_EQ(answer_of(runs, names).text, "These runs are the same: every event in them is equal.");
  for (StoredRun& run : runs) run.result.summary.rounds = run.result.summary.work_total = 1;
  runs[0].result.summary.digest = "0";
  runs[0].result.summary.virtual_time_s = 10;
  runs[1].result.summary.virtual_time_s = 10.0001;
  runs[1].config = config::Value::make_object({{"seed", 1}, {"aggregation", "krum"}});
  for (StoredRun& run : runs) run.directory = "run";
  EXPECT_THAT(names_of(runs), testing::ElementsAre("no aggregation", "aggregation krum"));
  EXPECT_EQ(answer_of(runs, names).text, "All of these runs take the same simulated time, to 1 %: 10 s.");
  runs[1].result.summary.virtual_time_s = 20;
  EXPECT_THAT(answer_of(runs, names).text, StartsWith("The fastest run is `a`, with 10 s"));
  runs[0].result.summary.work_total = 4;
  runs[1].result.summary.work_total = 40;
  EXPECT_THAT(answer_of(runs, names).text, StartsWith("Only `b` counts: it takes 20 s. `a` takes 10 s, but does over"));
  runs[1].config = config::Value::make_object({{"seed", 1}, {"miners", 10}});
  EXPECT_THAT(answer_of(runs, names).text, EndsWith("does less work in a round: 4 shards, compared with 40."));
  runs[1].config = config::Value::make_object({{"seed", 1}, {"aggregation", "krum"}});
  runs[0].result.summary.work_total = 40;
  runs[1].result.summary.rounds = 5;
  EXPECT_THAT(answer_of(runs, names).text, StartsWith("The fastest run is `a`, with 10 s (1 round)"));
  runs[1].result.summary.train_loss = 1;
  EXPECT_THAT(answer_of(runs, names).text, EndsWith("Only the time is compared: the runs have no common measure."));
  for (StoredRun& run : runs) {
    run.result.summary.test_rows = learning::TestRows{.count = 1000};
    run.result.summary.test_accuracy = 0.9;
  }
  EXPECT_THAT(answer_of(runs, names).text,
              StartsWith("There is no clear difference in accuracy between `a` and `b`: 90 %"));
  runs[1].result.summary.test_accuracy = 0.8;
  EXPECT_THAT(answer_of(runs, names).text,
              StartsWith("Choose `a`: accuracy 90 % ± 2, compared with 80 % ± 3 for `b`."));
  runs[1].config = config::Value::make_object({{"seed", 1}, {"privacy", config::Value::make_object({{"budget", 1}})}});
  EXPECT_THAT(answer_of(runs, names).text, EndsWith("circumstances (`/privacy/budget`), so none is recommended."));
  runs[1].config = config::Value::make_object({{"seed", 2}});
  EXPECT_THAT(answer_of(runs, names).text,
              StartsWith("These runs differ only in their seed. Their mean accuracy is 85.0 %"));
}

TEST(ComparisonAnswer, SeesABackdoor) {
  std::vector<StoredRun> runs(2);
  const auto answer = [&](double first, double second) {
    for (std::size_t index = 0; index < runs.size(); ++index) {
      runs[index].config = config::Value::make_object({{"aggregation", index == 0 ? "mean" : "krum"}});
      runs[index].result = tested_result();
      runs[index].result.summary.digest = std::to_string(index);
      runs[index].result.summary.attack->targeted_success_rate = index == 0 ? first : second;
    }
    return answer_of(runs, {"a", "b"}).text;
  };
  EXPECT_EQ(answer(1, 0.1),
            "Choose `b`: the attack succeeds on 10.0 % of the targeted rows, compared with 100 % for `a`.");
  EXPECT_THAT(answer(0.95, 1), HasSubstr("The attack succeeds on 95.0 % to 100 % of the targeted rows."));
}

TEST(StressAnswer, StatesWhetherTheInvariantsHeld) {
  StressReport report;
  EXPECT_THAT(answer_of(report).text, StartsWith("The test ended before"));
  stress::StressCell& cell = report.cells.emplace_back();
  cell.messages = 1000;
  cell.messages_a_second = 2000;
  cell.outcomes = {{.invariant = {}, .checks = 5, .examples = {}}};
  EXPECT_EQ(answer_of(report).text,
            "The engine passed: 1 invariant held for 1,000 messages. It delivered up to 2,000 messages per second.");
  cell.queues.emplace().dropped = 70;
  EXPECT_THAT(answer_of(report).text, EndsWith(" Full mailboxes dropped 70 messages, as their policy allows."));
  cell.queues.reset();
  cell.outcomes.front().broken = 1;
  EXPECT_EQ(answer_of(report).text, "The engine failed. These invariants were violated: no message lost.");
}

}  // namespace
}  // namespace stakemine::report::answer_test

// SPDX-License-Identifier: Apache-2.0

#include "stakemine/experiment/simulate.hpp"
#include "stakemine/report/scale_report.hpp"
#include "stakemine/report/stress_report.hpp"

#include "report/answer/choice.hpp"
#include "report/answer/comparison.hpp"
#include "report/answer/findings_of.hpp"
#include "report/example_result.hpp"
#include "report/scratch_folder.hpp"
#include "report/store/result_figures.hpp"
#include "report/text/wording.hpp"

#include <limits>

#include <fmt/core.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace stakemine::report::answer_test {
namespace {

using testing::AllOf;
using testing::ContainsRegex;
using testing::ElementsAre;
using testing::EndsWith;
using testing::HasSubstr;
using testing::Not;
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

std::string with_margin(std::string_view path, double value, double margin) {
  return number_cell(path, value, statistics::Interval{value - margin, value + margin}).text;
}

TEST(FormatResult, GivesTheMarginOneDigit) {
  EXPECT_EQ(with_margin("test_accuracy", 0.8812, 0.0123), "88 % ± 1");
  EXPECT_EQ(with_margin("test_accuracy", 0.8812, 0.0031), "88.1 % ± 0.3");
  EXPECT_EQ(with_margin("test_accuracy", 0.7812, 0.12), "78 % ± 12");
  EXPECT_EQ(with_margin("test_accuracy", 0.8812, 0), "88.1 %") << "equal under every seed";
  EXPECT_EQ(with_margin("virtual_time_s", 12.34, 0.2), "12.3 s ± 0.2 s");
  EXPECT_EQ(with_margin("virtual_time_s", 3660, 2000), "61 min ± 30 min");
  EXPECT_EQ(format_result("train_loss", 0.234), "0.234");
}

TEST(RunAnswer, ComparesTheRulesAndDoesNotAdviseThatOfTheRun) {
  EXPECT_THAT(printed(tested_result()), AllOf(HasSubstr("(this run) yes 96.0 % trimmed_mean no 97.0 % mean yes 40.0 %"),
                                              HasSubstr("test rows 500")));
  EXPECT_THAT(findings_of(tested_result()).answer().text, StartsWith("Accuracy 96.0 %"));
}

TEST(RunAnswer, RecommendsAnotherRuleThanThatOfTheRun) {
  experiment::RunResult result = tested_result();
  result.summary.attack->baselines[0].test_accuracy = 0.3;
  result.summary.attack->baselines[2].test_accuracy = 0.9;
  result.summary.attack->baselines[2].changes = {"/aggregation=mean"};
  EXPECT_THAT(findings_of(result).answer().text, HasSubstr("`mean`, accuracy 90.0 %"));
}

TEST(RunAnswer, SeesNoDifferenceWhereThereIsNone) {
  experiment::RunResult result = tested_result();
  result.summary.attack->baselines[2].test_accuracy = 0.97;
  result.summary.attack->baselines[2].changes = {"/aggregation=mean"};
  EXPECT_THAT(findings_of(result).answer().text, StartsWith("Accuracy 96.0 %"));
}

TEST(RunAnswer, SaysThatNoRuleWithstandsTheAttack) {
  experiment::RunResult result = tested_result();
  result.summary.test_accuracy = result.summary.attack->baselines[0].test_accuracy = 0.5;
  EXPECT_THAT(printed(result), HasSubstr("yes 50.0 % learned nothing trimmed_mean no 97.0 % mean yes 40.0 %"));
  EXPECT_EQ(findings_of(result).answer().text, "The model is no better than a guess.");
  result.summary.attack->baselines[1].test_accuracy = 0.5;
  EXPECT_THAT(printed(result), HasSubstr("trimmed_mean no 50.0 % learned nothing"));
}

TEST(RunAnswer, StatesTheAccuracyWithoutAttack) {
  EXPECT_THAT(printed(honest_result(0.96)), HasSubstr("accuracy 96.0 % (95 % CI 93.9 % to 97.4 %"));
  EXPECT_THAT(printed(honest_result(1)), HasSubstr("accuracy 100 % (95 % CI 99.2 % to 100 %"));
}

TEST(RunAnswer, SaysThatNothingWasLearned) {
  EXPECT_THAT(printed(honest_result(0.53)), ContainsRegex("no better than a guess.*accuracy 53.0 %.*majority-class baseline 50.0 %"));
  experiment::RunResult result = honest_result(0.53);
  result.summary.train_loss = std::numeric_limits<double>::infinity();
  EXPECT_THAT(findings_of(result).answer().text, StartsWith("The training diverged"));
}

TEST(RunAnswer, DoesNotDenyAGainThatFewTestRowsCannotShow) {
  experiment::RunResult result = honest_result(0.65);
  result.summary.test_rows->count = 20;
  EXPECT_THAT(findings_of(result).answer().text, StartsWith("The model is not clearly better than a guess"));
  result.summary.test_accuracy = 0.55;
  EXPECT_THAT(findings_of(result).answer().text, StartsWith("The model is not clearly better than a guess"));
  result.summary.test_accuracy = result.summary.test_rows->most_frequent_class = 1;
  EXPECT_THAT(findings_of(result).answer().basis, HasSubstr("All test rows have one class"));
}

TEST(RunAnswer, DoesNotClearAnAttackThatMadeTheTrainingDiverge) {
  experiment::RunResult result = tested_result();
  std::vector<experiment::Baseline>& baselines = result.summary.attack->baselines;
  result.summary.test_accuracy = baselines[0].test_accuracy = 0.3;
  result.summary.train_loss = baselines[0].train_loss = 300;
  baselines[1].test_accuracy = 0.5;
  EXPECT_THAT(printed(result), HasSubstr("yes 30.0 % diverged trimmed_mean no 50.0 % learned nothing"));
  result.summary.test_rows->count = 6;
  EXPECT_THAT(printed(result), HasSubstr("no 50.0 % is not clearly better than a guess"));
}

TEST(RunAnswer, ShowsABackdoorThatNoRuleStops) {
  experiment::RunResult result = tested_result();
  std::vector<experiment::Baseline>& baselines = result.summary.attack->baselines;
  baselines[2].test_accuracy = 0.95;
  result.summary.attack->targeted_success_rate = baselines[0].targeted_success_rate = 0.98;
  baselines[2].targeted_success_rate = 1;
  EXPECT_THAT(findings_of(result).answer().text, HasSubstr("success of the attack 98.0 %"));
  EXPECT_THAT(printed(result), ContainsRegex("yes 96.0 % 98.0 %.* mean yes 95.0 % 100 %"));
  EXPECT_THAT(findings_of(result).texts({FindingRank::warning, FindingRank::story}),
              testing::Contains(HasSubstr("includes the model's ordinary errors")));
}

TEST(RunAnswer, SaysThatAnAttackNeverHappened) {
  experiment::RunResult result = tested_result();
  experiment::Baseline& honest = result.summary.attack->baselines[1];
  honest.aggregation = "mean";
  honest.train_loss = result.summary.train_loss;
  EXPECT_THAT(findings_of(result).answer().basis, HasSubstr("the rule is not tested"));
}

TEST(RunAnswer, WarnsOfForgedCommits) {
  experiment::RunResult result = honest_result(0.96);
  result.summary.quorum.emplace().forged = 2;
  EXPECT_THAT(findings_of(result).answer().text, HasSubstr("forged rounds 2"));
  EXPECT_THAT(findings_of(result).answer().basis, HasSubstr("In 2 of 3 rounds, validators committed a forged aggregate"));
}

TEST(RunAnswer, ShowsALargeMinerThatGetsNothing) {
  experiment::RunResult result = many_miners(100);
  result.summary.test_accuracy = result.summary.train_loss = std::nullopt;
  result.summary.money.stakes_moved = true;
  result.summary.rewards = {.gini = 0.01, .hhi = 0.01, .nakamoto = 50};
  EXPECT_THAT(printed(result), HasSubstr("rewards Gini coefficient 0.01, Nakamoto coefficient 50"));
  result.miners.reward.back() = 0;
  EXPECT_THAT(printed(result), HasSubstr("stake work pay miner 99 2.0 % 1.0 % 0 %"));
}

TEST(RunAnswer, WarnsIfVerificationRejectsManyCorrectUpdates) {
  experiment::RunResult result = honest_result(0.96);
  experiment::VerificationReport& checks = result.summary.verification.emplace();
  checks.results = 200;
  checks.right_rejected = 179;
  EXPECT_THAT(findings_of(result).answer().basis, HasSubstr("rejected 179 of 200 updates"));
  checks.right_rejected = 20;
  EXPECT_EQ(findings_of(result).answer().basis, "");
}

TEST(RunAnswer, NamesAGuessThatIsAsOftenRight) {
  experiment::RunResult result = honest_result(0.72);
  result.summary.test_rows->most_frequent_class = 0.71;
  learning::ClassifierScores& scores = result.summary.scores.emplace();
  scores.positive = "ill";
  scores.classes.push_back({.name = "ill", .rows = 145, .figures = {}, .predicted = {}});
  scores.figures.auc = 0.8;
  EXPECT_THAT(printed(result), ContainsRegex("72.0 %.*71.0 %"));
}

TEST(RunAnswer, JudgesARareOutcomeByItsAuc) {
  experiment::RunResult result = honest_result(0.94);
  result.summary.test_rows->most_frequent_class = 0.94;
  learning::ClassifierScores& scores = result.summary.scores.emplace();
  scores.positive = "died";
  scores.classes.push_back({.name = "died", .rows = 30, .figures = {}, .predicted = {}});
  result.summary.metrics.resize(std::max(result.summary.metrics.size(), protocol::MetricId{"test_auc"}.index() + 1));
  result.summary.metrics[protocol::MetricId{"test_auc"}.index()] = 0.8;
  scores.figures.auc = 0.8;  // The standard error is 0.049.
  EXPECT_THAT(printed(result), ContainsRegex(R"(AUC 0.80* \(95 % CI 0.[67][0-9]* to 0.[89].*of "died")"));
  scores.figures.auc = 0.58;
  EXPECT_THAT(findings_of(result).answer().text, StartsWith("The model is no better than a guess"));
}

TEST(RunAnswer, StatesRefusedRounds) {
  experiment::RunResult result = honest_result(0.96);
  result.summary.rounds_without_update = 1;
  EXPECT_EQ(findings_of(result).answer().basis, "In 1 of 3 rounds, the model did not change.");
  result.summary.rounds_without_update = 3;
  result.summary.last_refusal = "too much weight is hostile";
  EXPECT_EQ(findings_of(result).answer().text, "The model learned nothing, because it never changed: too much weight is hostile.");
}

TEST(RunAnswer, ShowsThatDishonestyPays) {
  experiment::RunResult result = honest_result(0.96);
  result.summary.money.groups = {{"clinics", 0.9, 0.75}, {"sybils", 0.1, 0.25}};
  EXPECT_THAT(printed(result),
              HasSubstr("stake work pay clinics 3 80.0 % 90.0 % 75.0 % sybils 1 20.0 % 10.0 % 25.0 %"));
  result.summary.money.groups = {{"clinics", 1, 0.8}, {"sybils", 0, 0.2}};
  EXPECT_THAT(printed(result), HasSubstr("sybils 1 20.0 % 0 % 20.0 %"));
}

TEST(RunAnswer, ExistsWithoutAModelAndWithoutRounds) {
  experiment::RunResult result;
  EXPECT_EQ(findings_of(result).answer().text, "No round was finished, so there is no result.");
  result.summary.rounds = 2;
  result.summary.miners = 5;
  result.summary.virtual_time_s = 3;
  EXPECT_EQ(findings_of(result).answer().text, "Round time 1.5 s");
  result.summary.work_total = 10'000;
  result.summary.faults.emplace().lost_shards = 1'004;
  EXPECT_EQ(findings_of(result).answer().text, "Round time 1.5 s, lost work 10.0 %");
}

ScaleReport scale_report(const std::string& miners, std::size_t missing_runs = 0) {
  const study::ScaleStudy study{
      experiment::read_config_text(
          R"({"seed": 1, "rounds": 1, "allocation": "largest_remainder", "miners": )" + miners +
              R"(, "network": {"tcp": false},
              "task": {"type": "synthetic", "shards_per_miner": 1, "shard_work": "1 Gflop", "shard_size": "250 kB"}})",
          "net.json"),
      {.nodes = {10}, .threads = {1}, .repetitions = 1}};
  study::Journal journal = study::Journal::in_memory();
  EXPECT_TRUE(study::run_study(study, study::check_cells(study), journal, {}));
  study::search_limits(study, journal, {});
  std::vector<study::TrialRecord> records = journal.records();
  records.resize(records.size() - missing_runs);
  return make_scale_report(study, records);
}

// One miner receives and computes all ten shards in 10.248 s. With one shard each, a round takes 1.068 s.
TEST(ScaleAnswer, NamesTheBottleneckAndWhatItsRemovalBrings) {
  const ScaleReport report = scale_report(R"([{"count": 9, "stake": 1}, {"count": 1, "stake": 1e6}])");
  EXPECT_THAT(findings_of(report).answer().text, ContainsRegex(R"(as written: 10.2 s.*Bottleneck.*unequal stake \(9.6×)"));
  EXPECT_THAT(findings_of(report).texts({FindingRank::detail}),
              testing::Contains(ContainsRegex("option equal work.*gain 9.6×.*/allocation/weighting=equal")));
}

TEST(ScaleAnswer, NamesNoBottleneckBeforeTheSearchHasEnded) {
  const ScaleReport report = scale_report(R"([{"count": 9, "stake": 1}, {"count": 1, "stake": 1e6}])", 1);
  EXPECT_FALSE(report.limits.empty());
  EXPECT_THAT(findings_of(report).answer().text, testing::Not(testing::HasSubstr("Bottleneck")));
}

TEST(ScaleAnswer, NamesNoneIfThereIsNone) {
  EXPECT_EQ(findings_of(scale_report(R"([{"count": 10, "speed": "100 Mflop/s"}])")).answer().text,
            "Decision: 10 nodes, 10.1 s a round, as written.");
}

TEST(FormatEstimate, NeverSuggestsANegativeTime) {
  EXPECT_EQ(number_cell("virtual_time_s", 12, statistics::Interval{3, 40}).text, "12 s (3 to 40)");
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
  const auto rows = [&] { return findings_of(runs, names).texts({FindingRank::line}); };
  for (StoredRun& run : runs) run.config = config::Value::make_object({{"seed", 1}});
  EXPECT_EQ(findings_of(runs, names).answer().text, "These runs are the same: every event in them is equal.");
  for (StoredRun& run : runs) run.result.summary.rounds = run.result.summary.work_total = 1;
  runs[0].result.summary.digest = "0";
  runs[0].result.summary.virtual_time_s = 10;
  runs[1].result.summary.virtual_time_s = 10.0001;
  runs[1].config = config::Value::make_object({{"seed", 1}, {"aggregation", "krum"}});
  for (StoredRun& run : runs) run.directory = "run";
  EXPECT_THAT(names_of(runs), ElementsAre("no aggregation", "aggregation krum"));
  EXPECT_EQ(findings_of(runs, names).answer().text, "Lowest round time: `a`, 10 s; tied with `b`.");
  runs[1].result.summary.virtual_time_s = 20;
  EXPECT_EQ(findings_of(runs, names).answer().text, "Lowest round time: `a`, 10 s.");
  runs[0].result.summary.useful_shards = 4;
  runs[1].result.summary.useful_shards = 40;
  EXPECT_THAT(findings_of(runs, names).answer().text, EndsWith("with the most useful work: `b`, 20 s."));
  runs[1].config = config::Value::make_object({{"seed", 1}, {"miners", 10}});
  EXPECT_THAT(rows(), ElementsAre(HasSubstr("useful work 4,"), HasSubstr("useful work 40,")));
  runs[1].config = config::Value::make_object({{"seed", 1}, {"aggregation", "krum"}});
  runs[0].result.summary.useful_shards = 8;
  runs[1].result.summary.rounds = 5;
  EXPECT_EQ(findings_of(runs, names).answer().text, "Lowest round time: `b`, 4 s.") << "the rounds do equal work";
  EXPECT_THAT(rows(), ElementsAre(HasSubstr("rounds 1,"), HasSubstr("rounds 5,")));
  runs[1].result.summary.train_loss = 1;
  EXPECT_THAT(findings_of(runs, names).answer().text, StartsWith("Lowest round time")) << "no other measure is common";
  for (StoredRun& run : runs) {
    run.result.summary.test_rows = learning::TestRows{.count = 1000};
    run.result.summary.test_accuracy = 0.9;
  }
  EXPECT_THAT(findings_of(runs, names).answer().text,
              AllOf(StartsWith("Highest accuracy: `a`, 90.0 %"), EndsWith("tied with `b`.")));
  runs[1].result.summary.test_accuracy = 0.88;
  EXPECT_THAT(findings_of(runs, names).answer().text, EndsWith("undecided against `b`."));
  runs[1].result.summary.test_accuracy = 0.8;
  EXPECT_EQ(findings_of(runs, names).answer().text, "Highest accuracy: `a`, 90.0 %, but round time 10 s (`b`: 4 s).");
  runs[0].result.summary.privacy.emplace().epsilon = 8;
  runs[1].result.summary.privacy.emplace().epsilon = 1;
  EXPECT_THAT(findings_of(runs, names).answer().text, HasSubstr("epsilon 8 (`b`: 1)"));
  runs[1].config = config::Value::make_object({{"seed", 2}});
  EXPECT_THAT(findings_of(runs, names).answer().text, StartsWith("Mean accuracy of 2 seeds: 85.0 %"));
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
    return findings_of(runs, {"a", "b"}).answer().text;
  };
  EXPECT_THAT(answer(1, 0.1), HasSubstr("but success of the attack 100 % (`b`: 10.0 %)"));
  EXPECT_THAT(answer(0.95, 1), Not(HasSubstr("but")));
  EXPECT_THAT(findings_of(runs, {"a", "b"}).texts({FindingRank::line}),
              ElementsAre(HasSubstr("success of the attack 95.0 %"), HasSubstr("success of the attack 100 %")));
}

TEST(StressAnswer, NamesTheFastestNumberOfThreads) {
  StressReport report;
  for (const auto& [threads, rate] : {std::pair{1U, 100.0}, {2U, 300.0}, {4U, 200.0}}) {
    stress::StressCell& cell = report.cells.emplace_back();
    cell.nodes = 10;
    cell.threads = threads;
    cell.messages_a_second = rate;
  }
  const auto lines = [&] { return findings_of(report).texts({FindingRank::line}); };
  EXPECT_THAT(lines(), testing::Contains(HasSubstr("2 threads for 10 nodes, 1.50× the rate of 4 threads; that may be")));
  for (stress::StressCell& cell : report.cells)
    for (const double noise : {-1, 0, 1}) cell.repetitions.emplace_back().messages_a_second = cell.messages_a_second + noise;
  EXPECT_THAT(lines(), Not(testing::Contains(HasSubstr("chance"))));
}

TEST(StressAnswer, StatesWhetherTheInvariantsHeld) {
  StressReport report;
  EXPECT_EQ(findings_of(report).answer().text, "Nothing was checked.");
  stress::StressCell& cell = report.cells.emplace_back();
  cell.messages = 1000;
  cell.messages_a_second = 2000;
  cell.outcomes = {{.invariant = {}, .checks = 5, .examples = {}}};
  EXPECT_EQ(findings_of(report).answer().text, "The engine passed: 1 invariant held for 1,000 messages.");
  EXPECT_THAT(findings_of(report).texts({FindingRank::line}), testing::Contains(HasSubstr("messages/s 2,000")));
  cell.queues.emplace().dropped = 70;
  EXPECT_THAT(findings_of(report).answer().basis, HasSubstr("Full mailboxes dropped"));
  cell.queues.reset();
  cell.outcomes.front().broken = 1;
  EXPECT_EQ(findings_of(report).answer().text, "The engine failed. These invariants were violated: no message lost.");
}

}  // namespace
}  // namespace stakemine::report::answer_test

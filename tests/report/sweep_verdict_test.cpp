// SPDX-License-Identifier: Apache-2.0
/// Judges sweeps whose runs have made-up values.
#include "stakemine/report/sweep_report.hpp"

#include "report/answer/findings_of.hpp"
#include "report/answer/verdicts.hpp"
#include "report/scratch_folder.hpp"
#include "study/runs/run_view.hpp"

#include <fmt/core.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace stakemine::report::sweep_verdict_test {
namespace {

using testing::AllOf;
using testing::ContainsRegex;
using testing::HasSubstr;
using testing::Not;

constexpr const char* kRules =
    R"({"name": "rule", "pointer": "/aggregation", "values": ["mean", "coordinate_median"]})";
constexpr const char* kHubs =
    R"({"name": "hub", "pointer": "/network/hub/bandwidth", "values": ["1 Gbit/s", "2 Gbit/s"]})";
constexpr const char* kAllocations = R"({"pointer": "/allocation", "values": ["webster", "adams", "dean"]})";

struct Grid {
  std::string axes;
  std::vector<std::vector<std::optional<double>>> values;  // [cells][seeds]
  std::string metric = "test_accuracy";
  std::vector<double> attack_success{};  // [cells]
};

// Returns the verdict, followed by the table.
std::string judged(const Grid& grid) {
  const ScratchFolder folder;
  write_text(folder.path() / "base.json", R"({"seed": 1, "rounds": 1, "task": "synthetic", "miners": [{"count": 4}]})");
  write_text(folder.path() / "sweep.json",
             fmt::format(R"({{"base": "base.json", "metrics": ["{}"], "repetitions": {}, "axes": [{}]}})", grid.metric,
                         grid.values.front().size(), grid.axes));
  const study::Sweep sweep{study::read_sweep_config(folder.path() / "sweep.json")};
  std::vector<study::TrialRecord> records(sweep.trial_count());
  for (std::uint64_t index = 0; index < records.size(); ++index) {
    const study::Trial trial = sweep.trial(index);
    records[index].trial = index;
    study::store_figure(records[index].figures, study::stored_name(sweep.sweep_config().metrics.front()),
                        grid.values[trial.cell][trial.repetition]);
    if (!grid.attack_success.empty())
      records[index].key_figures = {{"attack/targeted_success_rate", grid.attack_success[trial.cell]}};
  }
  const SweepReport report = make_sweep_report(sweep, {grid.metric}, std::move(records));
  return findings_of(report).answer().text + "\n" + first_table_text(findings_of(report));
}

TEST(SweepVerdict, PairsTheSeedsAndChoosesAmongRulesButNotAmongNetworks) {
  Grid grid{kRules, {{0.6, 0.7, 0.8}, {0.65, 0.75, 0.85}}};
  EXPECT_THAT(judged(grid), AllOf(HasSubstr(": `coordinate_median`, 75"), Not(HasSubstr("undecided"))));
  grid.axes = kHubs;
  EXPECT_THAT(judged(grid), AllOf(ContainsRegex("from 70.* to 75"), Not(HasSubstr("best"))));
}

TEST(SweepVerdict, NamesTheSettingInWhichAnotherOptionIsBetter) {
  EXPECT_THAT(judged({fmt::format("{}, {}", kRules, kHubs), {{0.8}, {0.3}, {0.7}, {0.9}}}),
              ContainsRegex("on average: `coordinate_median`, 80.0 %.*: `rule = mean, hub = 1 Gbit/s`"));
}

TEST(SweepVerdict, NamesTheBestCombinationAlthoughItsRuleIsWorseOnAverage) {
  EXPECT_THAT(judged({fmt::format("{}, {}", kRules, kAllocations), {{0.2}, {0.9}, {0.1}, {0.895}, {0.7}, {0.8}}}),
              ContainsRegex(": `rule = mean, allocation = adams`.*tied.*coordinate_median, allocation = webster"));
}

TEST(SweepVerdict, DoesNotCallNoiseATie) {
  EXPECT_THAT(judged({kAllocations, {{0.89, 0.9, 0.88}, {0.5, 0.9, 0.7}, {0.82, 0.83, 0.81}}}),
              AllOf(ContainsRegex(": `webster`.*undecided against `adams`: use more seeds"), Not(HasSubstr("tie"))));
  EXPECT_THAT(judged({kHubs, {{0.8, 0.7, 0.8}, {0.7, 0.8, 0.7}}}), HasSubstr("no clear difference"));
}

TEST(SweepVerdict, ShowsNoMeanOfTheRunsThatReachedTheTarget) {
  EXPECT_THAT(judged({kRules, {{1.25, {}, {}}, {4, 4, 4}}, "time_to_target_s"}),
              AllOf(HasSubstr("`coordinate_median`, 4 s"), HasSubstr("reached in 1 of 3"), Not(HasSubstr("1.25"))));
  EXPECT_THAT(judged({kRules, {{1.25, {}, {}}, {4, 4, {}}}, "time_to_target_s"}),
              AllOf(ContainsRegex("`coordinate_median`[^.]*in 2 of 3"), Not(HasSubstr("4 s"))));
}

TEST(SweepVerdict, NamesTheBackdoorThatTheMostAccurateRuleAdmits) {
  EXPECT_THAT(judged({kRules, {{0.95}, {0.9}}, "test_accuracy", {0.97, 0.09}}),
              ContainsRegex("`mean` .as in the config., 95.0 %, but [a-z' ]+ 97.0 % .`coordinate_median`: 9.0 %"));
}

}  // namespace
}  // namespace stakemine::report::sweep_verdict_test

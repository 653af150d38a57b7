// SPDX-License-Identifier: Apache-2.0
// Tests the climb of `scale`, and its choice of finalists, on tables of round times. Nothing is simulated.
#include "study/scale/decide/climb.hpp"

#include "stakemine/experiment/config.hpp"

#include "study/scale/decide/finalists.hpp"

#include <algorithm>
#include <functional>
#include <map>
#include <vector>

#include <gtest/gtest.h>

namespace stakemine::study::climb_test {
namespace {

// A design that has all these values takes so many times as long.
struct Effect {
  NamedValues values;
  double factor = 1;
};

bool has_values(const AppliedDesign& design, const NamedValues& values) {
  return std::ranges::all_of(values, [&](const NamedValue& wanted) {
    return std::ranges::any_of(design.entries, [&](const AppliedDesign::Entry& entry) {
      return entry.setting == wanted.setting && entry.value.name == wanted.value;
    });
  });
}

class TableOfTimes final : public Screening {
 public:
  explicit TableOfTimes(const ScaleStudy& study) : Screening(study, study.sizes().back(), Budget{study, 0}) {}

  SettingMenu* menu(std::uint64_t nodes) override {
    if (menus_.contains(nodes)) return &menus_.at(nodes);
    const experiment::ExperimentConfig config = base_of_size(study(), nodes);
    const WrittenSize size{.config = config, .run = run_of(1), .reliefs = reliefs_of(config), .limiting = {}};
    return &menus_.try_emplace(nodes, size).first->second;
  }
  bool is_vetoed(const ScaleDesign& design) override { return !vetoed.empty() && has_values(applied(design), vetoed); }
  bool depends_on_order(const ScaleDesign&) override { return false; }

  std::function<double(double)> written_round_s = [](double nodes) { return 1000 / nodes; };
  std::vector<Effect> effects;
  NamedValues vetoed;
  NamedValues drops_results;

 private:
  static Probe run_of(double round_s) {
    Probe run;
    run.work = 1;
    run.shards = 1000;
    run.round_s = round_s;
    run.waits_s.resize(kProbeWaitColumns.size());
    return run;
  }

  std::vector<Probe> short_runs(const ScaleDesign& design) override {
    if (!menu(design.nodes)->is_legal(design)) return {};
    double round_s = written_round_s(static_cast<double>(design.nodes));
    for (const Effect& effect : effects)
      if (has_values(applied(design), effect.values)) round_s *= effect.factor;
    Probe run = run_of(round_s);
    run.trial = std::hash<std::string>{}(std::to_string(design.nodes) + applied(design).text);
    run.simulated_messages = 1;
    run.bytes_of_chunk = 1000;
    run.bytes_of_shard = !drops_results.empty() && has_values(applied(design), drops_results) ? 500 : 1000;
    return {run};
  }
  std::vector<Neighbour> worth_screening(const Screened&, const ScaleDesign&, std::vector<Neighbour> neighbours,
                                         Account&) override {
    return neighbours;
  }

  std::map<std::uint64_t, SettingMenu> menus_;
};

ScaleStudy study_of_two_sizes(const std::string& further_sections = "") {
  ScaleOptions options;
  options.nodes = {4, 64};
  options.threads = {1};
  const std::string sections =
      R"("rounds": 1, "task": {"type": "synthetic", "shards": 1000, "shard_time": 1}, "miners": [{"count": 4}])";
  return {experiment::read_config_text("{" + sections + further_sections + "}", "test"), options};
}

class SearchOnTable : public testing::Test {
 protected:
  ScaleDesign end_of_climb(Climb::Vetoes vetoes = Climb::Vetoes::obeyed) {
    Account account{INFINITY};
    return Climb{table, {}, DesignRole::setting, vetoes, account}.from({4}).design;
  }
  bool has_finalist(const std::vector<Screened>& finalists, const NamedValues& values) {
    return std::ranges::any_of(
        finalists, [&](const Screened& finalist) { return has_values(table.applied(finalist.design), values); });
  }

  const NamedValue by_speed{Setting::weighting, "speed"};
  const NamedValue guided{Setting::queue, "guided"};
  const NamedValue prefetch{Setting::prefetch, "1"};
  ScaleStudy study = study_of_two_sizes();
  TableOfTimes table{study};
};

TEST_F(SearchOnTable, AChangeMustGainFourPercent) {
  table.effects = {{{by_speed}, 1 / 1.03}};
  EXPECT_EQ(end_of_climb(), ScaleDesign{64});
  table.effects = {{{by_speed}, 1 / 1.05}};
  EXPECT_EQ(end_of_climb(), (ScaleDesign{64, {{Setting::weighting, "speed"}}}));
}

TEST_F(SearchOnTable, TheClimbCombinesGainsAndGivesBackIdleCompanions) {
  table.effects = {{{by_speed}, 0.8}, {{guided}, 0.5}};  // The queue is only tried together with backups.
  const AppliedDesign& end = table.applied(end_of_climb());
  EXPECT_TRUE(has_values(end, {by_speed, guided})) << end.text;
  EXPECT_EQ(end.entries.size(), 2U) << end.text;
}

TEST_F(SearchOnTable, TheClimbFindsAPeakBetweenTheListedSizes) {
  table.written_round_s = [](double nodes) { return 256 / nodes + nodes; };
  EXPECT_EQ(end_of_climb(), ScaleDesign{16});
}

TEST_F(SearchOnTable, OnlyAClimbThatIgnoresVetoesEndsAtAVetoedDesign) {
  table.effects = {{{by_speed}, 0.5}};
  table.vetoed = {by_speed};
  EXPECT_EQ(end_of_climb(Climb::Vetoes::ignored), (ScaleDesign{64, {{Setting::weighting, "speed"}}}));
  EXPECT_EQ(end_of_climb(Climb::Vetoes::obeyed), ScaleDesign{64});
}

TEST_F(SearchOnTable, TheClimbTakesNoTradeOff) {
  table.effects = {{{{Setting::quorum, "0.9"}}, 0.1}};
  EXPECT_EQ(end_of_climb(), ScaleDesign{64});
}

TEST_F(SearchOnTable, TheClimbStopsWhenItsAccountIsSpent) {
  table.effects = {{{by_speed}, 0.5}, {{guided, prefetch}, 0.5}};
  const auto spent_with = [&](double messages) {
    Account account{messages};
    (void)Climb{table, {}, DesignRole::setting, Climb::Vetoes::obeyed, account}.from({4});
    return account.spent();
  };
  EXPECT_GT(spent_with(INFINITY), 40);
  EXPECT_LT(spent_with(10), 25);
}

// Plants the fault in each setting in turn: its runs are fast, because they drop half of the results.
TEST(SingleShards, NoSettingThatDropsResultsBecomesAFinalist) {
  const ScaleStudy study = study_of_two_sizes(R"(, "protocol": {"dispatch": {"chunk": 1}, "deadline": 100})");
  TableOfTimes menus{study};
  std::size_t declared_harmless = 0;
  for (const Neighbour& neighbour : menus.menu(64)->neighbours({64})) {
    if (menus.applied(neighbour.design).role != DesignRole::setting) continue;
    ++declared_harmless;
    TableOfTimes table{study};
    table.drops_results = {neighbour.step.front()};
    table.effects = {{table.drops_results, 0.1}};
    for (const Screened& finalist : find_finalists(table).settings)
      EXPECT_FALSE(has_values(table.applied(finalist.design), table.drops_results)) << neighbour.step.front().value;
    EXPECT_EQ(table.screen(neighbour.design).role, DesignRole::trade_off) << neighbour.step.front().value;
  }
  EXPECT_GT(declared_harmless, 10U);
}

TEST_F(SearchOnTable, AStandardDesignLeadsIfItsSettingsGainOnlyTogether) {
  table.effects = {{{by_speed, guided, prefetch}, 0.5}};
  EXPECT_EQ(end_of_climb(), ScaleDesign{64});
  EXPECT_EQ(find_finalists(table).settings.at(0).effective_time, 0.5 * 1000 / 64);
}

TEST_F(SearchOnTable, BothStandardDesignsRaceEvenIfTheyScreenBadly) {
  table.effects = {{{by_speed}, 3}, {{guided}, 3}};
  const std::vector<Screened> finalists = find_finalists(table).settings;
  EXPECT_EQ(finalists.at(0).design, ScaleDesign{64});
  EXPECT_TRUE(has_finalist(finalists, {by_speed, {Setting::rounding, "D'Hondt"}}));
  EXPECT_TRUE(has_finalist(finalists, {by_speed, guided, prefetch, {Setting::backups, "4"}}));
}

TEST_F(SearchOnTable, TheBestSizeAsWrittenRacesBesideFarBetterDesigns) {
  table.effects = {{{by_speed}, 0.1}, {{guided}, 0.1}};
  const std::vector<Screened> finalists = find_finalists(table).settings;
  EXPECT_TRUE(std::ranges::is_sorted(finalists, {}, &Screened::penalised_time));
  EXPECT_EQ(std::ranges::count(finalists, ScaleDesign{64}, &Screened::design), 1);
  EXPECT_LE(finalists.size(), 5U + 4);  // five kinds, the config as written, a queue and two standard designs
}

TEST_F(SearchOnTable, UnderFaultsTheLargestSizeRacesEvenIfItScreensBadly) {
  const auto races_largest_size = [](const ScaleStudy& searched) {
    TableOfTimes unlucky{searched};
    unlucky.written_round_s = [](double nodes) { return nodes == 64 ? 100 : 1000 / nodes; };
    const auto has_largest_size = [](const Screened& finalist) { return finalist.design.nodes == 64; };
    const std::vector<Screened> finalists = find_finalists(unlucky).settings;
    return std::ranges::any_of(finalists, has_largest_size);
  };
  EXPECT_FALSE(races_largest_size(study));
  EXPECT_TRUE(races_largest_size(study_of_two_sizes(
      R"(, "protocol": {"deadline": 600}, "faults": {"churn": [{"type": "exponential", "up": "4 h", "down": 120}]})")));
}

TEST_F(SearchOnTable, HardwareRacesApartAndOnlyIfItGains) {
  EXPECT_TRUE(find_finalists(table).hardware.empty());
  const NamedValue tree{Setting::exchange, "tree"};
  table.effects = {{{tree}, 0.2}};
  const Finalists finalists = find_finalists(table);
  EXPECT_TRUE(has_finalist(finalists.hardware, {tree}));
  EXPECT_FALSE(has_finalist(finalists.settings, {tree}));
}

using SearchOnTableDeathTest = SearchOnTable;

TEST_F(SearchOnTableDeathTest, AValueThatASettingLacksFailsAnAssertion) {
  EXPECT_TRUE(table.applied({4, {{Setting::prefetch, "1"}}}).change.empty());  // It does not apply without a queue.
  EXPECT_DEATH((void)table.applied({4, {{Setting::queue, "gided"}}}), "a value that its setting has");
}

}  // namespace
}  // namespace stakemine::study::climb_test

// SPDX-License-Identifier: Apache-2.0
// Tests the race of `scale` on tables of round times, and the bar that shows its progress.
#include "stakemine/experiment/config.hpp"

#include "study/judge/race.hpp"
#include "study/scale/evaluate/progress.hpp"

#include <vector>

#include <gtest/gtest.h>

namespace stakemine::study::race_of_designs_test {
namespace {

struct TimedRun {
  double round_s = 0;
  bool is_struck = true;  // by the config's random fault
};

class RaceOfDesigns : public testing::Test {
 protected:
  // The last run of the table stands for all later seeds.
  void add(const std::vector<TimedRun>& table, std::uint64_t seeds_of_lap = kSeedsOfLap) {
    const std::size_t index = asked_.size();
    asked_.emplace_back();
    const auto run = [this, table, index](std::uint64_t seeds) {
      asked_[index].push_back(seeds);
      std::vector<Probe> runs(seeds);
      for (std::size_t seed = 0; seed < seeds; ++seed) {
        const TimedRun& row = table[std::min(seed, table.size() - 1)];
        runs[seed].work = 1;
        runs[seed].round_s = row.round_s;
        runs[seed].facts.unobserved_faults = row.is_struck ? 0 : 1;
      }
      return runs;
    };
    field_.push_back({.screened = {}, .run = run, .seeds_of_lap = seeds_of_lap});
  }

  [[nodiscard]] std::optional<std::size_t> winner() const { return race(field_, scorer_); }
  /// Returns the seeds that an entrant has had in each lap.
  [[nodiscard]] const std::vector<std::uint64_t>& laps_of(std::size_t index) const { return asked_[index]; }

 private:
  static ScaleStudy small_study() {
    ScaleOptions options;
    options.nodes = {2};
    options.threads = {1};
    return {
        experiment::read_config_text(
            R"({"rounds": 1, "task": {"type": "synthetic", "shards": 2, "shard_time": 1}, "miners": [{"count": 2}]})",
            "test"),
        options};
  }

  Scorer scorer_{small_study()};
  std::vector<Entrant> field_;
  std::vector<std::vector<std::uint64_t>> asked_;
};

using Laps = std::vector<std::uint64_t>;

TEST_F(RaceOfDesigns, EveryEntrantStartsWithTheSameSeeds) {
  add({{30}});
  add({{20}}, 2);
  add({{10}});
  EXPECT_EQ(winner(), 2U);
  for (const std::size_t index : {0U, 1U, 2U}) EXPECT_EQ(laps_of(index), Laps{2});
}

TEST_F(RaceOfDesigns, OneLuckySeedDoesNotWinACloseRace) {
  add({{10}, {100}}, 1);
  add({{11}}, 1);
  EXPECT_EQ(winner(), 1U);
  EXPECT_EQ(laps_of(0), laps_of(1));
  EXPECT_LE(laps_of(0).size(), 4U);
}

TEST_F(RaceOfDesigns, NoRivalIsDroppedBeforeAFaultHasStruckTheLeader) {
  const TimedRun calm{10, false};
  add({calm, calm, calm, calm, calm, {200}, calm}, 1);
  add({{15}}, 1);
  EXPECT_EQ(winner(), 1U);
}

TEST_F(RaceOfDesigns, AFaultThatNeverStrikesEndsTheRaceAfterTwelveSeeds) {
  add({{10, false}});
  add({{15, false}});
  EXPECT_EQ(winner(), 0U);
  EXPECT_EQ(laps_of(1), (Laps{3, 6, 9, 12}));
}

TEST(SearchProgress, ItNearsItsEndOnlyInTheLastStageAndNeverFalls) {
  using enum SearchStage;
  SearchProgress progress;
  double before = 0;
  for (const SearchStage stage : {limits, climb, race, promise, advice}) {
    progress.begin(stage);
    EXPECT_LT(progress.share(), 0.9);
    for (int run = 0; run < 5000; ++run) {
      ASSERT_GE(progress.share(), before);
      before = progress.share();
      progress.count_run(/*share_of_budget=*/1e-5);
    }
  }
  EXPECT_GT(before, 0.9);
  EXPECT_LT(before, 1);
}

}  // namespace
}  // namespace stakemine::study::race_of_designs_test

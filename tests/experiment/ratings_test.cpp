// SPDX-License-Identifier: Apache-2.0
// Which validators a config has, which updates they rate, and how long their ratings count.
#include "experiment/config/config_warnings.hpp"
#include "experiment/small_network.hpp"
#include "support/scratch_path.hpp"

#include <filesystem>

#include <gmock/gmock.h>

namespace stakemine::experiment::small_network::ratings_test {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

double share_of_miners(const RunResult& result) {
  return static_cast<double>(sum_from(0, result.miners.reward)) / static_cast<double>(result.summary.rounds * kToken);
}

Changes nine_rate_five_of_a_hundred() {
  return yuma() + Changes{"/miners/0/count=100", R"(/validators=[{"count": 9, "sample": 5}])",
                          R"(/task={"type": "synthetic", "shards": 100})"};
}

// About three epochs pass until five of the nine have rated the same miner. From then on, miners get one half.
TEST(Ratings, CountUntilTheMinerIsRatedAgain) {
  const RunResult result = run_with(nine_rate_five_of_a_hundred());
  EXPECT_NEAR(share_of_miners(result), 0.43, 0.04);
  EXPECT_THAT(result.summary.warnings, testing::Contains(HasSubstr("/validators/0/sample")));
  EXPECT_EQ(share_of_miners(run_with(nine_rate_five_of_a_hundred() + Changes{"/consensus/rating_epochs=1"})), 0);
}

TEST(Ratings, OfSamplesPayALargeMinerForAllItsWork) {
  const RunResult result =
      run_with(yuma() + Changes{R"(/miners=[{"stake": 40}, {"count": 40}])", "/rounds=300", "/validators/0/sample=8",
                                R"(/task={"type": "synthetic", "shards": 80})"});
  const auto all = static_cast<double>(sum_from(0, result.miners.reward));
  EXPECT_NEAR(static_cast<double>(result.miners.reward[0]) / all, 0.5, 0.02);
}

// The shards have one or two rows.
TEST(Ratings, AndTheModelAreTheSameWithChunksAndUnusedRetries) {
  for (const std::string weighting : {"samples", "stake"}) {
    const Changes whole = yuma() + central_data() +
                          Changes{R"(/miners=[{"stake": 70}, {"stake": 20}, {"stake": 10}])", "/rounds=3",
                                  "/task/placement/shards=830", "/aggregation/weighting=" + weighting};
    const RunResult expected = run_with(whole);
    EXPECT_NEAR(static_cast<double>(expected.miners.reward[0]) / (1.5 * kToken), 0.7, 0.002);
    for (const char* parts :
         {R"(/protocol/dispatch={"chunk": 7, "steal": false})", R"(/protocol={"deadline": "1 h", "reassign": 2})"}) {
      const RunResult found = run_with(whole + Changes{parts});
      EXPECT_EQ(found.miners.reward, expected.miners.reward) << parts;
      EXPECT_THAT(found.parameters, testing::Pointwise(testing::DoubleNear(1e-12), expected.parameters)) << parts;
    }
  }
}

TEST(Ratings, OfEarlierEpochsDoNotPayMinersThatHaveLeft) {
  for (const char* validators :
       {R"(/validators=[{"count": 3, "sample": 8}])", R"(/validators=[{"name": "late", "count": 3}])"}) {
    Changes leaving = yuma() + Changes{validators,
                                       R"(/miners=[{"count": 8}, {"name": "gone", "count": 2}])",
                                       "/protocol/deadline=1 s",
                                       "/consensus/rating_deadline=1 s",
                                       "/validators/0/evaluation=recomputation",
                                       R"(/faults/churn=[{"groups": ["gone"], "effect": "leave", "from": "0.35 s"}])"};
    if (std::string_view{validators}.find("late") != std::string_view::npos)
      leaving.emplace_back(R"(/faults/partitions=[{"groups": ["late"], "from": "0.35 s"}])");
    const std::uint64_t early = sum_from(8, run_with(leaving + Changes{"/rounds=6"}).miners.reward);
    EXPECT_GT(early, 0U) << validators;
    EXPECT_EQ(sum_from(8, run_with(leaving).miners.reward), early) << validators;
  }
}

TEST(Ratings, CoverEveryMinerThatWorkedInTheEpoch) {
  for (const std::string evaluation : {"similarity", "recomputation", "loss_improvement"}) {
    const RunResult result =
        run_with(yuma() + Changes{"/rounds=5", "/consensus/rounds_per_epoch=5", "/task/training/clients_per_round=2",
                                  "/task/training/learning_rate=0.02", "/validators/0/evaluation=" + evaluation});
    EXPECT_GT(result.summary.consensus.value_or(ConsensusReport{}).honest_miners, 4U);
    EXPECT_EQ(result.summary.consensus.value_or(ConsensusReport{}).unpaid_honest_miners, 0U) << evaluation;
    for (std::size_t miner = 0; miner < 10; ++miner)
      EXPECT_EQ(result.miners.reward[miner] > 0, result.miners.results[miner] > 0) << evaluation;
  }
}

TEST(Ratings, CoverMergedUpdates) {
  const Changes unequal = yuma() + central_data() + Changes{R"(/miners=[{"speed": 1e5}, {"count": 4}])"};
  for (const Changes& merging : {asynchronous(12), Changes{"/protocol/replication/copies=3"}})
    EXPECT_GT(sum_from(0, run_with(unequal + merging).miners.reward), 0U);
}

TEST(Validators, AreAsManyAsTheirListHasValues) {
  const Changes listed = yuma() + Changes{R"(/validators=[{"stake": {"type": "explicit", "values": [5, 6, 7]}}])"};
  EXPECT_EQ(config_with(listed).validator_count(), 3U);
  EXPECT_EQ(config_with(listed + Changes{"/validators/0/count=1"}).validator_count(), 1U);
  EXPECT_EQ(config_with(yuma() + Changes{"/validators=[{}]"}).validator_count(), 1U);
}

TEST(Validators, TakeTheRowsOfAFileThatNoOtherGroupTakes) {
  const test::ScratchPath scratch;
  const std::filesystem::path file = scratch.write("stakes.csv", "stake\n1\n2\n3\n4\n5\n6\n7\n");
  const std::string stake = R"({"type": "csv", "column": "stake", "path": ")" + file.string() + "\"}";
  const Changes from_file = yuma() + Changes{R"(/validators=[{"stake": )" + stake + "}]"};
  EXPECT_EQ(config_with(from_file).validator_count(), 7U);
  EXPECT_EQ(config_with(from_file + Changes{R"(/miners=[{"count": 4, "stake": )" + stake + "}]"}).validator_count(),
            3U);
  const ExperimentConfig shared = config_with(from_file + Changes{R"(/miners=[{"stake": )" + stake + "}]"});
  EXPECT_EQ(shared.miner_count(), 6U);
  EXPECT_THAT(config_warnings(shared), ElementsAre(HasSubstr("/validators/0 has one validator")));
}

}  // namespace
}  // namespace stakemine::experiment::small_network::ratings_test

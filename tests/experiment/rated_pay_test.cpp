// SPDX-License-Identifier: Apache-2.0
// Runs whose validators rate by a record or by rank, and what depends on their ratings.
#include "stakemine/core/error.hpp"

#include "experiment/small_network.hpp"
#include "support/scratch_path.hpp"

#include <algorithm>

#include <gmock/gmock.h>

namespace stakemine::experiment::small_network::rated_pay_test {
namespace {

using testing::AllOf;
using testing::ElementsAre;
using testing::HasSubstr;

std::string refusal_of(const Changes& changes) {
  try {
    (void)run_with(changes);
  } catch (const UserError& error) {
    return error.what();
  }
  return "none";
}

std::vector<double> shares_of(const std::vector<std::uint64_t>& pay) {
  std::vector<double> shares;
  for (const std::uint64_t amount : pay)
    shares.push_back(static_cast<double>(amount) / static_cast<double>(sum_from(0, pay)));
  return shares;
}

auto are_near(const std::vector<double>& expected) {
  return testing::Pointwise(testing::DoubleNear(1e-7), expected);
}

class Recorded : public testing::Test {
 protected:
  // Four miners, and validators with the stakes 3 and 2.
  [[nodiscard]] Changes with(const std::string& table) const {
    const std::string file = scratch_.write("weights.csv", table);
    return yuma() + Changes{"/rounds=4", "/miners/0/count=4",
                            R"(/validators=[{"stake": {"type": "explicit", "values": [3, 2]},
                                "behavior": {"type": "recorded", "path": ")" +
                                file + R"("}}])"};
  }
  [[nodiscard]] Changes with_rows(const std::string& rows) const { return with("validator,miner,weight\n" + rows); }

 private:
  test::ScratchPath scratch_;
};

// The first validator has the majority, so its weights (0, 1/4, 3/4, 0) cut the second one's (0, 1/2, 0, 1/2). The
// incentives are in proportion to 0.6 · (0, 1/4, 3/4, 0) + 0.4 · (0, 1/4, 0, 0) = (0, 0.25, 0.45, 0).
constexpr const char* kDisagreeing = "1,3,5\n0,2,3\n0,1,1\n1,1,5\n";

TEST_F(Recorded, PaysAsYumaDoesForTheseWeightsWhoeverWorks) {
  for (const Changes& task : {Changes{}, Changes{R"(/task={"type": "synthetic", "shards": 1})"}}) {
    const RunResult result = run_with(with_rows(kDisagreeing) + task);
    EXPECT_THAT(shares_of(result.miners.reward), are_near({0, 0.25 / 0.7, 0.45 / 0.7, 0}));
    ASSERT_EQ(result.validators.size(), 2U);
    EXPECT_EQ(result.validators[1].stake, 2);
    EXPECT_EQ(result.validators[0].reward + result.validators[1].reward + sum_from(0, result.miners.reward),
              4 * kToken);
  }
}

TEST_F(Recorded, IsReadInTheFormsOfOtherTables) {
  EXPECT_EQ(run_with(with("Weight;Miner;Validator\r\n0,25;1;0\r\n0,75;2;0\r\n0,5;1;1\r\n0,5;3;1\r\n")).miners.reward,
            run_with(with_rows(kDisagreeing)).miners.reward);
}

TEST_F(Recorded, RefusesABadRowWithItsLine) {
  const auto refusal = [&](const char* row) { return refusal_of(with_rows(std::string{"0,1,1\n"} + row)); };
  EXPECT_THAT(refusal("0,4,1\n"), AllOf(HasSubstr("weights.csv:3:"), HasSubstr("no miner 4")));
  EXPECT_THAT(refusal("2,0,1\n"), AllOf(HasSubstr("weights.csv:3:"), HasSubstr("no validator 2")));
  EXPECT_THAT(refusal("0,2,-0.5\n"), AllOf(HasSubstr("weights.csv:3:"), HasSubstr("negative")));
  EXPECT_THAT(refusal("0,1.5,1\n"), AllOf(HasSubstr("weights.csv:3:"), HasSubstr("no index")));
  EXPECT_THAT(refusal("0,1,2\n"), AllOf(HasSubstr("weights.csv:3:"), HasSubstr("in line 2")));
}

TEST_F(Recorded, RepeatsInALargerNetworkAndIsCutInASmallerOne) {
  const Changes record = with_rows("0,1,1\n0,3,2\n") + Changes{"/validators/0/behavior/miners=4"};
  EXPECT_THAT(shares_of(run_with(record + Changes{"/miners/0/count=6"}).miners.reward),
              are_near({0, 0.25, 0, 0.5, 0, 0.25}));
  EXPECT_THAT(shares_of(run_with(record + Changes{"/miners/0/count=2"}).miners.reward), are_near({0, 1}));
}

TEST_F(Recorded, RefusesWhatTheRecordCannotSay) {
  EXPECT_THAT(refusal_of(with_rows(kDisagreeing) + Changes{"/miners/0/identities=2"}), HasSubstr("identities"));
  EXPECT_THAT(refusal_of(with_rows(kDisagreeing) + Changes{"/validators/0/sample=2"}), HasSubstr("/sample"));
}

TEST_F(Recorded, WithholdsFromMinersAlone) {
  const RunResult whole = run_with(with_rows(kDisagreeing));
  const RunResult less =
      run_with(with_rows(kDisagreeing) +
               Changes{R"(/incentives={"reward": {"type": "consensus", "withheld": 0.25}, "unpaid": "burn"})"});
  for (std::size_t miner = 0; miner < 4; ++miner)
    EXPECT_NEAR(static_cast<double>(less.miners.reward[miner]), 0.75 * static_cast<double>(whole.miners.reward[miner]),
                4);
  EXPECT_EQ(less.validators[0].reward, whole.validators[0].reward);
  EXPECT_TRUE(less.summary.money.ledger.burned == sum_from(0, whole.miners.reward) - sum_from(0, less.miners.reward));
}

// Nobody has an incentive in the first round. Miners 1 and 2 tie, and miner 0 has none.
TEST_F(Recorded, DecidesWhichUpdatesAreBestRated) {
  const auto selected = [&](const std::string& count) {
    return run_with(
               with_rows("0,1,1\n0,2,1\n0,3,2\n") +
               Changes{R"(/aggregation={"type": "mean", "pre": [{"type": "best_rated", "count": )" + count + "}]}"})
        .miners.selected;
  };
  const auto of_two = selected("2");
  ASSERT_THAT(of_two, ElementsAre(1, testing::Ge(1U), testing::Ge(1U), 4));
  EXPECT_EQ(of_two[1] + of_two[2], 5U);  // Each of the three later rounds draws one of them.
  EXPECT_THAT(selected("9"), ElementsAre(1, 4, 4, 4));
}

Changes ranking(const std::string& options = "") {
  return yuma() + Changes{R"(/validators/0/behavior={"type": "ranking")" + options + "}"};
}

// Recomputation gives equal gains to honest miners, so they tie, and only a loser lets their scores grow.
TEST(Ranking, PutsMissingAndWrongUpdatesLast) {
  const Changes synthetic = ranking() + Changes{R"(/task={"type": "synthetic", "shards_per_miner": 1})",
                                                R"(/miners=[{"count": 3}, {"name": "b", "count": 1}])"};
  const RunResult wrong = run_with(synthetic + Changes{"/miners/1/behavior=free_rider"});
  EXPECT_THAT(shares_of(wrong.miners.reward), are_near({1.0 / 3, 1.0 / 3, 1.0 / 3, 0}));
  const auto pay_if_down = [&](int rounds) {
    const Changes down{"/protocol/deadline=1 s", "/consensus/rating_deadline=1 s", "/rounds=" + std::to_string(rounds),
                       R"(/faults/churn=[{"groups": ["b"], "effect": "crash", "from": "0.5 s"}])"};
    return run_with(synthetic + down).miners.reward[3];
  };
  EXPECT_GT(pay_if_down(30), 0U);
  EXPECT_EQ(pay_if_down(40), pay_if_down(30));
}

TEST(Ranking, PaysMinersOutsideTheSampleByTheirRanks) {
  const Changes three =
      ranking(R"(, "by_rank": [3, 2, 1])") + Changes{R"(/validators/0/count=1)", "/validators/0/sample=2"};
  std::vector<std::uint64_t> last = run_with(three + Changes{"/rounds=21"}).miners.reward;
  std::ranges::transform(last, run_with(three).miners.reward, last.begin(), std::minus{});
  std::ranges::sort(last);
  EXPECT_THAT(shares_of(last), are_near({0, 0, 0, 0, 0, 0, 0, 1.0 / 6, 2.0 / 6, 3.0 / 6}));
}

TEST(Ranking, RefusesOwnDataWhereItCannotBeTested) {
  const Changes with_own_data = ranking(R"(, "own_data": {})");
  EXPECT_THAT(refusal_of(with_own_data + Changes{"/validators/0/evaluation=similarity"}), HasSubstr("own_data"));
  EXPECT_THAT(refusal_of(with_own_data + Changes{R"(/task={"type": "synthetic"})"}), HasSubstr("own_data"));
  EXPECT_THAT(refusal_of(with_own_data + central_data() + asynchronous(3)), HasSubstr("own_data"));
  EXPECT_EQ(refusal_of(with_own_data + central_data()), "none");
}

TEST(BestRated, NeedsYumaAndSingleUpdates) {
  EXPECT_THAT(refusal_of({R"(/aggregation={"pre": ["best_rated"]})"}),
              AllOf(HasSubstr("best_rated"), HasSubstr("yuma")));
  EXPECT_THAT(refusal_of(yuma() + Changes{R"(/aggregation={"pre": ["bucketing", "best_rated"]})"}),
              HasSubstr("\"bucketing\" mixes them"));
}

// The copier has the lowest index, and is still the later one.
TEST(Overlap, FindsTheCopierWithAnyPlacementAndInEitherMode) {
  const Changes copying{R"(/miners=[{"behavior": "copier"}, {"count": 1}])", "/protocol/verification=overlap",
                        R"(/exchange={"compression": [{"type": "top_k", "share": 0.2}], "error_feedback": 1})"};
  for (const Changes& other : {Changes{}, central_data(), asynchronous(2)}) {
    const RunResult result = run_with(copying + other);
    EXPECT_THAT(result.holders.failed_checks, ElementsAre(20, 0));
    EXPECT_EQ(result.miners.reward[0], 0U);
  }
  EXPECT_THAT(refusal_of({"/protocol/verification=overlap"}), HasSubstr("top_k"));
}

}  // namespace
}  // namespace stakemine::experiment::small_network::rated_pay_test

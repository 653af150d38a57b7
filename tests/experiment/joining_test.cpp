// SPDX-License-Identifier: Apache-2.0
// /task/compare: alone equals a run on a miner's rows only, and pooled a run with one miner and all their
// batches.
#include "stakemine/core/error.hpp"
#include "stakemine/core/random.hpp"
#include "stakemine/experiment/simulate.hpp"

#include "experiment/run/checkpoints.hpp"
#include "experiment/small_network.hpp"
#include "support/scratch_path.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <stop_token>
#include <string>
#include <vector>

#include <fmt/core.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace stakemine::experiment::joining_test {
namespace {

using small_network::Changes;
using small_network::operator+;  // NOLINT(misc-unused-using-decls): the check does not see operators
using testing::HasSubstr;

constexpr std::array kSites{"a", "b", "c"};
constexpr double kRounding = 1e-9;

// \param only the site whose rows are written; empty: all. \param name replaces the name of each site, unless empty.
std::string table(const std::string& only = "", const std::string& name = "") {
  KeyedRandom random{5, Purpose::test_split};
  std::string text = "site,x,y,amount,ill,is_test\n";
  for (std::size_t row = 0; row < 600; ++row) {
    const std::string site = kSites.at(row % 7 % 5 % 3);
    const double x = random.normal() + (site == "c" ? 1 : 0);
    const double y = random.normal();
    const double amount = x - (site == "b" ? -y : y) + random.normal();
    if (only.empty() || site == only)
      text += fmt::format("{},{},{},{},{},{}\n", name.empty() ? site : name, x, y, amount, amount > 2 ? "yes" : "no",
                          row % 3 == 0);
  }
  return text;
}

TestScores scores_of(const learning::HolderScores& holder) {
  return {.accuracy = holder.accuracy, .rmse = holder.rmse, .loss = holder.loss, .auc = holder.auc};
}

void expect_equal(const TestScores& found, const TestScores& wanted, double tolerance = kRounding) {
  EXPECT_TRUE(found.loss);
  for (const auto figure : {&TestScores::accuracy, &TestScores::rmse, &TestScores::loss, &TestScores::auc})
    EXPECT_NEAR((found.*figure).value_or(-1), (wanted.*figure).value_or(-1), tolerance);
}

void expect_same_comparison(const RunResult& found, const RunResult& wanted) {
  ASSERT_EQ(found.miners.joining.size(), wanted.miners.joining.size());
  for (std::size_t miner = 0; miner < found.miners.joining.size(); ++miner) {
    expect_equal(found.miners.joining[miner].alone, wanted.miners.joining[miner].alone, 0);
    expect_equal(found.miners.joining[miner].pooled, wanted.miners.joining[miner].pooled, 0);
  }
}

// The mean over all test rows.
double pooled_loss(const RunResult& run) {
  double sum = 0;
  double rows = 0;
  for (const MinerJoining& miner : run.miners.joining) {
    sum += miner.pooled.loss.value_or(0) * static_cast<double>(miner.figures.test_rows);
    rows += static_cast<double>(miner.figures.test_rows);
  }
  return sum / rows;
}

JoiningReport report_of(const RunResult& run) {
  return run.summary.joining.value_or(JoiningReport{});
}

class Joining : public testing::Test {
 protected:
  ExperimentConfig config_on(const std::string& rows, const Changes& changes) {
    const std::string data = fmt::format(
        R"(/task/data={{"type": "csv", "path": "{}", "label": "ill", "ignore": ["amount"], "split_column": "is_test",
                        "standardize": false}})",
        std::string{path_.write("rows.csv", rows)});
    return small_network::config_with(Changes{data, R"(/task/placement={"type": "column", "column": "site"})",
                                              "/miners/0/count=3", "/rounds=6", "/task/compare=true"} +
                                      changes);
  }
  RunResult compared(const Changes& changes = {}) { return simulate(config_on(table(), changes)); }
  RunResult one_miner(const std::string& rows, const Changes& changes) {
    return simulate(config_on(rows, changes + Changes{"/miners/0/count=1", "/task/compare=false"}));
  }
  [[nodiscard]] const test::ScratchPath& path() const { return path_; }

 private:
  test::ScratchPath path_;
};

std::vector<Changes> methods() {
  return {
      {},
      {R"(/task/training={"type": "distributed_gradient", "batch_size": 16, "worker_momentum": 0.5})"},
      {R"(/task/training={"type": "scaffold", "batch_size": 32})", "/task/model=linear_svm"},
      {"/task/training/batch_size=8", "/task/training/server_optimizer=adam", "/task/training/server_learning_rate=0.1",
       R"(/task/model={"type": "multilayer_perceptron", "hidden": [4]})"},
      {"/task/model=linear_regression", "/task/data/label=amount", R"(/task/data/ignore=["ill"])"},
      {"/task/precision=float32"},
      {R"(/task/threshold={"sensitivity": "80 %"})"},
      {R"(/task/class_weights={"yes": 3})", "/task/threshold=0.4"},
  };
}

// The batch with which one miner has the rows of a step, or the steps of an epoch, that the three miners have.
Changes batch_of_all(const Changes& method, const RunResult& run) {
  const std::string text = testing::PrintToString(method);
  if (text.find("batch_size") == std::string::npos) return {};
  if (text.find("distributed_gradient") != std::string::npos) return {"/task/training/batch_size=48"};
  if (text.find("scaffold") == std::string::npos) return {"/task/training/batch_size=24"};
  double steps = 0;
  for (const learning::HolderScores& holder : run.miners.holders)
    steps += static_cast<double>(holder.rows) / 400 * std::ceil(static_cast<double>(holder.rows) / 32);
  return {fmt::format("/task/training/batch_size={}", std::ceil(400 / steps))};
}

TEST_F(Joining, AloneEqualsARunOnTheMinersRowsOnly) {
  for (const Changes& method : methods()) {
    SCOPED_TRACE(testing::PrintToString(method));
    const RunResult run = compared(method);
    for (std::size_t miner = 0; miner < kSites.size(); ++miner)
      expect_equal(run.miners.joining.at(miner).alone,
                   scores_of(one_miner(table(kSites.at(miner)), method).miners.holders.at(0)));
  }
}

TEST_F(Joining, PooledEqualsARunWithOneMiner) {
  for (const Changes& method : methods()) {
    SCOPED_TRACE(testing::PrintToString(method));
    const RunResult run = compared(method);
    const RunResult single_miner = one_miner(table("", "all"), method + batch_of_all(method, run));
    const learning::HolderScores& wanted = single_miner.miners.holders.at(0);
    EXPECT_NEAR(pooled_loss(run), wanted.loss.value_or(-1), 1e-7);
    const JoiningReport report = report_of(run);
    EXPECT_NEAR(report.all.pooled.value_or(-1), (report.measure == "auc" ? wanted.auc : wanted.rmse).value_or(-2),
                1e-7);
  }
}

TEST_F(Joining, PooledIsTestedOnTheRowsOfEachMiner) {
  // With full batches, the network's gradient is that of all rows.
  const RunResult run = compared({"/task/training=distributed_gradient", "/aggregation/weighting=samples"});
  for (std::size_t miner = 0; miner < kSites.size(); ++miner)
    expect_equal(run.miners.joining.at(miner).pooled, scores_of(run.miners.holders.at(miner)));
}

TEST_F(Joining, BalancedWeightsAreThoseOfAllRows) {
  const RunResult balanced = compared({"/task/class_weights=balanced"});
  std::array<double, 2> rows{};
  for (const learning::HolderScores& holder : balanced.miners.holders)
    for (std::size_t label = 0; label < 2; ++label) rows.at(label) += static_cast<double>(holder.rows_of_class[label]);
  const RunResult given =
      compared({fmt::format(R"(/task/class_weights={{"no": {}, "yes": {}}})", (rows[0] + rows[1]) / (2 * rows[0]),
                            (rows[0] + rows[1]) / (2 * rows[1]))});
  for (std::size_t miner = 0; miner < kSites.size(); ++miner)
    expect_equal(balanced.miners.joining.at(miner).alone, given.miners.joining.at(miner).alone);
}

TEST_F(Joining, ChangesNothingOfTheRunAndIsTheSameOnAnyThreads) {
  const RunResult run = compared({"/task/training/batch_size=8"});
  const RunResult plain = compared({"/task/training/batch_size=8", "/task/compare=false"});
  EXPECT_EQ(run.summary.digest, plain.summary.digest);
  EXPECT_FALSE(plain.summary.joining);
  expect_same_comparison(compared({"/task/training/batch_size=8", "/runtime/threads=3"}), run);
}

TEST_F(Joining, HasNoAttackersFaultsNoiseOrCompression) {
  const Changes method{"/task/training=distributed_gradient"};
  const RunResult plain = compared(method);
  for (const char* harm :
       {R"(/miners=[{"count": 2}, {"count": 1, "behavior": "label_flip"}])",
        R"(/privacy={"unit": "record", "clip": 1, "budget": 1, "delta": 1e-5})", R"(/faults={"loss": {"rate": 0.3}})",
        R"(/exchange={"type": "hub", "compression": [{"type": "top_k", "share": 0.3}]})"}) {
    SCOPED_TRACE(harm);
    expect_same_comparison(compared(method + Changes{harm, "/protocol/deadline=1 s"}), plain);
  }
}

TEST_F(Joining, FindsTheMinerThatIsUnlikeTheOthers) {
  const JoiningReport report = report_of(compared({"/rounds=30"}));
  EXPECT_EQ(report.measure, "auc");
  EXPECT_EQ(report.compared, 3U);
  const JoiningFigures& last = report.miners.at(2);
  EXPECT_EQ(last.name, "b");
  EXPECT_LT(last.joining.high.value_or(1), 0);
  EXPECT_EQ(last.joining.value, last.together.value_or(0) - last.alone.value_or(0));
  EXPECT_GT(last.events, 1);
  EXPECT_GE(report.clearly_worse, 1U);
}

// Asks to stop when a comparison reports its progress.
class StopsComparisons final : public ProgressObserver {
 public:
  void comparison_begins(const std::string& /*what*/, std::uint64_t /*number*/, std::uint64_t /*total*/) override {
    has_begun_ = true;
  }
  void round_finished(const RoundRecord& /*record*/) override {
    if (has_begun_) stop_.request_stop();
  }
  [[nodiscard]] std::stop_token token() const { return stop_.get_token(); }

 private:
  bool has_begun_ = false;
  std::stop_source stop_;
};

TEST_F(Joining, GoesOnFromItsCheckpointsWithOtherThreads) {
  const Changes method{"/rounds=40", "/task/training/local_steps=40", "/task/training/server_optimizer=momentum",
                       "/task/training/batch_size=50"};
  const RunResult whole = compared(method);
  RunResult resumed;
  int attempts = 0;
  for (; attempts < 500 && !resumed.summary.joining; ++attempts) {
    Checkpoints checkpoints{path().file("checkpoints"), "same", 1000, [](const std::string&) {}};
    StopsComparisons observer;
    resumed = simulate(config_on(table(), method + Changes{fmt::format("/runtime/threads={}", 3 - attempts % 3)}),
                       {.stop = observer.token(), .progress = &observer, .checkpoints = &checkpoints});
  }
  EXPECT_GT(attempts, 1);
  expect_same_comparison(resumed, whole);
}

TEST(JoiningWithoutAColumn, PooledEqualsOneMinerWithTheSamePlacement) {
  for (const char* placement : {"iid", "dirichlet"}) {
    const Changes changes{std::string{"/task/placement="} + placement, "/task/training/batch_size=16", "/rounds=4"};
    const RunResult run = small_network::run_with(changes + Changes{"/task/compare=true"});
    std::uint64_t batch = 0;
    for (const learning::HolderScores& holder : run.miners.holders) batch += std::min<std::uint64_t>(16, holder.rows);
    const RunResult single_miner = small_network::run_with(
        changes + Changes{"/miners/0/count=1", fmt::format("/task/training/batch_size={}", batch)});
    EXPECT_EQ(report_of(run).all.test_rows, 400U);
    EXPECT_NEAR(pooled_loss(run), single_miner.rounds.back()["test_loss"].value_or(-1), kRounding) << placement;
  }
}

TEST(JoiningWithoutAColumn, AMinersTestRowsHaveItsClasses) {
  const RunResult run =
      small_network::run_with({R"(/task/placement={"type": "label", "classes_per_miner": 1})", "/task/compare=true"});
  for (const learning::HolderScores& holder : run.miners.holders)
    for (std::size_t label = 0; label < holder.rows_of_class.size(); ++label)
      EXPECT_EQ(holder.test_rows_of_class[label] > 0, holder.rows_of_class[label] > 0);
  EXPECT_GT(report_of(run).all.alone, 0.99);
  EXPECT_EQ(report_of(run).miners.size(), 10U);
}

TEST_F(Joining, ReadsSparseRows) {
  std::string rows;
  for (int row = 0; row < 90; ++row) rows += fmt::format("{} {}:1 {}:0.5\n", row % 2, 1 + row % 4, 5 + row % 7);
  const auto run_with = [&](const char* storage) {
    return small_network::run_with({fmt::format(R"(/task/data={{"type": "libsvm", "path": "{}", "storage": "{}"}})",
                                                std::string{path().write("rows.svm", rows)}, storage),
                                    "/task/compare=true", "/miners/0/count=3"});
  };
  const RunResult sparse = run_with("sparse");
  const RunResult dense = run_with("dense");
  expect_equal(sparse.miners.joining.at(1).alone, dense.miners.joining.at(1).alone);
  expect_equal(sparse.miners.joining.at(1).pooled, dense.miners.joining.at(1).pooled);
}

TEST(JoiningRefusals, NameTheRemedyBeforeTheRun) {
  const auto refusal = [](const Changes& changes) -> std::string {
    try {
      check_data(small_network::config_with(changes + Changes{"/task/compare=true"}));
    } catch (const UserError& error) {
      return error.what();
    }
    return "accepted";
  };
  EXPECT_THAT(refusal(small_network::central_data()), HasSubstr("choose a placement such as"));
  EXPECT_THAT(refusal({"/task/data/test_share=0"}), HasSubstr("/task/compare: the data have no test rows"));
  EXPECT_THAT(refusal({"/task/data/n_samples=1000000", "/runtime/memory_limit=10 MB"}), HasSubstr("/task/compare"));
}

}  // namespace
}  // namespace stakemine::experiment::joining_test

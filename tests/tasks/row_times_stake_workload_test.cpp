// SPDX-License-Identifier: Apache-2.0
#include "tasks/row_times_stake_workload.hpp"

#include "stakemine/protocol/work_plan.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace stakemine::tasks::row_times_stake_workload_test {
namespace {

std::shared_ptr<const learning::Dataset> three_rows() {
  auto data = std::make_shared<learning::Dataset>();
  data->features = Matrix{3, 1};
  data->features.data = {5, 6, 7};
  data->feature_names = {"x"};
  data->source_rows = {10, 20, 30};
  data->train_count = 3;
  return data;
}

TEST(RowTimesStakeWorkload, TheTableHasTheProductsThatCount) {
  RowTimesStakeWorkload workload{three_rows(), {2, 100}};
  protocol::WorkPlan plan;
  plan.add(0, {0, 2}, 2);
  double update = 0;
  workload.compute(0, {0, 2}, {&update, 1});
  EXPECT_EQ(update, 11);
  workload.accept(plan);
  workload.compute(1, {0, 3}, {&update, 1});  // a copy that came too late, and a row that nobody else computed
  const protocol::ResultTable table = workload.results();
  EXPECT_THAT(table.columns, testing::ElementsAre("row", "miner", "stake", "x"));
  EXPECT_EQ(table.rows.rows, 2U);
  EXPECT_THAT(table.rows.data, testing::ElementsAre(10, 0, 2, 10, 20, 0, 2, 12));
}

}  // namespace
}  // namespace stakemine::tasks::row_times_stake_workload_test

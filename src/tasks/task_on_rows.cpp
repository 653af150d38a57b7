// SPDX-License-Identifier: Apache-2.0
#include "stakemine/tasks/task.hpp"

#include "tasks/divided_data.hpp"

#include <utility>

namespace stakemine::tasks {

LearningTask LearningTask::on_rows(std::shared_ptr<const learning::Dataset> data, learning::Partition partition) const {
  const DividedData divided = divide_data(Ranks::single(), *data, partition, {});
  LearningTask task = *this;
  task.data_ = std::move(data);
  task.partition_ = std::move(partition);
  task.train_rows_of_ranks_ = divided.train;
  task.test_rows_of_ranks_ = divided.test;
  return task;
}

LearningTask LearningTask::with_training(config::Choice<learning::Training> training) const {
  LearningTask task = *this;
  task.options_.training = std::move(training);
  return task;
}

}  // namespace stakemine::tasks

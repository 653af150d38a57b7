// SPDX-License-Identifier: Apache-2.0
#include "stakemine/tasks/task.hpp"

#include "tasks/own/own_work_task.hpp"
#include "tasks/timing_task.hpp"

namespace stakemine::tasks {

const config::Family<Task>& Task::family() {
  static const config::Family<Task> all{
      "task",
      "The task on which the miners work.",
      {
          config::member<LearningTask, Task>("learning", "Train a model on data.",
                                             "McMahan et al. 2017, arXiv:1602.05629"),
          config::member<TimingTask, Task>(
              "timing", "Only time and bytes: miners train a model of a given size, and nothing is learned.",
              "Douillard et al. 2025, arXiv:2501.18512"),
          config::member<SyntheticTask, Task>("synthetic",
                                              "Only coordination: shards have a given amount of work and size.", "—"),
          config::member<RowTimesStakeTask, Task>("row_times_stake",
                                                  "A demonstration: each miner multiplies its rows by its stake.", "—"),
          config::member<OwnWorkTask, Task>("own", "Your own computation, from your program in C++ or Python.", "—"),
      }};
  return all;
}

}  // namespace stakemine::tasks

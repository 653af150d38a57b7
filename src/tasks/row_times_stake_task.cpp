// SPDX-License-Identifier: Apache-2.0
#include "stakemine/config/description.hpp"
#include "stakemine/tasks/task.hpp"

#include "tasks/loaded_data.hpp"
#include "tasks/row_times_stake_workload.hpp"

#include <fmt/core.h>

namespace stakemine::tasks {

const config::ObjectDescription& RowTimesStakeTask::Options::description() {
  static const auto described =
      config::Description<Options>("row_times_stake",
                                   "Each miner multiplies its rows by its stake. A shard is one row.")
          .field("data", &Options::data, "The data. Only its training rows are used.", {.required = true})
          .check([](const Options& options, const config::ReportError& report_error) {
            if (options.data.make()->storage() == learning::Storage::sparse)
              report_error("data",
                           "is stored as sparse rows, which this task does not support; expected dense storage");
          });
  return described;
}

std::unique_ptr<protocol::Workload> RowTimesStakeTask::build(const TaskRequest& request) {
  // The task reads only the features, so any kind of target will do.
  const bool has_classes = options_.data.make()->has_target(learning::Target::classes);
  if (data_ == nullptr)
    data_ = std::make_shared<const learning::Dataset>(
        load_data(options_.data,
                  {.seed = request.seed,
                   .target = has_classes ? learning::Target::classes : learning::Target::numbers,
                   .runner = request.runner,
                   .memory_limit_bytes = request.memory_limit_bytes},
                  request.loaded));
  summary_ =
      fmt::format("row × stake: {}, {} rows of {} features", data_->name, data_->train_count, data_->features.columns);
  return std::make_unique<RowTimesStakeWorkload>(data_,
                                                 std::vector<double>(request.stakes.begin(), request.stakes.end()));
}

TaskNeeds RowTimesStakeTask::needs() const {
  const learning::MemoryEstimate estimate = options_.data.make()->memory_estimate();
  return {.data = {{"/task/data/" + estimate.field, 3 * estimate.bytes}},
          .update_bytes = estimate.features * sizeof(double),
          .most_updates = estimate.rows};
}

}  // namespace stakemine::tasks

// SPDX-License-Identifier: Apache-2.0
/// Begins and ends a run's copy of a user's own work.
#pragma once

#include "tasks/own/fingerprints.hpp"
#include "tasks/own/own_work_task.hpp"
#include "tasks/own/work_costs.hpp"

namespace stakemine::tasks {

struct StartedWork {
  std::shared_ptr<ShardCode> code;
  std::shared_ptr<Fingerprints> fingerprints;
  std::shared_ptr<const CostModel> costs;  ///< null without "costs"
  config::Value options;                   ///< all that the work has read, also defaults, in the order of their names
};

/// Copies the work and calls its `on_work_start`. \param file names the config in errors. \throws UserError for an
/// option that is wrong or was not read, for a wrong number of shards, and for the costs of something else; WorkFault.
[[nodiscard]] StartedWork start_work(const OwnWorkTask::Options& task, std::uint64_t seed, const std::string& file);

/// Whether only the user's work knows the type of the field with this JSON pointer.
[[nodiscard]] inline bool is_work_option(std::string_view pointer) {
  return pointer.starts_with("/task/options/");
}

/// Finds these errors before a study begins. It does nothing for other tasks, and if there are no options and costs.
void check_work_options(const config::Choice<Task>& task, std::uint64_t seed, const std::string& file);

/// Calls `on_work_finish`. \throws WorkFault
void finish_work(const ShardCode& code, const std::string& folder);

}  // namespace stakemine::tasks

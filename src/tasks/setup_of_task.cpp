// SPDX-License-Identifier: Apache-2.0
#include "tasks/setup_of_task.hpp"

#include "tasks/own/own_work_task.hpp"

namespace stakemine::tasks {

const protocol::MinerSetup* setup_of(const config::Choice<Task>& task) {
  const auto* const synthetic = task.options_as<SyntheticTask::Options>();
  if (synthetic != nullptr && synthetic->setup) return &*synthetic->setup;
  const OwnWorkTask::Options* const own = own_work_of(task);
  return own != nullptr && own->setup ? &*own->setup : nullptr;
}

}  // namespace stakemine::tasks

// SPDX-License-Identifier: Apache-2.0
/// Gives a user's own work to a config that is being read.
#pragma once

#include "stakemine/config/reader.hpp"
#include "stakemine/experiment/config.hpp"

#include "core/platform/platform.hpp"
#include "experiment/config/refusals.hpp"
#include "tasks/own/own_work_task.hpp"

#include <fmt/core.h>

namespace stakemine::experiment {

/// Calls `read`, for which "own" is then the default task and the only legal one. \param code null: it only reads.
void read_with_work(const std::shared_ptr<const tasks::ShardCode>& code, ExperimentConfig& config,
                    config::Reader& reader, const auto& read) {
  if (code == nullptr) return read(config, reader);
  config.task = tasks::OwnWorkTask::choose({});
  reader.preset_key = "task";
  read(config, reader);
  if (tasks::own_work_of(config.task) == nullptr)
    refuse(reader, "/task",
           fmt::format("\"{}\" would run in place of your {}; remove the task, for example with --set /task=null",
                       config.task.name(), code->name()));
  tasks::bind_code(config.task, code);
  // The program is an input, so that no run or study is resumed with other code.
  if (code == tasks::WorkScope::current())
    reader.files.push_back(
        {{"your program", platform::program_file()}, config::FileStamp::of(platform::program_file())});
}

/// Null unless the config has a user's own work.
[[nodiscard]] inline std::shared_ptr<const tasks::ShardCode> work_of_config(const ExperimentConfig& config) {
  const auto* const own_work = tasks::own_work_of(config.task);
  return own_work != nullptr ? own_work->code : nullptr;
}

}  // namespace stakemine::experiment

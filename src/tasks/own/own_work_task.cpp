// SPDX-License-Identifier: Apache-2.0
#include "tasks/own/own_work_task.hpp"

#include "stakemine/config/description.hpp"
#include "stakemine/core/error.hpp"

#include "tasks/own/merging_workload.hpp"

#include <fmt/core.h>

namespace stakemine::tasks {

const config::ObjectDescription& OwnWorkTask::Options::description() {
  using config::Dimension;
  static const auto described =
      config::Description<Options>("own", "Your own computation in C++ or Python. Its program chooses this task.")
          .field("shard_work", &Options::shard_work_flop,
                 "Work per shard. Default: 1 Mflop is assumed. A run under the wall clock prints what it has measured.",
                 {.dimension = Dimension::work, .range = config::between(0, 1e30)})
          .field("shard_size", &Options::shard_size_bytes,
                 "Size of a shard in an assignment, which also has the state.",
                 {.dimension = Dimension::size, .range = config::between(0, 1e15)})
          .field("result_size", &Options::result_size_bytes, "Size of a result. Default: its serialised size.",
                 {.dimension = Dimension::size, .range = config::between(0, 1e15)});
  return described;
}

config::Choice<Task> OwnWorkTask::choose(Options options) {
  return {family().members()[family().index_of("own")], std::make_shared<Options>(std::move(options))};
}

std::unique_ptr<protocol::Workload> OwnWorkTask::build(const TaskRequest& request) {
  constexpr std::uint64_t kMostShards = std::uint64_t{1} << 53;  // Metrics count them in doubles.
  const std::string place = request.file.empty() ? "/task" : request.file + ": /task";
  if (options_.code == nullptr)
    throw UserError(place + ": \"own\" is your own computation; run this config with the program that contains it");
  const std::uint64_t shards = options_.code->shards();
  if (shards == 0 || shards > kMostShards)
    throw UserError(fmt::format("{}: {} has {} shards; expected 1 to 2^53, so check that it has found its data", place,
                                options_.code->name(), shards));
  summary_ = fmt::format(
      "own: {}, {} shards a round, {} each{}", options_.code->name(), shards,
      config::format_quantity(options_.shard_work_flop.value_or(kAssumedShardWork_flop), config::Dimension::work),
      options_.shard_work_flop ? "" : " (assumed)");
  return std::make_unique<MergingWorkload>(options_, request);
}

TaskNeeds OwnWorkTask::needs() const {
  return {.data = {},
          .update_bytes = sizeof(double),
          .state_bytes = RoundResults::kBytesPerRange,
          .most_updates = options_.code != nullptr ? static_cast<double>(options_.code->shards()) : 0};
}

void bind_code(config::Choice<Task>& task, std::shared_ptr<const ShardCode> code) {
  if (own_work_of(task) == nullptr) return;
  OwnWorkTask::Options options = *own_work_of(task);
  options.code = std::move(code);
  task = OwnWorkTask::choose(std::move(options));
}

bool runs_users_code(const config::Choice<Task>& task) {
  return own_work_of(task) != nullptr || Task::family().index_of(task.name()) == Task::family().size();
}

}  // namespace stakemine::tasks

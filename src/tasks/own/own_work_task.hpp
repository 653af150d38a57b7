// SPDX-License-Identifier: Apache-2.0
/// The task "own": a user's computation on shards (stakemine/shard_work.hpp).
#pragma once

#include "stakemine/input/input_file.hpp"
#include "stakemine/input/value.hpp"
#include "stakemine/tasks/shard_code.hpp"
#include "stakemine/tasks/task.hpp"

#include "protocol/books/result_merger.hpp"

#include <exception>

namespace stakemine::tasks {

class Fingerprints;
class WorkOutline;

/// The field "options".
struct WorkOptions {
  config::Value::Object values;
};

class OwnWorkTask final : public Task {
 public:
  static constexpr double kAssumedShardWork_flop = 1e6;

  struct Options {
    std::optional<double> shard_work_flop;
    double shard_size_bytes = 0;
    std::optional<double> result_size_bytes;
    std::optional<WorkOptions> options;
    std::optional<config::InputFile> costs;
    std::optional<protocol::MinerSetup> setup;

    // These are not fields of the document.
    std::shared_ptr<const ShardCode> code;  ///< null in a program that can only read this config
    /// Sees the accepted ranges of each round in their order and their merged result, before the state changes; may be
    /// empty.
    std::function<void(Round, const ShardCode&, std::span<const protocol::MinerShards>, const ShardResult&)> inspect;
    std::function<void(const std::exception&)> notice_fault;  ///< learns why the code ends the run; may be empty
    /// Limits the bytes of results that wait for their merge. The default is the budget of held_bytes.hpp.
    std::optional<std::uint64_t> most_held_bytes;
    std::function<std::shared_ptr<Fingerprints>()> make_fingerprints;  ///< for each run; empty: the usual ones
    std::shared_ptr<WorkOutline> outline;  ///< if it is not null, runs follow it and compute nothing (stand_in.hpp)

    static const config::ObjectDescription& description();
  };
  explicit OwnWorkTask(const Options& options) : options_(options) {}
  [[nodiscard]] static config::Choice<Task> choose(Options options);

  [[nodiscard]] std::unique_ptr<protocol::Workload> build(const TaskRequest& request) override;
  [[nodiscard]] std::string summary() const override { return summary_; }
  [[nodiscard]] TaskNeeds needs() const override;

 private:
  Options options_;
  std::string summary_;
};

/// Null for any other task.
[[nodiscard]] inline const OwnWorkTask::Options* own_work_of(const config::Choice<Task>& task) {
  return task.options_as<OwnWorkTask::Options>();
}
/// Gives the code to a task "own". Other tasks stay as they are.
void bind_code(config::Choice<Task>& task, std::shared_ptr<const ShardCode> code);
/// Whether the simulated time of a user's own work rests on neither "shard_work" nor "costs".
[[nodiscard]] bool assumes_work(const config::Choice<Task>& task);
/// Whether the task is "own", and its work has `on_work_round` or is not known.
[[nodiscard]] bool may_have_metrics(const config::Choice<Task>& task);
/// Whether the miners run a user's code: the task "own", or one that is not in the family's table.
[[nodiscard]] bool runs_users_code(const config::Choice<Task>& task);

}  // namespace stakemine::tasks

// SPDX-License-Identifier: Apache-2.0
/// The field "setup", which the task "synthetic" and a custom workload share.
#pragma once

#include "stakemine/protocol/miner_setup.hpp"
#include "stakemine/tasks/task.hpp"

namespace stakemine::tasks {

inline constexpr const char* kSetupText =
    "An image or input that each miner fetches before its first shard, and again after a crash or a leave. The "
    "deadline of an assignment begins after it. Default: none. "
    R"(Example: "task": {"type": "synthetic", "setup": {"size": "2 GB", "time": "30 s"}})";

/// Returns null if the task has none.
[[nodiscard]] const protocol::MinerSetup* setup_of(const config::Choice<Task>& task);

}  // namespace stakemine::tasks

// SPDX-License-Identifier: Apache-2.0
/// Notices when a user's C++ code crashes or hangs in this process, and says in which call.
#pragma once

#include "stakemine/stress/stress.hpp"

#include "core/platform/child_process.hpp"
#include "core/platform/crash_catcher.hpp"
#include "engine/ticker.hpp"

namespace stakemine::stress {

/// Makes a task "own" in C++ note its calls. Any other task stays as it is, and the rest of this file ignores it.
void watch_calls(config::Choice<tasks::Task>& task);
/// Thread-safe.
[[nodiscard]] bool has_running_call(const config::Choice<tasks::Task>& task);
/// A sentence to append if the latest exception came from a run in which shards were missing; else empty.
[[nodiscard]] std::string note_on_exception(const config::Choice<tasks::Task>& task);

/// platform::run_in_child(), during which a WorkGuard names the child's long calls, but gives no verdict on them.
[[nodiscard]] platform::ChildEnd run_in_watched_child(
    const config::Choice<tasks::Task>& task, const std::function<std::string()>& act,
    const std::function<bool(const platform::ChildTimes&)>& may_go_on);

/// A call hangs if it lasts for the patience or a tenth of the duration, plus several times as long as earlier calls.
/// In the first round, the patience is 30 times as long while the process uses the processor.
class WorkGuard {
 public:
  /// \param end_process gets the failed test on another thread. It must not return, because a call cannot be stopped.
  /// \param notify gets a line on that thread when a call has lasted for the patience.
  WorkGuard(const NetworkStress& network, const StressOptions& options, std::function<void(StressCell)> end_process,
            std::function<void(const std::string&)> notify);

 private:
  std::optional<platform::CrashCatcher> catcher_;
  std::optional<engine::Ticker> ticker_;
};

}  // namespace stakemine::stress

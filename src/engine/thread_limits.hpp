// SPDX-License-Identifier: Apache-2.0
/// Keeps the threads of a process within its thread option and within the limits of the system.
///
/// Work on N threads has up to N threads of our own, N − 1 that oneTBB keeps, and a few for signals and timers.
#pragma once

#include "core/platform/thread_room.hpp"

#include <concepts>
#include <functional>
#include <memory>
#include <stdexcept>
#include <stop_token>
#include <system_error>
#include <thread>
#include <utility>

namespace stakemine::engine {

/// The system has refused a thread. This is no RunError, because a study must not store it as the result of a run.
class OutOfThreads final : public std::runtime_error {
 public:
  static constexpr const char* kLine =
      "the system allows no further thread; lower --threads, or raise the limit (ulimit -u, ulimit -v or pids.max)";
  OutOfThreads() : std::runtime_error(kLine) {}
};

/// Whether oneTBB has failed to start a thread. That can happen if another process takes the last ones.
[[nodiscard]] bool is_failed_start_of_worker(const std::exception& error);

/// \param body takes a stop token, or nothing. \throws OutOfThreads
[[nodiscard]] std::jthread start_thread(auto body) try {
  return std::jthread{
      [thread_scope = std::make_unique<platform::OwnThreads>(), body = std::move(body)](const std::stop_token& stop) {
        if constexpr (std::invocable<decltype(body), std::stop_token>) {
          body(stop);
        } else {
          body();
        }
      }};
} catch (const std::system_error&) {
  throw OutOfThreads{};
}

/// Lowers a number of threads ≥ 1 to what the system's limits allow. This must be known in advance, because oneTBB
/// ends the process if it cannot start a thread.
[[nodiscard]] unsigned affordable_threads(unsigned threads);

/// Returns how many runs on the wall clock may overlap, so that the process has at most 2 · `threads` + 8 threads,
/// and room for their stacks.
[[nodiscard]] unsigned most_runs_on_wall_clock(unsigned threads);

/// From now on, oneTBB's limit of threads is lowered to what the runs need, also between runs. Otherwise it starts up
/// to one thread per core for pools that have just ended. This affects all users of oneTBB in the process, so only a
/// command does it, or a library whose threads are scarce.
void keep_limit_of_workers();
[[nodiscard]] bool keeps_limit_of_workers();
/// Calls keep_limit_of_workers() if the system has no room for a worker on each core beside work on `threads` threads.
void keep_limit_if_scarce(unsigned threads);

/// While it lives, the calling thread may wait for runs on other threads. If the caller is inside a task of oneTBB, the
/// pools of the wall clock make up for the worker that it may occupy.
class WaitingCaller {
 public:
  WaitingCaller();
  WaitingCaller(const WaitingCaller&) = delete;
  WaitingCaller& operator=(const WaitingCaller&) = delete;
  ~WaitingCaller();

 private:
  bool is_in_task_, is_worker_;
};

/// While it lives, "one thread per core" means at most `threads` to the calling thread. A value of 0 sets no limit.
class DefaultThreads {
 public:
  explicit DefaultThreads(unsigned threads);
  DefaultThreads(const DefaultThreads&) = delete;
  DefaultThreads& operator=(const DefaultThreads&) = delete;
  ~DefaultThreads();

  [[nodiscard]] static unsigned count();

 private:
  unsigned outer_;
};

/// While it lives, the calling thread is itself the coordinator's thread of its runs. That spares each run a new thread
/// with cold caches. A user's code must never run on the user's own thread in this way.
class DedicatedThread {
 public:
  DedicatedThread();
  DedicatedThread(const DedicatedThread&) = delete;
  DedicatedThread& operator=(const DedicatedThread&) = delete;
  ~DedicatedThread();

 private:
  bool outer_;
};

/// Calls `coordinate` on the coordinator's thread, waits for it, and rethrows its exception.
void on_coordinators_thread(const std::function<void()>& coordinate);
/// The thread that waits for the calling coordinator; for all other callers, their own thread.
[[nodiscard]] std::thread::id thread_of_run();

}  // namespace stakemine::engine

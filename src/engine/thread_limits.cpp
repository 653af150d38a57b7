// SPDX-License-Identifier: Apache-2.0
#include "engine/thread_limits.hpp"

#include "core/input_notes.hpp"
#include "core/interruption.hpp"
#include "core/platform/platform.hpp"
#include "core/platform/thread_room.hpp"

#include <algorithm>
#include <exception>
#include <optional>
#include <string_view>

#include <fmt/core.h>

namespace stakemine::engine {
namespace {

constexpr unsigned kServiceThreads = 3;

struct ThreadRole {
  unsigned most_default_threads = 0;
  bool is_dedicated = false;
  std::optional<std::thread::id> waiting_thread;
};

ThreadRole& role_of_thread() {
  thread_local ThreadRole role;
  return role;
}

// Without a lower limit, oneTBB may start a worker for each core. Says whether these would fit beside a run's threads.
bool has_room_for_all_cores(std::size_t threads_of_run) {
  const std::size_t all = threads_of_run + std::thread::hardware_concurrency();
  if (const auto stacks = platform::room_for_stacks()) {
    // The stacks of all threads may fill half of the address space. Those that a run starts also get heaps, so they may
    // fill only an eighth. A run has a few pools, and oneTBB may start workers for each of them.
    constexpr std::size_t kEighthsInHalf = 4, kPoolsOfRun = 4;
    if (all > kEighthsInHalf * *stacks) return false;
    if (std::min(all, kPoolsOfRun * threads_of_run) > *stacks) return false;
  }
  return platform::room_for_threads(all) == all;
}

}  // namespace

// oneTBB throws a plain std::runtime_error.
bool is_failed_start_of_worker(const std::exception& error) {
  return std::string_view{error.what()}.starts_with("pthread_create");
}

// The test for room starts threads, so a program that keeps the limit anyway leaves it out.
void keep_limit_if_scarce(unsigned threads) {
  if (keeps_limit_of_workers()) return;
  if (!has_room_for_all_cores(2 * std::size_t{threads} + kServiceThreads)) keep_limit_of_workers();
}

unsigned affordable_threads(unsigned threads) {
  constexpr std::size_t kFewThreads = 2;
  if (threads <= 1) return 1;
  std::size_t wanted = threads;
  if (const auto stacks = platform::room_for_stacks()) wanted = std::min(wanted, std::max(kFewThreads, *stacks / 2));
  const std::size_t room = platform::room_for_threads(2 * wanted + kServiceThreads);
  const std::size_t allowed = (std::max<std::size_t>(room, kServiceThreads + 2) - kServiceThreads) / 2;
  if (allowed < threads) keep_limit_of_workers();
  keep_limit_if_scarce(threads);
  if (allowed < wanted)
    note_input("--threads", fmt::format("the system limits threads, so work in virtual time uses {}", allowed));
  return static_cast<unsigned>(allowed);
}

// Such a run has a coordinator, a worker and a thread for its timers.
unsigned most_runs_on_wall_clock(unsigned threads) {
  constexpr unsigned kThreadsOfRun = 3, kSpareThreads = 8;
  std::size_t most_threads = 2 * threads + kSpareThreads - kServiceThreads;
  if (const auto stacks = platform::room_for_stacks()) most_threads = std::min(most_threads, *stacks);
  return std::clamp(static_cast<unsigned>(most_threads / kThreadsOfRun), 1U, threads);
}

DefaultThreads::DefaultThreads(unsigned threads)
    : outer_(std::exchange(role_of_thread().most_default_threads, threads)) {}

DefaultThreads::~DefaultThreads() {
  role_of_thread().most_default_threads = outer_;
}

unsigned DefaultThreads::count() {
  const unsigned cores = platform::usable_cores(), most = role_of_thread().most_default_threads;
  return most == 0 ? cores : std::min(cores, most);
}

DedicatedThread::DedicatedThread() : outer_(std::exchange(role_of_thread().is_dedicated, true)) {}

DedicatedThread::~DedicatedThread() {
  role_of_thread().is_dedicated = outer_;
}

void on_coordinators_thread(const std::function<void()>& coordinate) {
  if (role_of_thread().is_dedicated) {
    coordinate();
    return;
  }
  const WaitingCaller waiting;
  std::exception_ptr failure;
  start_thread([&, abandoned = Interruptible::flag(), caller = thread_of_run()] {
    role_of_thread().waiting_thread = caller;
    const Interruptible as_the_caller{abandoned};
    try {
      coordinate();
    } catch (...) {
      failure = std::current_exception();
    }
  }).join();
  if (failure) std::rethrow_exception(failure);
}

std::thread::id thread_of_run() {
  return role_of_thread().waiting_thread.value_or(std::this_thread::get_id());
}

}  // namespace stakemine::engine

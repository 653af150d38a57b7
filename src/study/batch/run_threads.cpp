// SPDX-License-Identifier: Apache-2.0
#include "study/batch/run_threads.hpp"

#include "core/platform/resident_memory.hpp"
#include "core/platform/single_heap.hpp"
#include "engine/thread_limits.hpp"
#include "study/batch/study_ranks.hpp"

#include <algorithm>
#include <utility>

namespace stakemine::study {

std::optional<EndedRun> RunThreads::next_ended(std::chrono::nanoseconds patience) {
  try {
    for (; !waiting_.empty() && running_.size() < threads_; waiting_.pop_front()) start(waiting_.front());
  } catch (const engine::OutOfThreads&) {  // The run can wait until another one has ended.
    if (running_.empty()) throw;
  }
  std::unique_lock lock{mutex_};
  if (!run_ended_.wait_for(lock, patience, [this] { return std::ranges::any_of(running_, &Running::has_ended); }))
    return std::nullopt;
  const auto ended = std::ranges::find_if(running_, &Running::has_ended);
  lock.unlock();
  EndedRun run = std::move(ended->run);
  running_.erase(ended);
  return run;
}

void RunThreads::start(const RunGrant& grant) {
  std::list<Running> added(1);  // It joins the others only if its thread starts.
  Running& running = added.front();
  running.run.grant = grant;
  running.memory_bytes = batch_.needs(grant.index).memory_bytes;
  make_room_for(running.memory_bytes);
  if (threads_ == 1 && StudyRanks::current() == nullptr) {
    make(running);
  } else {
    running.thread = engine::start_thread([this, &running] {
      engine::dedicate_thread_to_run();
      make(running);
    });
  }
  running_.splice(running_.end(), added);
}

void RunThreads::make(Running& running) {
  try {
    const engine::DefaultThreads granted{running.run.grant.threads};
    Archive result;
    batch_.run(running.run.grant, result);
    running.run.result = std::move(result).bytes();
  } catch (...) {
    running.run.failure = std::current_exception();
  }
  std::unique_lock lock{mutex_};
  running.has_ended = true;
  lock.unlock();
  run_ended_.notify_one();
}

void RunThreads::make_room_for(double bytes) {
  constexpr double kKeptShare = 0.25;
  const double bytes_of_heap = kKeptShare * memory_bytes_ / (2 * threads_);  // oneTBB's threads have heaps too.
  if (bytes > bytes_of_heap && !std::exchange(is_memory_scarce_, true)) platform::limit_kept_memory(bytes_of_heap);
  if (!is_memory_scarce_) return;
  for (const Running& other : running_) bytes += other.memory_bytes;
  if (platform::resident_memory_bytes().value_or(0) + bytes > memory_bytes_) platform::release_freed_memory();
}

}  // namespace stakemine::study

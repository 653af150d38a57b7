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
  start_waiting_runs();

  const auto has_ended_run = [this] { return std::ranges::any_of(running_, &Worker::has_ended); };
  std::unique_lock lock{mutex_};
  const bool has_ended_in_time = run_ended_.wait_for(lock, patience, has_ended_run);
  if (!has_ended_in_time) return std::nullopt;
  const auto worker = std::ranges::find_if(running_, &Worker::has_ended);
  lock.unlock();

  EndedRun run = std::move(worker->run);
  idle_.splice(idle_.begin(), running_, worker);
  return run;
}

void RunThreads::start_waiting_runs() {
  try {
    while (!waiting_.empty() && running_.size() < threads_) {
      start(waiting_.front());
      waiting_.pop_front();
    }
  } catch (const engine::OutOfThreads&) {
    // Leave the run in the queue until another one has ended. If none is running, waiting would not help.
    if (running_.empty()) throw;
  }
}

void RunThreads::start(const RunGrant& grant) {
  // End the idle threads if their buffers would hold scarce memory, or if the run needs several threads.
  if (is_memory_scarce_ || grant.threads > 1) idle_.clear();
  if (idle_.empty()) idle_.emplace_front();

  Worker& worker = idle_.front();
  worker.run = EndedRun{.grant = grant};
  worker.memory_bytes = batch_.needs(grant.index).memory_bytes;
  make_room_for(worker.memory_bytes);

  std::unique_lock lock{mutex_};
  worker.has_ended = false;
  lock.unlock();

  const bool uses_callers_thread = threads_ == 1 && StudyRanks::current() == nullptr;
  if (uses_callers_thread) {
    make(worker);
  } else if (worker.thread.joinable()) {  // The worker still has the thread of its last run.
    worker.has_next_run.notify_one();
  } else {
    worker.thread = engine::start_thread([this, &worker](const std::stop_token& stop) { serve(worker, stop); });
  }
  running_.splice(running_.end(), idle_, idle_.begin());
}

void RunThreads::serve(Worker& worker, const std::stop_token& stop) {
  const engine::DedicatedThread only_for_runs;  // It lets each run's coordinator use this thread instead of a new one.
  const auto has_run = [&] { return !worker.has_ended; };  // start() clears the flag to hand over a run.
  while (!stop.stop_requested()) {
    std::unique_lock lock{mutex_};
    // Wait for an hour at a time. A wait without a time limit needs a newer C++ library than that of Red Hat 9.
    const bool has_got_run = worker.has_next_run.wait_for(lock, stop, std::chrono::hours{1}, has_run);
    if (!has_got_run) continue;
    lock.unlock();
    make(worker);
  }
}

void RunThreads::make(Worker& worker) {
  try {
    // Limit the run's default of "one thread per core" to the granted threads.
    const engine::DefaultThreads granted{worker.run.grant.threads};
    Archive result;
    batch_.run(worker.run.grant, result);
    worker.run.result = std::move(result).bytes();
  } catch (...) {
    worker.run.failure = std::current_exception();
  }
  std::unique_lock lock{mutex_};
  worker.has_ended = true;
  lock.unlock();
  run_ended_.notify_one();
}

void RunThreads::make_room_for(double bytes) {
  // Compute how much freed memory each heap may keep.
  constexpr double kKeptShare = 0.25;        // of the memory, for all heaps together
  const unsigned heap_count = 2 * threads_;  // oneTBB's threads have heaps too.
  const double bytes_per_heap = kKeptShare * memory_bytes_ / heap_count;

  // Memory counts as scarce from the first run that needs more than a heap may keep.
  if (!is_memory_scarce_ && bytes > bytes_per_heap) {
    is_memory_scarce_ = true;
    platform::limit_kept_memory(bytes_per_heap);
  }
  if (!is_memory_scarce_) return;

  // Release the freed memory if the needs of this run and of the running ones do not fit on top of the resident memory.
  double needed_bytes = bytes;
  for (const Worker& other : running_) needed_bytes += other.memory_bytes;
  const double resident_bytes = platform::resident_memory_bytes().value_or(0);
  if (resident_bytes + needed_bytes > memory_bytes_) platform::release_freed_memory();
}

}  // namespace stakemine::study

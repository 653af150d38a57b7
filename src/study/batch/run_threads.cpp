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
  if (!run_ended_.wait_for(lock, patience, [this] { return std::ranges::any_of(running_, &Worker::has_ended); }))
    return std::nullopt;
  const auto ended = std::ranges::find_if(running_, &Worker::has_ended);
  lock.unlock();
  EndedRun run = std::move(ended->run);
  idle_.splice(idle_.begin(), running_, ended);
  return run;
}

void RunThreads::start(const RunGrant& grant) {
  if (is_memory_scarce_ || grant.threads > 1) idle_.clear();
  if (idle_.empty()) idle_.emplace_front();
  Worker& worker = idle_.front();
  worker.run = {grant};
  worker.memory_bytes = batch_.needs(grant.index).memory_bytes;
  make_room_for(worker.memory_bytes);
  std::unique_lock lock{mutex_};
  worker.has_ended = false;
  lock.unlock();
  if (threads_ == 1 && StudyRanks::current() == nullptr) {
    make(worker);
  } else if (worker.thread.joinable()) {
    worker.has_next_run.notify_one();
  } else {
    worker.thread = engine::start_thread([this, &worker](const std::stop_token& stop) { serve(worker, stop); });
  }
  running_.splice(running_.end(), idle_, idle_.begin());
}

void RunThreads::serve(Worker& worker, const std::stop_token& stop) {
  const engine::DedicatedThread only_for_runs;
  while (!stop.stop_requested()) {
    std::unique_lock lock{mutex_};
    // A wait without a time limit needs a newer C++ library than that of Red Hat 9.
    if (!worker.has_next_run.wait_for(lock, stop, std::chrono::hours{1}, [&] { return !worker.has_ended; })) continue;
    lock.unlock();
    make(worker);
  }
}

void RunThreads::make(Worker& worker) {
  try {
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
  constexpr double kKeptShare = 0.25;
  const double bytes_of_heap = kKeptShare * memory_bytes_ / (2 * threads_);  // oneTBB's threads have heaps too.
  if (bytes > bytes_of_heap && !std::exchange(is_memory_scarce_, true)) platform::limit_kept_memory(bytes_of_heap);
  if (!is_memory_scarce_) return;
  for (const Worker& other : running_) bytes += other.memory_bytes;
  if (platform::resident_memory_bytes().value_or(0) + bytes > memory_bytes_) platform::release_freed_memory();
}

}  // namespace stakemine::study

// SPDX-License-Identifier: Apache-2.0
/// Makes the runs that a process was granted, within its limits of threads and memory.
#pragma once

#include "study/batch/batch.hpp"

#include <chrono>
#include <condition_variable>
#include <deque>
#include <exception>
#include <list>
#include <mutex>
#include <optional>
#include <string>
#include <thread>

namespace stakemine::study {

struct EndedRun {
  RunGrant grant;
  std::string result{};
  std::exception_ptr failure{};  ///< is not sent to other ranks

  void serialize(Archive& archive) { archive(grant, result); }
};

/// Each run gets a new thread, which is also its coordinator's. So stacks and `thread_local` buffers exist only for
/// running runs, and the next thread takes over the heap of the last one. The threads are not oneTBB's, which would
/// count a busy worker as available to the run's own pool. A single process with one thread makes the runs on the
/// caller's thread.
///
/// RunQueue counts only the memory of running runs, but each thread's heap also keeps what earlier runs have freed. If
/// that could exceed the limit, freed memory is returned to the system before a run starts.
///
/// Only one thread may use this class. Its destructor waits for the running runs.
class RunThreads {
 public:
  /// \param memory_bytes for the whole process.
  RunThreads(const RunBatch& batch, unsigned threads, double memory_bytes)
      : batch_(batch), threads_(threads), memory_bytes_(memory_bytes) {}

  void add(const RunGrant& grant) { waiting_.push_back(grant); }
  void drop_waiting_runs() { waiting_.clear(); }
  [[nodiscard]] bool is_idle() const { return running_.empty() && waiting_.empty(); }
  /// Starts waiting runs as far as there are threads. Then returns a run that has ended, or that ends within
  /// `patience`. \throws engine::OutOfThreads if the system allows no thread at all.
  [[nodiscard]] std::optional<EndedRun> next_ended(std::chrono::nanoseconds patience);

 private:
  struct Running {
    EndedRun run;
    double memory_bytes = 0;
    bool has_ended = false;
    std::jthread thread{};
  };
  void start(const RunGrant& grant);
  void make(Running& running);
  void make_room_for(double bytes);

  const RunBatch& batch_;
  unsigned threads_;
  double memory_bytes_;
  bool is_memory_scarce_ = false;
  std::deque<RunGrant> waiting_;
  std::mutex mutex_;  // guards Running::has_ended
  std::condition_variable run_ended_;
  std::list<Running> running_;  // is declared last, because its threads use the other members
};

}  // namespace stakemine::study

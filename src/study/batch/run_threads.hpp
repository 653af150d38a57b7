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

/// Each run has a thread, which is also its coordinator's. The threads are not oneTBB's, which would count a busy
/// worker as available to the run's own pool. They start on demand. Idle ones end if a run needs several threads, or if
/// their `thread_local` buffers would hold scarce memory. A single process with one thread uses the caller's.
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
  struct Worker {
    EndedRun run;
    double memory_bytes = 0;
    bool has_ended = false;
    std::condition_variable_any has_next_run{};
    std::jthread thread{};
  };
  void start_waiting_runs();
  /// Gives the run to an idle worker, or to a new one.
  void start(const RunGrant& grant);
  /// The loop of a worker's thread: makes each run that the worker is given, until the thread is stopped.
  void serve(Worker& worker, const std::stop_token& stop);
  /// Makes the worker's run, keeps its result or its exception, and reports that it has ended.
  void make(Worker& worker);
  /// Returns freed memory to the system if a further run of this size could exceed the limit.
  void make_room_for(double bytes);

  const RunBatch& batch_;
  unsigned threads_;
  double memory_bytes_;
  bool is_memory_scarce_ = false;
  std::deque<RunGrant> waiting_;
  std::mutex mutex_;  // guards Worker::has_ended
  std::condition_variable run_ended_;
  // The workers are declared last, because their threads use the other members.
  std::list<Worker> running_;
  std::list<Worker> idle_;
};

}  // namespace stakemine::study

// SPDX-License-Identifier: Apache-2.0
/// The threads that run actor groups: a oneTBB arena. Only pool.cpp includes TBB.
#pragma once

#include <cstddef>
#include <functional>
#include <memory>

namespace stakemine::engine {

/// No thread begins a job while it is inside another, even if that job waits for its own oneTBB tasks. So a user's code
/// may hold a lock or a `thread_local` buffer across a `parallel_for`.
class Pool {
 public:
  enum class Callers {
    stay_outside,  ///< jobs run only on the pool's own threads
    help,          ///< a thread that calls run_all belongs to the pool during the call
  };

  /// A job that the pool runs; `index` identifies a part of it. Must not throw.
  class Job {
   public:
    virtual ~Job() = default;
    virtual void run(std::size_t index) = 0;
    void run_isolated(std::size_t index);
  };

  /// \param threads ≥ 1.
  Pool(unsigned threads, Callers callers);
  Pool(const Pool&) = delete;
  Pool& operator=(const Pool&) = delete;
  /// \pre no job is running.
  ~Pool();

  /// Runs job.run(index) once, as soon as a thread is free. Any thread.
  void enqueue(Job& job, std::size_t index);
  /// Runs job.run(first) … job.run(last − 1) in parallel, and `beside` on the calling thread. Returns when all are
  /// done. Only for Callers::help.
  void run_all(Job& job, std::size_t first, std::size_t last, const std::function<void()>& beside);
  /// Number of the pool's thread that runs the current job, 0 … slot_count() − 1. No two threads that run at the same
  /// time have the same number.
  [[nodiscard]] static std::size_t slot();
  [[nodiscard]] std::size_t slot_count() const noexcept;

 private:
  struct Arena;
  std::unique_ptr<Arena> arena_;
};

}  // namespace stakemine::engine

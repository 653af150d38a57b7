// SPDX-License-Identifier: Apache-2.0
/// Detects when a wall-clock run has nothing left to do, and records why it ends.
#pragma once

#include "stakemine/engine/runtime.hpp"

#include "engine/atomics.hpp"
#include "engine/doorbell.hpp"

#include <atomic>
#include <cstdint>
#include <exception>
#include <mutex>
#include <utility>

namespace stakemine::engine {

/// Thread-safe. Counts whatever keeps the run going: claimed LPs (they have mail, run, or wait for room) and pending
/// timers. Messages in mailboxes need no count, because their LP is claimed.
template <class Atomics = StdAtomics>
class RunActivity {
 public:
  /// Adds activities. Must be called before they can finish.
  void begin(std::uint64_t count = 1) noexcept { busy_.fetch_add(count, std::memory_order_relaxed); }
  /// Removes finished activities. Must be called after everything that they caused has been added: then 0 means that
  /// nothing is left.
  void done(std::uint64_t count = 1) {
    // Acquire–release: the thread that reaches 0 sees everything that the others did.
    if (busy_.fetch_sub(count, std::memory_order_acq_rel) == count) end(Ending::quiescent);
  }

  /// Ends the run. Only the first reason counts.
  void end(Ending ending) {
    const std::lock_guard lock(mutex_);
    end_locked(ending);
  }

  void fail(std::exception_ptr failure) {
    const std::lock_guard lock(mutex_);
    if (!failure_) failure_ = std::move(failure);
    end_locked(Ending::stopped);
  }

  /// True: no thread may start to handle another message.
  [[nodiscard]] bool ended() const noexcept { return ended_.load(std::memory_order_acquire); }

  // To be called after all threads have stopped:
  [[nodiscard]] Ending ending() const noexcept { return ending_; }
  [[nodiscard]] std::exception_ptr failure() const noexcept { return failure_; }

  /// Rung when the run ends, and by every thread that pushes mail for the coordinator.
  [[nodiscard]] Doorbell<Atomics>& bell() noexcept { return bell_; }

 private:
  void end_locked(Ending ending) {
    if (ended_.load(std::memory_order_relaxed)) return;
    ending_ = ending;
    ended_.store(true, std::memory_order_release);
    bell_.ring();
  }

  alignas(64) typename Atomics::template Atomic<std::uint64_t> busy_{0};
  alignas(64) typename Atomics::template Atomic<bool> ended_{false};
  typename Atomics::Mutex mutex_;
  typename Atomics::template Plain<Ending> ending_ = Ending::quiescent;
  std::exception_ptr failure_;
  Doorbell<Atomics> bell_;
};

}  // namespace stakemine::engine

// SPDX-License-Identifier: Apache-2.0
/// Marks the start and the end of a list of tasks that run in parallel.
#pragma once

#include "engine/atomics.hpp"

#include <cstddef>
#include <cstdint>

namespace stakemine::engine {

/// Orders the tasks after everything before fork(), and before everything after join(). It does not wait: the pool must
/// start the tasks after fork(), and must have seen their end before join().
template <class Atomics = StdAtomics>
class ForkJoin {
 public:
  /// \param done number of tasks that have run already.
  void fork(std::size_t done) noexcept {
    done_.store(done, std::memory_order_relaxed);
    begun_.fetch_add(1, std::memory_order_release);
  }
  void begin_task() const noexcept { (void)begun_.load(std::memory_order_acquire); }
  void end_task() noexcept { done_.fetch_add(1, std::memory_order_release); }
  /// Returns the number of tasks that have run.
  [[nodiscard]] std::size_t join() const noexcept { return done_.load(std::memory_order_acquire); }

 private:
  typename Atomics::template Atomic<std::uint64_t> begun_{0};
  typename Atomics::template Atomic<std::size_t> done_{0};
};

}  // namespace stakemine::engine

// SPDX-License-Identifier: Apache-2.0
/// Gives the numbers of jobs to the threads that run them.
#pragma once

#include "engine/atomics.hpp"

#include <cstdint>
#include <optional>

namespace stakemine::engine {

/// Gives out 0 … count − 1, each number at most once and without gaps. All jobs before a failed one therefore run, and
/// the first failure is the same for any number of threads. The numbers order no other data, so all accesses are
/// relaxed. Any thread.
template <class Atomics = StdAtomics>
class JobNumbers {
 public:
  explicit JobNumbers(std::uint64_t count) : count_(count) {}

  [[nodiscard]] std::optional<std::uint64_t> take() noexcept {
    if (is_closed_.load(std::memory_order_relaxed)) return std::nullopt;
    const std::uint64_t number = next_.fetch_add(1, std::memory_order_relaxed);
    if (number >= count_) return std::nullopt;
    return number;
  }
  /// The calling thread gets no further number. Other threads may still get some.
  void close() noexcept { is_closed_.store(true, std::memory_order_relaxed); }

 private:
  std::uint64_t count_;
  typename Atomics::template Atomic<std::uint64_t> next_{0};
  typename Atomics::template Atomic<bool> is_closed_{false};
};

}  // namespace stakemine::engine

// SPDX-License-Identifier: Apache-2.0
/// The earliest of the times that several threads report during a window.
#pragma once

#include "stakemine/core/time.hpp"

#include "engine/atomics.hpp"

namespace stakemine::engine {

/// All accesses are relaxed: value() and reset() are called only between windows, and the start and the end of a window
/// synchronise the threads (fork_join.hpp).
template <class Atomics = StdAtomics>
class EarliestTime {
 public:
  /// Any thread.
  void report(VirtualTime time) noexcept {
    const Duration::rep ns = time.time_since_epoch().count();
    Duration::rep earliest = earliest_ns_.load(std::memory_order_relaxed);
    while (ns < earliest && !earliest_ns_.compare_exchange_weak(earliest, ns, std::memory_order_relaxed)) {
    }
  }
  /// kNever if no time was reported since reset().
  [[nodiscard]] VirtualTime value() const noexcept {
    return VirtualTime{Duration{earliest_ns_.load(std::memory_order_relaxed)}};
  }
  void reset() noexcept { earliest_ns_.store(kNeverNs, std::memory_order_relaxed); }

 private:
  static constexpr Duration::rep kNeverNs = kNever.time_since_epoch().count();

  typename Atomics::template Atomic<Duration::rep> earliest_ns_{kNeverNs};
};

}  // namespace stakemine::engine

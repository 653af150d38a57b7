// SPDX-License-Identifier: Apache-2.0
/// Lock-free code accesses its atomics through this interface, so that the same source runs on real atomics and under
/// the model checker (tests/engine/model_check), which explores interleavings and every stale value that the memory model
/// allows.
///
/// A class `template <class Atomics = StdAtomics> class Thing` uses
///   - `Atomics::template Atomic<T>` for std::atomic<T>, T an integer, bool or pointer: load, store, exchange,
///     compare_exchange_weak and _strong, fetch_add, _sub, _and, _or, wait, notify_one, notify_all, with explicit
///     std::memory_order as usual; no operators;
///   - `Atomics::template Plain<T>` for data that is not atomic but is passed between threads. It is read and written
///     as a whole, by conversion and assignment, so that the checker detects data races. Here it is T itself;
///   - `Atomics::pause()` in the body of a spin loop;
///   - `Atomics::fence(order)`, `Atomics::Mutex` (lock, unlock, try_lock) where needed.
#pragma once

#include <atomic>
#include <mutex>

namespace stakemine::engine {

struct StdAtomics {
  template <class T>
  using Atomic = std::atomic<T>;
  template <class T>
  using Plain = T;
  using Mutex = std::mutex;

  static void pause() noexcept {
#if defined(__x86_64__)
    __builtin_ia32_pause();
#endif
  }
  static void fence(std::memory_order order) noexcept {
    std::atomic_thread_fence(order);
  }
};

}  // namespace stakemine::engine

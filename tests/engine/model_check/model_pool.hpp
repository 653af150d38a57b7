// SPDX-License-Identifier: Apache-2.0
/// Model of a thread pool. It gives each enqueued job once, in any order, to a worker that asks for one. As oneTBB
/// guarantees, the worker sees everything that the enqueuing thread saw, and nothing else is synchronised.
#pragma once

#include "engine/model_check/relacy_atomics.hpp"

#include <array>
#include <cstddef>
#include <optional>

namespace stakemine::model_check {

class ModelPool {
 public:
  void enqueue(std::size_t job, Where where = Where::current()) {
    std::size_t slot = 0;
    while (slots_.at(slot).is_taken) ++slot;
    slots_[slot].is_taken = true;
    slots_[slot].job = job;
    slots_[slot].hand_over.store(1, rl::mo_release, info_of(where));
    slots_[slot].is_ready = true;
    ++ready_;
    idle_.wake(1, info_of(where));
  }

  /// Returns a worker's next job, and sleeps until there is one. Empty once the pool is closed and has no jobs. If a
  /// job is never enqueued, all threads sleep: Relacy reports a deadlock, and the model fails.
  std::optional<std::size_t> take(Where where = Where::current()) {
    rl::ctx().sched();
    while (ready_ == 0) {
      if (is_closed_) return std::nullopt;
      idle_.sleep(info_of(where));
    }
    std::size_t slot = rl::ctx().rand(kSlots, rl::sched_type_user);
    while (!slots_[slot].is_ready) slot = (slot + 1) % kSlots;
    slots_[slot].is_ready = false;
    --ready_;
    (void)slots_[slot].hand_over.exchange(0, rl::mo_acquire, info_of(where));
    slots_[slot].is_taken = false;
    return slots_[slot].job;
  }

  void close(Where where = Where::current()) {
    is_closed_ = true;
    idle_.wake(kSlots, info_of(where));
  }

 private:
  static constexpr std::size_t kSlots = 8;

  struct Slot {
    rl::atomic<int> hand_over{0};
    std::size_t job = 0;
    bool is_taken = false, is_ready = false;
  };

  std::array<Slot, kSlots> slots_;
  std::size_t ready_ = 0;
  bool is_closed_ = false;
  Sleepers idle_;
};

}  // namespace stakemine::model_check

// SPDX-License-Identifier: Apache-2.0
/// A flag that any thread may set, and that stays set. Its final value does not depend on the order of the threads.
#pragma once

#include <atomic>

namespace stakemine {

class StickyFlag {
 public:
  void set() {
    if (!is_set()) is_set_.store(true, std::memory_order_relaxed);
  }
  [[nodiscard]] bool is_set() const { return is_set_.load(std::memory_order_relaxed); }

 private:
  std::atomic<bool> is_set_ = false;
};

}  // namespace stakemine

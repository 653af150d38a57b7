// SPDX-License-Identifier: Apache-2.0
/// The timers of the errands in virtual time.
#pragma once

#include "stakemine/core/time.hpp"

#include <cstddef>
#include <cstdint>
#include <vector>

namespace stakemine::protocol {

/// A binary heap. Unlike std::priority_queue, it chooses a child without a branch, which could not be predicted.
class ErrandTimers {
 public:
  enum class Event : std::uint8_t { overdue, response_departs };
  struct Timer {
    VirtualTime due;
    std::uint64_t id = 0;  ///< of the errand
    std::uint32_t slot = 0;
    Event event = Event::overdue;

    [[nodiscard]] bool comes_before(const Timer& other) const {
      if (due == other.due) [[unlikely]]
        return id < other.id;
      return due < other.due;
    }
  };

  [[nodiscard]] bool empty() const { return heap_.empty(); }
  [[nodiscard]] const Timer& top() const { return heap_.front(); }

  void push(const Timer& timer) {
    heap_.emplace_back();
    rise(timer, heap_.size() - 1);
  }
  /// Removes the top. It moves the hole that this leaves down to a leaf, from where the last timer rises.
  void pop() {
    const std::size_t last = heap_.size() - 1;
    std::size_t hole = 0;
    for (std::size_t child = 1; child < last; child = 2 * hole + 1) {
      const bool is_right_earlier = heap_[child + 1].comes_before(heap_[child]);
      child += static_cast<std::size_t>(is_right_earlier);
      heap_[hole] = heap_[child];
      hole = child;
    }
    if (hole != last) rise(heap_[last], hole);
    heap_.pop_back();
  }

 private:
  /// Moves the hole up until the timer may fill it without coming before its parent, and puts the timer there.
  void rise(const Timer timer, std::size_t hole) {
    while (hole > 0) {
      const std::size_t parent = (hole - 1) / 2;
      if (!timer.comes_before(heap_[parent])) break;
      heap_[hole] = heap_[parent];
      hole = parent;
    }
    heap_[hole] = timer;
  }

  std::vector<Timer> heap_;
};

}  // namespace stakemine::protocol

// SPDX-License-Identifier: Apache-2.0
/// Counts the messages that wait for a machine which handles them in the order of their arrival.
#pragma once

#include "stakemine/core/time.hpp"

#include <algorithm>
#include <cstdint>
#include <deque>
#include <utility>

namespace stakemine::network {

class QueueDepth {
 public:
  /// Adds the next message, which may arrive in the future. \param turn when the machine begins to handle it.
  void add(VirtualTime arrives, VirtualTime turn) {
    if (turn > arrives) coming_.emplace_back(arrives, turn);
  }
  /// The machine drops the messages that it has not handled by this time.
  void drop_after(VirtualTime end) {
    advance(end);
    coming_.clear();
    turns_.clear();
  }
  /// Returns the most messages that have waited at once since the last call.
  [[nodiscard]] std::uint64_t take(VirtualTime now) {
    advance(now);
    return std::exchange(deepest_, turns_.size());
  }

  void serialize(auto& archive) { archive(coming_, turns_, deepest_); }

 private:
  void serve_until(VirtualTime time) {
    while (!turns_.empty() && turns_.front() <= time) turns_.pop_front();
  }
  void advance(VirtualTime now) {
    for (; !coming_.empty() && coming_.front().first <= now; coming_.pop_front()) {
      serve_until(coming_.front().first);
      turns_.push_back(coming_.front().second);
      deepest_ = std::max<std::uint64_t>(deepest_, turns_.size());
    }
    serve_until(now);
  }

  std::deque<std::pair<VirtualTime, VirtualTime>> coming_;  // the arguments of add()
  std::deque<VirtualTime> turns_;                           // of the messages that wait
  std::uint64_t deepest_ = 0;
};

}  // namespace stakemine::network

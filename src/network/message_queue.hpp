// SPDX-License-Identifier: Apache-2.0
/// A machine that handles one message at a time, in the order in which they become due (/protocol/message_time).
#pragma once

#include "stakemine/core/blocks.hpp"
#include "stakemine/core/time.hpp"

#include "core/radix_sort.hpp"
#include "network/queue_depth.hpp"

#include <algorithm>
#include <cstdint>
#include <span>
#include <vector>

namespace stakemine::network {

/// Orders the messages of a request, which are all due at once. With a seed, the order is drawn. Otherwise it goes
/// around from a beginning that moves on by the golden ratio with each request, so that all places are equally common.
struct SendingOrder {
  std::uint64_t request = 1;  ///< from 1
  std::uint64_t tie_seed = 0;
};

class MessageQueue {
 public:
  explicit MessageQueue(Duration each = {}) : each_(each) {}

  /// Returns when the machine has handled a message. `due` must not decrease from call to call.
  [[nodiscard]] VirtualTime handle(VirtualTime due) {
    return free_ = std::min(later(std::max(free_, due), each_), kNever - Duration{1});  // kNever means no message.
  }
  /// The same for a message that arrives. \param depth learns how long it waits; may be null.
  [[nodiscard]] VirtualTime receive(VirtualTime arrival, QueueDepth* depth) {
    if (depth != nullptr) depth->add(arrival, free_);
    return handle(arrival);
  }
  /// Sets the departures of the messages of a request.
  void send_all(VirtualTime due, const SendingOrder& order, std::span<VirtualTime> departures);
  /// Replaces each arrival but kNever by the time at which it has been handled. O(n).
  void receive_all(std::span<VirtualTime> arrivals, const BlockRunner& runner = {}, QueueDepth* depth = nullptr);
  /// Drops what has not been handled by this time.
  void drop_after(VirtualTime end) { free_ = std::min(free_, end); }

  [[nodiscard]] Duration message_time() const { return each_; }
  void serialize(auto& archive) { archive(free_); }

 private:
  Duration each_;
  VirtualTime free_{};
};

/// The indices of the messages in the order that the seed draws; without a seed, they ascend.
[[nodiscard]] std::vector<KeyedIndex> in_drawn_order(std::size_t messages, const SendingOrder& order);
/// The indices of the times, which are ≥ 0, from the earliest; the key is the time. Equal times keep their order.
[[nodiscard]] std::vector<KeyedIndex> in_order_of_time(std::span<const VirtualTime> times,
                                                       const BlockRunner& runner = {});
/// As radix_sort(), but faster for times that go around, as in a SendingOrder without a seed.
void sort_by_time(std::vector<KeyedIndex>& times, const BlockRunner& runner);

}  // namespace stakemine::network

// SPDX-License-Identifier: Apache-2.0
/// Remembers how the coordinator's own queue has delayed the latest request to each node, so that no node is blamed
/// for that.
#pragma once

#include "stakemine/core/archive.hpp"
#include "stakemine/core/time.hpp"

#include <cstdint>
#include <vector>

namespace stakemine::protocol {

class QueueTimes {
 public:
  explicit QueueTimes(std::size_t nodes) : latest_(nodes) {}

  void note_request(std::uint32_t node, std::uint64_t tag, Duration delay) { latest_[node] = {tag, delay, kNever}; }
  /// The response has passed the links at this time, and waits to be handled.
  void note_response(std::uint32_t node, std::uint64_t tag, VirtualTime time) {
    if (latest_[node].tag == tag) latest_[node].reached = time;
  }

  /// The time from when the request was due until it departed.
  [[nodiscard]] Duration delay(std::uint32_t node, std::uint64_t tag) const {
    return latest_[node].tag == tag ? latest_[node].delay : Duration{};
  }
  /// Whether the queue explains why a response was missing at `ended`: the last known step of the node would have been
  /// in time without it. \param done when the node finished, or would have; kNever if it never began.
  [[nodiscard]] bool explains_lateness(std::uint32_t node, std::uint64_t tag, VirtualTime sent, VirtualTime done,
                                       VirtualTime ended) const {
    const Latest& own = latest_[node];
    if (own.tag != tag) return false;
    if (own.reached != kNever) return own.reached - own.delay < ended;
    if (done != kNever) return done >= ended && done - own.delay < ended;
    return own.delay > (ended - sent) / 2;
  }

  void serialize(Archive& archive) { archive(latest_); }

 private:
  struct Latest {
    std::uint64_t tag = 0;
    Duration delay{};
    VirtualTime reached = kNever;

    void serialize(Archive& archive) { archive(tag, delay, reached); }
  };
  std::vector<Latest> latest_;  // [nodes]
};

}  // namespace stakemine::protocol

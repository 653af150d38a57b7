// SPDX-License-Identifier: Apache-2.0
/// Remembers how the coordinator's own queue has delayed the latest request to each node, so that no node is blamed
/// for that, and so that the critical path can show it.
#pragma once

#include "stakemine/core/archive.hpp"
#include "stakemine/core/time.hpp"

#include "network/queue_depth.hpp"

#include <cstdint>
#include <map>
#include <utility>
#include <vector>

namespace stakemine::protocol {

class QueueTimes {
 public:
  explicit QueueTimes(std::size_t nodes) : latest_(nodes) {}

  /// The request has waited for `delay` in the coordinator's queue before it departed.
  void note_request(std::uint32_t node, std::uint64_t tag, Duration delay) {
    latest_[node] = {tag, delay, kNever};
    if (keeps_all_) untaken_[{node, tag}] = latest_[node];
  }
  /// The response has passed the links at this time, and waits to be handled.
  void note_response(std::uint32_t node, std::uint64_t tag, VirtualTime time) {
    if (latest_[node].tag == tag) latest_[node].reached = time;
    const auto kept = untaken_.find({node, tag});
    if (kept != untaken_.end()) kept->second.reached = time;
  }

  /// Keeps each request until take(), for nodes that get several at once. It forgets those that it has kept so far.
  void keep_all() {
    keeps_all_ = true;
    untaken_.clear();
  }
  /// Returns the delay of a request, and the time of note_response() or kNever.
  [[nodiscard]] std::pair<Duration, VirtualTime> find(std::uint32_t node, std::uint64_t tag) const {
    const auto kept = untaken_.find({node, tag});
    if (kept != untaken_.end()) return {kept->second.delay, kept->second.reached};
    const Latest& latest = latest_[node];
    if (latest.tag == tag) return {latest.delay, latest.reached};
    return {Duration{}, kNever};
  }
  /// Returns what find() does, and stops keeping the request.
  [[nodiscard]] std::pair<Duration, VirtualTime> take(std::uint32_t node, std::uint64_t tag) {
    const auto times = find(node, tag);
    untaken_.erase({node, tag});
    return times;
  }
  /// The responses that wait.
  [[nodiscard]] network::QueueDepth& depth() { return depth_; }

  /// The time from when the request was due until it departed.
  [[nodiscard]] Duration delay(std::uint32_t node, std::uint64_t tag) const {
    return latest_[node].tag == tag ? latest_[node].delay : Duration{};
  }
  /// Whether the response has passed the links.
  [[nodiscard]] bool has_reached(std::uint32_t node, std::uint64_t tag) const {
    return find(node, tag).second != kNever;
  }
  /// Whether the queue explains why a response was missing at `ended`: without the request's delay, the node's last
  /// known step would have been in time.
  /// \param done when the node finished, or would have; kNever if it never began.
  [[nodiscard]] bool explains_lateness(std::uint32_t node, std::uint64_t tag, VirtualTime sent, VirtualTime done,
                                       VirtualTime ended) const {
    const Latest& request = latest_[node];
    if (request.tag != tag) return false;
    const bool has_response_passed_links = request.reached != kNever;
    if (has_response_passed_links) return request.reached - request.delay < ended;
    if (done != kNever) return done >= ended && done - request.delay < ended;
    // No step of the node is known, so blame the queue if it has taken more than half of the wait.
    return request.delay > (ended - sent) / 2;
  }

  void serialize(Archive& archive) { archive(latest_, depth_); }

 private:
  struct Latest {
    std::uint64_t tag = 0;
    Duration delay{};
    VirtualTime reached = kNever;  // when the response had passed the links

    void serialize(Archive& archive) { archive(tag, delay, reached); }
  };
  std::vector<Latest> latest_;  // [nodes]
  bool keeps_all_ = false;
  std::map<std::pair<std::uint32_t, std::uint64_t>, Latest> untaken_;  // by node and tag
  network::QueueDepth depth_;
};

}  // namespace stakemine::protocol

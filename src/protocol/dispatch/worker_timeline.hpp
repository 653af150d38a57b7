// SPDX-License-Identifier: Apache-2.0
/// Records the intervals in which a worker with prefetched chunks has computed on a real thread. Responses can be lost
/// or overtake each other, so the intervals may be added in any order.
#pragma once

#include "stakemine/core/time.hpp"

#include <algorithm>
#include <iterator>
#include <optional>
#include <vector>

namespace stakemine::protocol {

class WorkerTimeline {
 public:
  struct Interval {
    VirtualTime began{};
    VirtualTime done{};
    VirtualTime ready{};  ///< when the chunk before it was done
  };

  /// Adds the interval of a chunk, and returns it, shortened so that it overlaps no other.
  /// \param done is kNever if the chunk is unfinished. Such an interval is returned, but not stored.
  /// \param latest_end cuts off the interval's end, but not before its beginning.
  Interval add(VirtualTime began, VirtualTime done, std::optional<VirtualTime> latest_end = std::nullopt) {
    // End before the next interval begins, and begin after the previous one has ended.
    const auto next = std::ranges::upper_bound(intervals_, done, {}, &Interval::done);
    if (next != intervals_.end()) done = std::min(done, next->began);
    const VirtualTime previous_done = next == intervals_.begin() ? VirtualTime{} : std::prev(next)->done;
    began = std::max(began, previous_done);
    began = std::min(began, done);
    Interval added{.began = began, .done = done, .ready = previous_done};
    if (latest_end) added.done = std::clamp(*latest_end, added.began, added.done);
    if (done != kNever) intervals_.insert(next, added);
    return added;
  }

  void forget_before(VirtualTime time) {
    const auto first_kept = std::ranges::lower_bound(intervals_, time, {}, &Interval::done);
    intervals_.erase(intervals_.begin(), first_kept);
  }

 private:
  std::vector<Interval> intervals_;  // ascending
};

}  // namespace stakemine::protocol

// SPDX-License-Identifier: Apache-2.0
/// Decides when an aggregator without a `wait` forwards an incomplete sum, so that the sum meets the deadline.
///
/// The *cutoff* of a level leaves time for all its aggregators to send together, on every hop up to the coordinator,
/// and a margin. An aggregator's *last moment* leaves only the time that its own sum needs on free links. It stops at
/// the cutoff, but waits for the updates that come before its last moment if it then has all, or has none so far.
/// A request in which all updates meet the deadline is therefore never cut short.
#pragma once

#include "network/tree/tree_hops.hpp"

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

namespace stakemine::network {

class TreeForwarding {
 public:
  /// The shape and the hops must outlive this.
  TreeForwarding(const TreeShape& shape, const TreeHops& hops, Duration deadline, Duration message_time)
      : shape_(shape), hops_(hops), deadline_s_(seconds(deadline)), message_s_(seconds(message_time)) {}

  /// Prepares a request. It computes the times again only if the sums differ from those of the last request.
  /// \param sums has the parents of aggregators in ascending order, each with the children that take part, their bytes,
  /// and starts at the time 0.
  void begin_request(std::vector<HopTransfers> sums, VirtualTime began);
  /// Call it if a link has changed.
  void forget_times() { sums_.clear(); }

  /// Returns when the aggregator stops waiting, or kNever if it need not stop early. Thread-safe.
  /// \param arrivals are those of its children's updates. \param wanted is the number that completes its sum.
  [[nodiscard]] VirtualTime end_of_wait(std::uint32_t aggregator, std::span<const VirtualTime> arrivals,
                                        std::size_t wanted) const;

 private:
  /// These two need the times of the level above.
  void find_cutoff(std::uint32_t level, std::span<HopTransfers> of_level);
  void find_last_moments(std::span<HopTransfers> of_level);

  const TreeShape& shape_;
  const TreeHops& hops_;
  double deadline_s_;
  double message_s_;
  std::vector<HopTransfers> sums_;
  VirtualTime began_{};
  // These times count from the beginning of the request, and may be negative. The coordinator has the deadline.
  std::vector<double> cutoff_s_;       // [levels + 2] by level
  std::vector<double> last_moment_s_;  // [parents]
};

}  // namespace stakemine::network

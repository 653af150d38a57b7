// SPDX-License-Identifier: Apache-2.0
/// Decides when an aggregator without a `wait` forwards an incomplete sum, so that the sum meets the deadline.
///
/// The *cutoff* of a level leaves time for all its aggregators to send together, on every hop up to the coordinator,
/// and a margin. An aggregator that has an update at the cutoff forwards its sum then. One without any update has
/// nothing to forward, and waits on.
#pragma once

#include "network/tree/tree_hops.hpp"

#include <cstdint>
#include <span>
#include <vector>

namespace stakemine::network {

class TreeForwarding {
 public:
  /// The shape and the hops must outlive this.
  TreeForwarding(const TreeShape& shape, const TreeHops& hops, Duration deadline, Duration message_time)
      : shape_(shape),
        hops_(hops),
        deadline_s_(seconds(deadline)),
        message_s_(seconds(message_time)),
        cutoff_s_(shape.levels() + 2, deadline_s_) {}

  /// Prepares a request. It computes the times again only if the sums differ from those of the last request.
  /// \param sums has the parents of aggregators in ascending order, each with the children that take part, their bytes,
  /// and starts at the time 0.
  void begin_request(std::vector<HopTransfers> sums, VirtualTime began);
  /// Call it if a link has changed.
  void forget_times() { sums_.clear(); }

  /// Returns when the aggregator stops waiting, or kNever if it need not stop early. Thread-safe.
  /// \param arrivals are those of its children's updates.
  [[nodiscard]] VirtualTime end_of_wait(std::uint32_t aggregator, std::span<const VirtualTime> arrivals) const;
  /// Returns the time from the beginning of the last request until the cutoff of the lowest level.
  [[nodiscard]] double lowest_cutoff_s() const { return cutoff_s_[1]; }

 private:
  /// Returns the time from the start of the sums of one level until their parents have handled them all.
  [[nodiscard]] double sending_s(std::span<HopTransfers> of_level) const;

  const TreeShape& shape_;
  const TreeHops& hops_;
  double deadline_s_;
  double message_s_;
  std::vector<HopTransfers> sums_;
  VirtualTime began_{};
  // [levels + 2] These times count from the beginning of the request, and may be negative.
  std::vector<double> cutoff_s_;
};

}  // namespace stakemine::network

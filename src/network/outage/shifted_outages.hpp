// SPDX-License-Identifier: Apache-2.0
/// Repeats the recorded outages of a miner at other times.
#pragma once

#include "stakemine/network/outage.hpp"

#include <cstdint>
#include <span>

namespace stakemine::network {

/// Moves the outages to earlier times. What leaves the recorded period at its beginning enters again at its end, so the
/// miner is down for the same total time. A late join (an outage from time 0) and a permanent outage keep their times,
/// and the period lies between them.
class ShiftedOutages {
 public:
  /// \param recorded ascending; must outlive this. \param end the latest time in the trace.
  /// \param copy from 1. The shifts of consecutive copies spread evenly over the period.
  ShiftedOutages(std::span<const Outage> recorded, VirtualTime end, std::uint64_t copy);

  /// Returns outage number `index` in the order of time, or an absent one after the last. Cost: O(1).
  [[nodiscard]] Outage at(std::uint64_t index) const;

 private:
  std::span<const Outage> join_, permanent_;  // none or one
  std::span<const Outage> after_pivot_;       // these come first
  std::span<const Outage> before_pivot_;      // an outage that contains the pivot is in both
  VirtualTime begin_{}, end_{};               // of the period
  VirtualTime pivot_{};                       // the recorded time that moves to `begin_`
};

}  // namespace stakemine::network

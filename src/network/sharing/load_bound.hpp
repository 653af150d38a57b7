// SPDX-License-Identifier: Apache-2.0
/// Proves without sorting that transfers at their own rates never fill a link.
#pragma once

#include <algorithm>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <vector>

namespace stakemine::network {

/// Divides time into slices, and counts a transfer in each slice that it touches. The slices form a ring, so distant
/// times may share one. Both only overestimate the load.
class LoadBound {
 public:
  /// \param usual_ns about how long a transfer takes. It affects only how tight the bound is.
  LoadBound(double capacity, std::size_t transfers, std::uint64_t usual_ns)
      : units_per_rate_(static_cast<double>(kCapacity) / capacity),
        slice_bits_(static_cast<unsigned>(std::bit_width(usual_ns / 2))),
        slices_(std::bit_ceil(transfers / kTransfersPerSlice + 1)) {}

  /// Returns false if the proof has failed already. \param rate at most the capacity.
  [[nodiscard]] bool add(std::uint64_t begin_ns, std::uint64_t end_ns, double rate) {
    const std::uint32_t units = static_cast<std::uint32_t>(rate * units_per_rate_) + 1;
    const std::uint64_t first = begin_ns >> slice_bits_, last = end_ns >> slice_bits_, mask = slices_.size() - 1;
    if (last - first >= mask) {
      at_origin_ += units;
      return true;
    }
    if ((last & mask) < (first & mask)) at_origin_ += units;
    const std::uint32_t begun = slices_[first & mask].begun += units, ended = slices_[last & mask].ended += units;
    return std::max(begun, ended) < kCapacity;
  }

  /// \pre add() has always returned true.
  [[nodiscard]] bool leaves_room() const {
    std::uint64_t load = at_origin_;
    for (const Slice& slice : slices_) {
      load += slice.begun;
      if (load >= kCapacity) return false;
      load -= slice.ended;
    }
    return true;
  }

 private:
  static constexpr std::uint32_t kCapacity = 1U << 30U;  // Rates are rounded up to whole units.
  static constexpr std::size_t kTransfersPerSlice = 8;
  struct Slice {
    std::uint32_t begun = 0, ended = 0;
  };

  double units_per_rate_;
  unsigned slice_bits_;
  std::vector<Slice> slices_;
  std::uint64_t at_origin_ = 0;  // the load that passes from the last slice to the first
};

}  // namespace stakemine::network

// SPDX-License-Identifier: Apache-2.0
/// Keeps the trips of a request. Which of them lie on the critical path is known only at its end, and there may be
/// millions, so they are packed into about a third of their size.
#pragma once

#include "protocol/waits/trip.hpp"

#include <cstddef>
#include <cstdint>
#include <vector>

namespace stakemine::protocol {

class TripLog {
 public:
  /// The reference is valid until the next call.
  RoundTrip& add(const RoundTrip& trip) {
    if (latest_.size() == kTripsInBlock) pack_latest();
    return latest_.emplace_back(trip);
  }
  [[nodiscard]] std::size_t size() const { return kTripsInBlock * blocks_.size() + latest_.size(); }
  [[nodiscard]] bool empty() const { return latest_.empty(); }
  [[nodiscard]] const RoundTrip& back() const { return latest_.back(); }
  /// Reading neighbouring trips is fastest.
  [[nodiscard]] RoundTrip operator[](std::size_t index) const;
  /// The number of trips that have ended before this time. They must have been added in the order of their ends.
  [[nodiscard]] std::size_t ended_before(VirtualTime time) const;
  [[nodiscard]] bool have_all_arrived() const;

  void clear();
  void serialize(Archive& archive);

 private:
  static constexpr std::size_t kTripsInBlock = 64, kNoBlock = SIZE_MAX;
  struct Block {
    VirtualTime last_end{};
    bool have_all_arrived = false;
    std::vector<std::uint8_t> bytes;

    void serialize(Archive& archive) { archive(last_end, have_all_arrived, bytes); }
  };

  /// Moves the trips of `latest_`, which must be full, into a new block.
  void pack_latest();
  /// Unpacks a block, and keeps it until another one is needed. The index after the last block stands for `latest_`.
  [[nodiscard]] const std::vector<RoundTrip>& trips_of(std::size_t block) const;

  std::vector<Block> blocks_;
  std::vector<RoundTrip> latest_;
  mutable std::vector<RoundTrip> unpacked_;
  mutable std::size_t unpacked_block_ = kNoBlock;
};

}  // namespace stakemine::protocol

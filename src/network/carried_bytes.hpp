// SPDX-License-Identifier: Apache-2.0
/// Counts the bytes that links have carried.
#pragma once

#include "stakemine/network/network_model.hpp"

#include "core/byte_count.hpp"
#include "network/fluid_units.hpp"

#include <algorithm>

namespace stakemine::network {

/// The share of a transfer that has been carried at `time`, if it goes at an even pace.
[[nodiscard]] inline double carried_share(VirtualTime start, VirtualTime arrival, VirtualTime time) {
  if (arrival == kNever) return 0;
  if (arrival <= time) return 1;
  return start >= time ? 0 : seconds(time - start) / seconds(arrival - start);
}

/// Adds up transfers over one link that are cancelled at the same time.
class CarriedBytes {
 public:
  explicit CarriedBytes(VirtualTime end) : end_(end), first_start_(end) {}

  void add(VirtualTime start, VirtualTime arrival, std::uint64_t bytes) {
    if (arrival == kNever) return;
    const auto size = static_cast<double>(bytes);
    first_start_ = std::min(first_start_, start);
    (arrival <= end_ ? finished_ : unfinished_) += size;
    if (arrival > end_) partial_ += size * carried_share(start, arrival, end_);
  }
  /// Adds transfers that have ended in time.
  void add_finished(VirtualTime first_start, double bytes) {
    first_start_ = std::min(first_start_, first_start);
    finished_ += bytes;
  }
  /// The whole size of the transfers that have ended in time, and of the others.
  [[nodiscard]] double finished() const { return finished_; }
  [[nodiscard]] double unfinished() const { return unfinished_; }
  /// What the others have carried. On a full link they are slower at first, so the link's capacity limits the sum.
  [[nodiscard]] double partial(double link_bps) const {
    const double room = link_bps / kBitsPerByte * seconds(end_ - first_start_) - finished_;
    return std::round(std::min(partial_, std::max(0.0, room)));
  }

 private:
  VirtualTime end_, first_start_;
  double finished_ = 0, unfinished_ = 0, partial_ = 0;
};

[[nodiscard]] inline HubTraffic hub_traffic(double sent_bytes, double received_bytes, const HubConfig& hub) {
  return {.bytes_to_nodes = byte_count(sent_bytes),
          .bytes_to_hub = byte_count(received_bytes),
          .busy_to_nodes_s = kBitsPerByte * sent_bytes / hub.from_hub_bps(),
          .busy_to_hub_s = kBitsPerByte * received_bytes / hub.to_hub_bps(),
          .sent_bytes = sent_bytes,
          .received_bytes = received_bytes};
}

[[nodiscard]] inline HubTraffic sum_of(const HubTraffic& first, const HubTraffic& second) {
  const double sent_bytes = first.sent_bytes + second.sent_bytes;
  const double received_bytes = first.received_bytes + second.received_bytes;
  return {.bytes_to_nodes = byte_count(sent_bytes),
          .bytes_to_hub = byte_count(received_bytes),
          .busy_to_nodes_s = first.busy_to_nodes_s + second.busy_to_nodes_s,
          .busy_to_hub_s = first.busy_to_hub_s + second.busy_to_hub_s,
          .sent_bytes = sent_bytes,
          .received_bytes = received_bytes};
}

}  // namespace stakemine::network

// SPDX-License-Identifier: Apache-2.0
/// Counts the bytes that have arrived in one direction for each node. The load of a graph's links follows from them.
#pragma once

#include "stakemine/network/network.hpp"

#include <algorithm>
#include <cstdint>
#include <span>
#include <utility>
#include <vector>

namespace stakemine::network {

class NodeBytes {
 public:
  explicit NodeBytes(std::size_t nodes = 0) : bytes_(nodes) {}

  /// A sum ends at the largest integer.
  void add(std::uint32_t node, std::uint64_t bytes) { bytes_[node] += std::min(bytes, ~bytes_[node]); }

  void add(const TransferBatch& batch, std::span<const VirtualTime> arrivals) {
    last_batch_.clear();
    last_batch_.reserve(batch.nodes.size());
    for (std::size_t i = 0; i < batch.nodes.size(); ++i) {
      if (arrivals[i] == kNever) continue;
      add(batch.nodes[i], batch.bytes[i]);
      last_batch_.push_back({arrivals[i], batch.bytes[i], batch.nodes[i]});
    }
  }

  /// As Network::cancel_late().
  void cancel_late(VirtualTime at) {
    for (Carried& carried : last_batch_)
      if (carried.arrival >= at) bytes_[carried.node] -= std::exchange(carried.bytes, 0);
  }

  [[nodiscard]] std::span<const std::uint64_t> all() const { return bytes_; }
  void serialize(Archive& archive) { archive(bytes_); }

 private:
  struct Carried {
    VirtualTime arrival;
    std::uint64_t bytes;
    std::uint32_t node;
  };
  std::vector<std::uint64_t> bytes_;
  std::vector<Carried> last_batch_;
};

}  // namespace stakemine::network

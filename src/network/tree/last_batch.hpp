// SPDX-License-Identifier: Apache-2.0
/// Many parents of a tree carry the same transfers in each round, only later. These take the same times again.
#pragma once

#include "stakemine/core/digest.hpp"
#include "stakemine/network/network.hpp"

#include <algorithm>
#include <cstdint>
#include <span>
#include <utility>
#include <vector>

namespace stakemine::network {

/// Serves one direction of one star without TCP, and always the same nodes. Memory: 8 bytes for each of them, once a
/// batch has come twice in a row.
class LastBatch {
 public:
  /// Gives the results of Network::carry() without a limit of time.
  [[nodiscard]] bool carry(Network& star, const TransferBatch& batch, std::span<VirtualTime> arrivals) {
    const VirtualTime origin = std::ranges::min(batch.starts);
    const std::vector<Duration> starts = since(origin, batch.starts);
    const std::uint64_t hash = hash_bytes(std::as_bytes(std::span{starts}), hash_bytes(std::as_bytes(batch.bytes)));
    const bool is_repeated = std::exchange(hash_, hash) == hash;
    if (is_repeated && !takes_.empty() && later(origin, longest_) != kNever) {
      std::ranges::transform(takes_, arrivals.begin(), [origin](Duration takes) { return later(origin, takes); });
      return true;
    }
    takes_.clear();
    if (!star.carry(batch, kNever, arrivals)) return false;
    if (is_repeated) takes_ = since(origin, arrivals);
    if (is_repeated) longest_ = std::ranges::max(takes_);
    return true;
  }

 private:
  [[nodiscard]] static std::vector<Duration> since(VirtualTime origin, std::span<const VirtualTime> times) {
    std::vector<Duration> passed(times.size());
    std::ranges::transform(times, passed.begin(),
                           [origin](VirtualTime time) { return time == kNever ? Duration::max() : time - origin; });
    return passed;
  }

  std::uint64_t hash_ = 0;       // of the sizes, and of the starts after the first one
  std::vector<Duration> takes_;  // from the first start to each arrival
  Duration longest_{};
};

}  // namespace stakemine::network

// SPDX-License-Identifier: Apache-2.0
/// Tells retries from first attempts, by the shards of the assignments that have failed.
#pragma once

#include "stakemine/core/time.hpp"
#include "stakemine/protocol/workload.hpp"

#include <algorithm>
#include <cstdint>
#include <utility>
#include <vector>

namespace stakemine::protocol {

class FailedShards {
 public:
  struct Failure {
    ShardRange shards{};
    VirtualTime noticed{};
  };

  explicit FailedShards(std::vector<Failure> failures) : failures_(std::move(failures)) {
    std::ranges::sort(failures_, {}, first_shard);
    std::uint64_t reach = 0;
    for (const Failure& failure : failures_) {
      reach = std::max(reach, failure.shards.first + failure.shards.count);
      reach_.push_back(reach);
    }
  }

  /// Whether the first of these shards had failed when they were sent.
  [[nodiscard]] bool is_retry(ShardRange shards, VirtualTime sent) const {
    // Search backwards from the last failure that begins at or before the first shard.
    const auto end = std::ranges::upper_bound(failures_, shards.first, {}, first_shard);
    auto index = static_cast<std::size_t>(end - failures_.begin());
    // Stop when none of the remaining failures reaches that shard.
    while (index > 0 && reach_[index - 1] > shards.first) {
      --index;
      const Failure& failure = failures_[index];
      const bool has_shard = shards.first - failure.shards.first < failure.shards.count;
      if (has_shard && failure.noticed <= sent) return true;
    }
    return false;
  }

 private:
  static std::uint64_t first_shard(const Failure& failure) { return failure.shards.first; }

  std::vector<Failure> failures_;     // sorted by their first shards
  std::vector<std::uint64_t> reach_;  // [failures] the largest end among the ranges up to this one
};

}  // namespace stakemine::protocol

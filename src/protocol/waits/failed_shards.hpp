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
    for (const Failure& failure : failures_)
      reach_.push_back(std::max(reach_.empty() ? 0 : reach_.back(), failure.shards.first + failure.shards.count));
  }

  /// Whether the first of these shards had failed when they were sent.
  [[nodiscard]] bool is_retry(ShardRange shards, VirtualTime sent) const {
    const auto end = std::ranges::upper_bound(failures_, shards.first, {}, first_shard);
    for (auto index = static_cast<std::size_t>(end - failures_.begin()); index-- > 0 && reach_[index] > shards.first;) {
      const Failure& failure = failures_[index];
      if (failure.noticed <= sent && shards.first - failure.shards.first < failure.shards.count) return true;
    }
    return false;
  }

 private:
  static std::uint64_t first_shard(const Failure& failure) { return failure.shards.first; }

  std::vector<Failure> failures_;
  std::vector<std::uint64_t> reach_;  // [failures] the largest end among the ranges up to this one
};

}  // namespace stakemine::protocol

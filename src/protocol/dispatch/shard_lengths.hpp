// SPDX-License-Identifier: Apache-2.0
/// The work and the size of each shard of a workload. A shard keeps them in every round and in every copy.
#pragma once

#include "stakemine/protocol/shard_range.hpp"

#include <cstdint>
#include <span>
#include <vector>

namespace stakemine::protocol {

class Workload;

/// Holds one number for each shard, and stores only one if all are equal. It is immutable and thread-safe.
class ShardAmounts {
 public:
  /// The memory needed for each shard if the numbers differ.
  static constexpr double kBytesPerShard = 8.6;

  /// \param shards ≥ 1.
  ShardAmounts(std::uint64_t shards, double each) : shards_(shards), largest_(each), mean_(each) {}
  /// \param amounts at least one; each ≥ 0, with a finite sum.
  explicit ShardAmounts(std::vector<double> amounts);

  [[nodiscard]] bool are_equal() const { return levels_.empty(); }
  [[nodiscard]] std::uint64_t shards() const { return shards_; }
  [[nodiscard]] double of(std::uint64_t shard) const { return are_equal() ? mean_ : levels_.front()[shard]; }
  /// Returns the sum over a range, which may wrap around from the last shard to shard 0. O(log count).
  [[nodiscard]] double sum(ShardRange range) const;
  [[nodiscard]] double mean() const { return mean_; }
  [[nodiscard]] double largest() const { return largest_; }
  /// The first shard with the largest number.
  [[nodiscard]] std::uint64_t largest_shard() const { return largest_shard_; }

 private:
  std::uint64_t shards_;
  std::uint64_t largest_shard_ = 0;
  double largest_ = 0;
  double mean_ = 0;
  // Level 0 has the numbers, and each further level has the sums of blocks of the level before. Prefix sums would be
  // simpler, but their differences would lose the digits of a short shard that follows a very long one.
  std::vector<std::vector<double>> levels_;
};

struct ShardLengths {
  ShardAmounts work_flop;
  ShardAmounts size_bytes;  ///< whole numbers, unless they are equal

  [[nodiscard]] bool are_equal() const { return work_flop.are_equal() && size_bytes.are_equal(); }
};

/// Returns the work of each shard, or null if all shards have the same work.
[[nodiscard]] const ShardAmounts* unequal_work(const Workload& workload);

/// The work of the core that ends last, if equal cores take the shards in order, each when it is free (list scheduling;
/// Graham 1966, doi:10.1002/j.1538-7305.1966.tb01709.x). O(shards · log cores), and O(log shards) on one core.
[[nodiscard]] double work_of_busiest_core(const ShardAmounts& work, std::span<const ShardRange> ranges,
                                          std::uint64_t cores);

/// These two return what Workload::flops() and Workload::assignment_bytes() would if each shard had the mean length.
[[nodiscard]] double flops_at_mean_length(const Workload& workload, std::uint32_t miner, ShardRange shards);
[[nodiscard]] std::uint64_t bytes_at_mean_length(const Workload& workload, ShardRange shards);

}  // namespace stakemine::protocol

// SPDX-License-Identifier: Apache-2.0
/// The work and the size of each shard of a workload. A shard keeps them in every round and in every copy.
#pragma once

#include "stakemine/protocol/shard_range.hpp"

#include <cstdint>
#include <span>
#include <vector>

namespace stakemine::protocol {

class Workload;

/// A number for each shard. Equal numbers take no memory. Immutable, thread-safe.
class ShardAmounts {
 public:
  /// The memory of unequal numbers.
  static constexpr double kBytesPerShard = 8.6;

  /// \param shards ≥ 1.
  ShardAmounts(std::uint64_t shards, double each) : shards_(shards), largest_(each), mean_(each) {}
  /// \param amounts at least one; each ≥ 0, with a finite sum.
  explicit ShardAmounts(std::vector<double> amounts);

  [[nodiscard]] bool are_equal() const { return levels_.empty(); }
  [[nodiscard]] std::uint64_t shards() const { return shards_; }
  [[nodiscard]] double of(std::uint64_t shard) const { return are_equal() ? mean_ : levels_.front()[shard]; }
  /// After the last shard, the range continues at shard 0. O(log count).
  [[nodiscard]] double sum(ShardRange range) const;
  [[nodiscard]] double mean() const { return mean_; }
  [[nodiscard]] double largest() const { return largest_; }
  /// The first shard with the largest number.
  [[nodiscard]] std::uint64_t largest_shard() const { return largest_shard_; }

 private:
  std::uint64_t shards_, largest_shard_ = 0;
  double largest_ = 0, mean_ = 0;
  // The numbers themselves, and on each further level the sums of blocks of the one before. A difference of prefix sums
  // would lose the digits of a short shard behind a very long one.
  std::vector<std::vector<double>> levels_;
};

struct ShardLengths {
  ShardAmounts work_flop;
  ShardAmounts size_bytes;  ///< whole numbers, unless they are equal

  [[nodiscard]] bool are_equal() const { return work_flop.are_equal() && size_bytes.are_equal(); }
};

/// Null if all shards of the workload have the same work.
[[nodiscard]] const ShardAmounts* unequal_work(const Workload& workload);

/// The work of the core that ends last, if equal cores take the shards in order, each when it is free (list scheduling;
/// Graham 1966, doi:10.1002/j.1538-7305.1966.tb01709.x). O(shards · log cores), and O(log shards) on one core.
[[nodiscard]] double work_of_busiest_core(const ShardAmounts& work, std::span<const ShardRange> ranges,
                                          std::uint64_t cores);

/// Workload::flops() and Workload::assignment_bytes() if each of these shards had the mean length.
[[nodiscard]] double flops_at_mean_length(const Workload& workload, std::uint32_t miner, ShardRange shards);
[[nodiscard]] std::uint64_t bytes_at_mean_length(const Workload& workload, ShardRange shards);

}  // namespace stakemine::protocol

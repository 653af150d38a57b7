// SPDX-License-Identifier: Apache-2.0
/// The work and the sizes of shards, as far as the config states them. Their draws are an input of the checker.
#pragma once

#include "protocol/dispatch/shard_lengths.hpp"
#include "stress/checker/round_checker.hpp"

#include <optional>
#include <span>

namespace stakemine::stress::checker {

class ShardCosts {
 public:
  explicit ShardCosts(const experiment::ExperimentConfig& config);

  /// Whether the coordinator hands out shards whose number the config states.
  [[nodiscard]] bool knows_shards() const { return lengths_.has_value(); }
  [[nodiscard]] bool are_equal() const { return lengths_ && lengths_->are_equal(); }
  /// Whether a range may continue at shard 0 after the last of shards().
  [[nodiscard]] bool may_wrap() const { return lengths_ && !lengths_->are_equal(); }
  [[nodiscard]] std::uint64_t shards() const { return lengths_->work_flop.shards(); }
  /// False if the work depends on the data or on the miner.
  [[nodiscard]] bool knows_work() const { return mean_flop_.has_value(); }
  [[nodiscard]] double mean_flop() const { return *mean_flop_; }
  /// Whether mean_flop() is the work of all shards of a round together.
  [[nodiscard]] bool is_global_batch() const { return is_global_batch_; }
  /// The work of the core that ends last, if the cores take the shards in order, each when it is free.
  [[nodiscard]] double flop_of_busiest_core(std::span<const HistoryRow> ranges, double cores) const;
  /// The work of a range, in shards of the mean length.
  [[nodiscard]] double mean_shards(const HistoryRow& range) const;

  /// If it is false, all sizes are 0.
  [[nodiscard]] bool knows_sizes() const { return knows_sizes_; }
  /// Whether all shards have the same whole number of bytes, so that bits() is exact.
  [[nodiscard]] bool has_whole_sizes() const;
  [[nodiscard]] double mean_bits() const;
  [[nodiscard]] double bits(const HistoryRow& range) const;
  /// The response for one range, which is a receipt with `accumulate`.
  [[nodiscard]] double update_bits() const { return update_bits_; }
  [[nodiscard]] double sum_bits() const { return sum_bits_; }
  /// An assignment may carry the model besides its shards.
  [[nodiscard]] double model_bits() const { return model_bits_; }

 private:
  [[nodiscard]] bool has_equal_work() const { return !lengths_ || lengths_->work_flop.are_equal(); }

  std::optional<protocol::ShardLengths> lengths_;
  std::optional<double> mean_flop_;
  bool knows_sizes_ = false, is_global_batch_ = false;
  double update_bits_ = 0, sum_bits_ = 0, model_bits_ = 0;
};

}  // namespace stakemine::stress::checker

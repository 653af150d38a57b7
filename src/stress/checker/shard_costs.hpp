// SPDX-License-Identifier: Apache-2.0
/// The work and the sizes of shards, as far as the config states them.
#pragma once

#include <cstdint>
#include <optional>

namespace stakemine::experiment {
struct ExperimentConfig;
}

namespace stakemine::stress::checker {

struct HistoryRow;

class ShardCosts {
 public:
  explicit ShardCosts(const experiment::ExperimentConfig& config);

  /// False if the work depends on the data or on the miner.
  [[nodiscard]] bool knows_work() const { return mean_flop_.has_value(); }
  [[nodiscard]] double mean_flop() const { return *mean_flop_; }
  [[nodiscard]] double flop(std::uint64_t shard) const;

  /// If it is false, all sizes are 0.
  [[nodiscard]] bool knows_sizes() const { return knows_sizes_; }
  [[nodiscard]] double mean_bits() const { return mean_bits_; }
  [[nodiscard]] double bits(const HistoryRow& range) const;
  [[nodiscard]] double update_bits() const { return update_bits_; }

 private:
  std::optional<double> mean_flop_;
  bool knows_sizes_ = false;
  double mean_bits_ = 0, update_bits_ = 0;
};

}  // namespace stakemine::stress::checker

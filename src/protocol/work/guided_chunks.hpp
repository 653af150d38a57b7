// SPDX-License-Identifier: Apache-2.0
/// The queue "guided": guided self-scheduling (Polychronopoulos and Kuck 1987), weighted as in weighted factoring
/// (Hummel, Schmidt, Uma and Wein 1996).
///
/// A free miner with the share w of the weights gets ⌊w · max(waiting / factor, least)⌋ shards. `least` is 2 % of the
/// round's shards, or more, so that the miner at the weighted median gets one. Rounding down leaves the smallest miners
/// idle; one shard more would make everybody wait for them. With several cores, the rule holds for each core.
///
/// The shares count absent miners too, because a chunk cannot be taken back when they come. Only the median is among
/// those that are present.
#pragma once

#include "stakemine/stake/allocation_policy.hpp"
#include "stakemine/stake/uint128.hpp"

#include <optional>
#include <span>
#include <utility>
#include <vector>

namespace stakemine::protocol {

/// Returns the largest value that half of the weights reach. \param weighted values with their weights; not empty.
[[nodiscard]] double median_by_weight(std::vector<std::pair<double, double>> weighted);

class GuidedChunks {
 public:
  static constexpr double kDefaultFactor = 3;

  explicit GuidedChunks(std::optional<double> factor) : factor_(factor.value_or(kDefaultFactor)) {}

  /// \param weights [n], which must last for the round. \param miners that take part in it.
  void begin_round(std::span<const std::uint64_t> weights, std::span<const MinerIndex> miners);
  /// At first, nobody is present. \param change 1 if the miner is present now, −1 if it no longer is.
  void count_present(MinerIndex miner, int change) {
    present_ = change > 0 ? present_ + weights_[miner] : present_ - weights_[miner];
  }
  /// O(1), and O(n log n) whenever a fifth of the weights has left or come back.
  [[nodiscard]] std::uint64_t chunk(const stake::AllocationRound& round, const stake::FreeMiner& free);

 private:
  void find_median(const stake::AllocationRound& round);

  double factor_;
  std::span<const std::uint64_t> weights_;
  double all_ = 0;
  stake::Uint128 present_ = 0;  // the weight of the miners that are present
  double total_ = 0;            // of the miners that were present when the median was found
  double median_of_core_ = 0;   // half of that total is on cores with at least this weight
};

}  // namespace stakemine::protocol

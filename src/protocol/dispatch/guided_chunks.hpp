// SPDX-License-Identifier: Apache-2.0
/// The queue "guided": guided self-scheduling (Polychronopoulos and Kuck 1987), weighted as in weighted factoring
/// (Hummel, Schmidt, Uma and Wein 1996).
///
/// A free miner with the share w of the weights gets ⌊w · max(waiting / factor, least)⌋ shards. `least` is 2 % of the
/// round's shards, or more, so that the miner at the weighted median gets one. Rounding down leaves the smallest miners
/// idle; one shard more would make everybody wait for them. With several cores, the rule holds for each core. But a
/// miner whose shards would fill the cores of the median miner gets a shard for each of its own, however many it has.
///
/// The shares include absent miners, because a chunk that was sent cannot be taken back when they return. The median
/// includes only the miners that are present.
#pragma once

#include "stakemine/stake/allocation_policy.hpp"
#include "stakemine/stake/uint128.hpp"

#include <optional>
#include <span>
#include <utility>
#include <vector>

namespace stakemine::protocol {

/// Returns the weighted median: the largest value such that at least half of the weight is at or above it.
/// \param weighted has at least one pair of a value and its weight. No number is negative.
[[nodiscard]] double median_by_weight(std::vector<std::pair<double, double>> weighted);

class GuidedChunks {
 public:
  static constexpr double kDefaultFactor = 3;

  explicit GuidedChunks(std::optional<double> factor) : factor_(factor.value_or(kDefaultFactor)) {}

  /// \param weights has an entry for every miner, and must outlive the round. \param miners take part in the round.
  void begin_round(std::span<const std::uint64_t> weights, std::span<const MinerIndex> miners);
  /// Records that the miner has become present (`change` is 1) or absent (−1). At first, no miner is present.
  void count_present(MinerIndex miner, int change) {
    present_ = change > 0 ? present_ + weights_[miner] : present_ - weights_[miner];
  }
  /// Returns the size of the miner's next chunk, in O(1). Whenever the present weight has changed by a fifth, it
  /// computes the median again, in O(n log n).
  [[nodiscard]] std::uint64_t chunk(const stake::AllocationRound& round, const stake::FreeMiner& free);

 private:
  /// Sets both medians and `present_at_median_` from the miners that are present.
  void find_median(const stake::AllocationRound& round);

  double factor_;
  std::span<const std::uint64_t> weights_;
  double all_weight_ = 0;         // the weight of all miners that take part in the round
  stake::Uint128 present_ = 0;    // the weight of the miners that are present
  double present_at_median_ = 0;  // the present weight when the median was found
  double median_of_core_ = 0;     // half of that weight is on cores with at least this weight each
  double median_cores_ = 1;       // half of that weight is on miners with at most so many cores
};

}  // namespace stakemine::protocol

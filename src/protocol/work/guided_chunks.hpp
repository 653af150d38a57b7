// SPDX-License-Identifier: Apache-2.0
/// The queue "guided": guided self-scheduling (Polychronopoulos and Kuck 1987), weighted as in weighted factoring
/// (Hummel, Schmidt, Uma and Wein 1996).
///
/// A free miner with the share w of the weights gets ⌊w · max(waiting / factor, least)⌋ shards. `least` is 2 % of the
/// round's shards, or more, so that the miner at the weighted median gets one. Rounding down leaves the smallest miners
/// idle; one shard more would make everybody wait for them. With several cores, the rule holds for each core.
#pragma once

#include "stakemine/stake/allocation_policy.hpp"

#include <optional>
#include <span>
#include <vector>

namespace stakemine::protocol {

class GuidedChunks final : public stake::ChunkPolicy {
 public:
  explicit GuidedChunks(std::optional<double> factor) : factor_(factor.value_or(3)) {}

  /// Only notes the weights.
  void weigh(const stake::AllocationRound& round, std::span<double> weights) override;
  /// O(1), and O(n log n) whenever a quarter of the weights has left or come back.
  [[nodiscard]] std::int64_t chunk(const stake::AllocationRound& round, const stake::FreeMiner& free) override;

 private:
  void find_median(const stake::AllocationRound& round);

  double factor_;
  std::vector<double> weights_;
  double total_ = 0;           // of the miners that were present when the median was found
  double median_of_core_ = 0;  // half of that total is on cores with at least this weight
};

}  // namespace stakemine::protocol

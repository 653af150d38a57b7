// SPDX-License-Identifier: Apache-2.0
/// The job of whole_job_bench.py, for the two programs beside which stakemine runs it: one round of guided chunks.
#pragma once

#include "stakemine/core/random.hpp"

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <functional>
#include <vector>

namespace stakemine::bench {

constexpr std::uint64_t kShardsPerMiner = 20, kShardBytes = 10'000, kResultBytes = 100'000;
constexpr double kLatency_s = 0.02, kLink_Bps = 12.5e6, kHubPerMiner_Bps = 125e3;

struct Miner {
  double stake = 0, shards_per_s = 0;
  std::uint64_t shards = 0;
};

/// Draws the miners that stakemine draws with the seed 1. The largest comes first.
inline std::vector<Miner> draw_miners(std::uint64_t count) {
  std::vector<Miner> miners;
  for (std::uint64_t miner = 0; miner < count; ++miner) {
    const double stake = std::round(1e9 / std::sqrt(KeyedRandom{1, Purpose::stake, miner}.uniform_open())) / 1e9;
    miners.push_back({stake, stake * std::exp(0.3 * KeyedRandom{1, Purpose::speed, miner}.normal())});
  }
  std::ranges::sort(miners, std::greater{}, &Miner::stake);
  return miners;
}

class GuidedQueue {
 public:
  explicit GuidedQueue(const std::vector<Miner>& miners)
      : waiting_(kShardsPerMiner * miners.size()), least_(0.02 * static_cast<double>(waiting_)) {
    for (const Miner& miner : miners) total_ += miner.stake;
    double above = 0;
    for (auto next = miners.begin(); 2 * above < total_; ++next) above += median_ = next->stake;
  }

  /// Returns the shards of the miner's next chunk.
  std::uint64_t take(Miner& miner) {
    const double part = std::max(static_cast<double>(waiting_) / 3, least_);
    const double exact = (1 + 1e-12) * std::max(miner.stake / total_ * part, miner.stake / median_);
    const std::uint64_t shards = std::min(waiting_, static_cast<std::uint64_t>(exact));
    waiting_ -= shards;
    miner.shards += shards;
    return shards;
  }

 private:
  std::uint64_t waiting_;
  double least_, total_ = 0, median_ = 0;
};

}  // namespace stakemine::bench

// SPDX-License-Identifier: Apache-2.0
#include "protocol/work/guided_chunks.hpp"

#include <algorithm>
#include <cmath>
#include <functional>
#include <utility>

namespace stakemine::protocol {

void GuidedChunks::weigh(const stake::AllocationRound& /*round*/, std::span<double> weights) {
  weights_.assign(weights.begin(), weights.end());
  total_ = 0;
}

void GuidedChunks::find_median(const stake::AllocationRound& round) {
  std::vector<std::pair<double, double>> miners;  // the weight of a core, and of the whole miner
  total_ = 0;
  for (std::size_t miner = 0; miner < weights_.size(); ++miner) {
    if (round.present[miner] == 0) continue;
    miners.emplace_back(weights_[miner] / round.cores[miner], weights_[miner]);
    total_ += weights_[miner];
  }
  std::ranges::sort(miners, std::greater{});
  double above = 0;
  for (auto next = miners.begin(); 2 * above < total_; ++next) {
    median_of_core_ = next->first;
    above += next->second;
  }
}

std::int64_t GuidedChunks::chunk(const stake::AllocationRound& round, const stake::FreeMiner& free) {
  constexpr double kLeastShare = 0.02, kMuchChange = 0.2, kRounding = 1 + 1e-12;
  const double weight = weights_[free.miner], cores = round.cores[free.miner];
  if (std::abs(weight / free.share - total_) > kMuchChange * total_) find_median(round);
  const double part =
      std::max(static_cast<double>(free.waiting) / factor_, kLeastShare * static_cast<double>(round.shards));
  double of_core = std::floor(kRounding * std::max(free.share * part, weight / median_of_core_) / cores);
  if (free.under_way == 0) of_core = std::max(1.0, of_core);  // Work never waits while all miners are idle.
  return static_cast<std::int64_t>(
      std::min(of_core * static_cast<double>(free.cores), static_cast<double>(free.waiting)));
}

}  // namespace stakemine::protocol

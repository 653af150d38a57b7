// SPDX-License-Identifier: Apache-2.0
/// The accepted work of a round whose shards differ in length. The payroll takes whole numbers, so work is counted in
/// small units, and not in shards.
#pragma once

#include "stakemine/core/ids.hpp"

#include "protocol/dispatch/shard_lengths.hpp"

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <span>
#include <vector>

namespace stakemine::protocol {

class PaidLengths {
 public:
  /// Returns the number of units for all shards of a round. It is small enough that an epoch's sum fits in 64 bits.
  [[nodiscard]] static std::uint64_t units_of_round(std::uint64_t rounds_per_epoch) {
    constexpr std::uint64_t kMaxUnitsOfEpoch = std::uint64_t{1} << 58;
    constexpr std::uint64_t kMaxUnitsOfRound = 1'000'000'000'000;
    return std::clamp<std::uint64_t>(kMaxUnitsOfEpoch / rounds_per_epoch, 1, kMaxUnitsOfRound);
  }

  /// \param work has the unequal work of the shards, and must outlive this object.
  PaidLengths(const ShardAmounts& work, MinerIndex miners, std::uint64_t rounds_per_epoch)
      : work_(&work),
        total_flop_(work.sum({.first = 0, .count = work.shards()})),
        total_units_(static_cast<double>(units_of_round(rounds_per_epoch))),
        units_(miners) {}

  void accept(MinerIndex miner, ShardRange shards) { units_[miner] += units_of(shards); }
  /// Takes back an accept() with the same arguments.
  void refuse(MinerIndex miner, ShardRange shards) { units_[miner] -= units_of(shards); }
  void clear() { std::ranges::fill(units_, 0U); }
  /// Returns the accepted units of each miner.
  [[nodiscard]] std::span<const std::uint64_t> units() const { return units_; }

 private:
  [[nodiscard]] std::uint64_t units_of(ShardRange shards) const {
    const double share = work_->sum(shards) / total_flop_;
    const auto units = static_cast<std::uint64_t>(std::llround(share * total_units_));
    // Give even the shortest shards a unit, because some rewards ask whether a miner has worked at all.
    return shards.count == 0 ? 0 : std::max<std::uint64_t>(1, units);
  }

  const ShardAmounts* work_;
  double total_flop_, total_units_;
  std::vector<std::uint64_t> units_;
};

}  // namespace stakemine::protocol

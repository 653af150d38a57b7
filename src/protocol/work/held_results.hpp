// SPDX-License-Identifier: Apache-2.0
/// With /protocol/accumulate, a miner keeps the round's model and its results until it crashes or leaves. It answers
/// each assignment with a *receipt*, which is a hash of the result.
#pragma once

#include "protocol/work/node_faults.hpp"

#include <set>
#include <span>
#include <utility>
#include <vector>

namespace stakemine::protocol {

inline constexpr std::uint64_t kReceiptBytes = 256;

/// Tracks which models and results the miners hold during one round.
class HeldResults {
 public:
  using Key = std::pair<MinerIndex, std::uint64_t>;  ///< a result's miner and its first shard

  /// \param faults must outlive this.
  HeldResults(MinerIndex miners, const NodeFaults& faults) : faults_(faults), model_until_(miners) {}

  void give_model(MinerIndex miner, VirtualTime since) { model_until_[miner] = faults_.fails_at(miner, since); }
  [[nodiscard]] bool has_model(MinerIndex miner, VirtualTime now) const { return now < model_until_[miner]; }

  /// Call it for each assignment that has ended.
  void add(const AssignmentRecord& record, std::span<const ShardRange> ranges) {
    if (record.arrived == kNever) return;
    give_model(record.miner, record.done);
    if (record.outcome != WorkOutcome::counted || model_until_[record.miner] == kNever) return;
    for (const ShardRange shards : ranges)
      mortal_.emplace_back(Key{record.miner, shards.first}, model_until_[record.miner]);
  }

  /// Returns the results that their miners no longer have.
  [[nodiscard]] std::set<Key> destroyed_by(VirtualTime now) const {
    std::set<Key> destroyed;
    for (const auto& [key, until] : mortal_)
      if (until <= now) destroyed.insert(key);
    return destroyed;
  }

 private:
  const NodeFaults& faults_;
  std::vector<VirtualTime> model_until_;             // [miners]
  std::vector<std::pair<Key, VirtualTime>> mortal_;  // the results whose miners will fail, and when
};

}  // namespace stakemine::protocol

// SPDX-License-Identifier: Apache-2.0
/// Adds up the assigned work, the accepted work and the shortfalls of a run.
#pragma once

#include "stakemine/core/archive.hpp"

#include "protocol/books/work_book.hpp"
#include "protocol/miner.hpp"
#include "protocol/round_state.hpp"
#include "protocol/run_outcome.hpp"

#include <cstddef>
#include <cstdint>
#include <vector>

namespace stakemine::protocol {

class Assigner;
class HeldResults;

/// Only the coordinator's thread may use this class.
class WorkTally {
 public:
  /// The arguments must outlive this.
  WorkTally(const MinerParts& miners, const Assigner& assigner, WorkBook& book);

  [[nodiscard]] Shortfalls& shortfalls() { return shortfalls_; }
  /// Counts these shards as assigned to the miner.
  void count_assigned(MinerIndex miner, std::uint64_t shards) { shards_assigned_[miner] += shards; }
  /// Call it for a retry or a copy that was late. Counts it if it exceeds entitled_shards().
  void count_late_extra(MinerIndex miner, std::uint64_t shards);
  /// Counts the work that was done for the round's accepted updates. Call it before the updates of a miner are merged;
  /// further calls in the same round do nothing.
  void count_accepted(const RoundState& round);
  /// [miners] the sums of count_accepted().
  [[nodiscard]] std::vector<double>& accepted_flops() { return accepted_flops_; }
  /// Counts an update of the plan that a fault has destroyed after its miner had finished it.
  /// \param held is null without `accumulate`.
  void count_destroyed(const RoundState& round, std::size_t update, const HeldResults* held);
  /// Loads the miner's sums, also those of the book, into the CPU's cache.
  [[gnu::always_inline]] void prefetch(MinerIndex miner) const {
    __builtin_prefetch(&shards_assigned_[miner]);
    book_.prefetch(miner);
  }

  void serialize(Archive& archive) { archive(shards_assigned_, accepted_flops_, shortfalls_); }
  void report(RunOutcome& outcome) const;

 private:
  /// The shards to which the miner is entitled in this round, rounded up.
  [[nodiscard]] std::uint64_t entitled_shards(MinerIndex miner) const;

  const MinerParts& miners_;
  const Assigner& assigner_;
  WorkBook& book_;
  std::vector<std::uint64_t> shards_assigned_;  // [miners]
  std::vector<double> accepted_flops_;          // [miners]
  Shortfalls shortfalls_;
  Round counted_round_ = 0;  // the last one whose accepted work was counted
};

}  // namespace stakemine::protocol

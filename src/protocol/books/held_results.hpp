// SPDX-License-Identifier: Apache-2.0
/// With /protocol/accumulate, a miner keeps the round's model and its results until it crashes or leaves. It answers
/// each assignment with a *receipt*, which is a hash of the result.
#pragma once

#include "protocol/books/ended_assignment.hpp"
#include "protocol/books/node_faults.hpp"

#include <set>
#include <span>
#include <utility>
#include <vector>

namespace stakemine::protocol {

/// Tracks which models and results the miners hold during one round.
class HeldResults {
 public:
  using Key = std::pair<MinerIndex, std::uint64_t>;  ///< a result's miner and its first shard

  /// \param faults, workload must outlive this.
  HeldResults(MinerIndex miners, const NodeFaults& faults, const Workload& workload)
      : faults_(faults), workload_(workload), model_until_(miners) {}

  /// Records that the miner has the model from `since` until it next crashes or leaves.
  void give_model(MinerIndex miner, VirtualTime since) { model_until_[miner] = faults_.fails_at(miner, since); }
  [[nodiscard]] bool has_model(MinerIndex miner, VirtualTime now) const { return now < model_until_[miner]; }
  /// Returns when a crash or a leave destroys the miner's latest model and results.
  [[nodiscard]] VirtualTime kept_until(MinerIndex miner) const { return model_until_[miner]; }

  /// Records the model and the results that the miner holds after this assignment. Call it for each that has ended.
  void add(const EndedAssignment& ended, std::span<const ShardRange> ranges);
  /// Returns the results that their miners no longer have.
  [[nodiscard]] std::set<Key> destroyed_by(VirtualTime now) const;
  /// The computing time that the WorkBook has counted for a result. The ranges of one assignment share its time by
  /// their work.
  [[nodiscard]] double booked_s(MinerIndex miner, ShardRange shards) const;

 private:
  struct Result {
    Key key;
    VirtualTime held_until{};
    double booked_s = 0;
  };

  const NodeFaults& faults_;
  const Workload& workload_;
  std::vector<VirtualTime> model_until_;  // [miners]
  // Most rounds lose nothing, so only booked_s() sorts the results.
  mutable std::vector<Result> results_;
  mutable bool is_sorted_ = false;
};

}  // namespace stakemine::protocol

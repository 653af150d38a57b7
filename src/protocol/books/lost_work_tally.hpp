// SPDX-License-Identifier: Apache-2.0
/// Weighs the lost shards of a run by their work. Deadlines and quorums drop the longest shards first, so the lost
/// share of the work can be far larger than that of the shards.
#pragma once

#include "stakemine/core/archive.hpp"
#include "stakemine/protocol/work_plan.hpp"
#include "stakemine/protocol/workload.hpp"

#include <algorithm>
#include <optional>
#include <span>
#include <utility>
#include <vector>

namespace stakemine::protocol {

/// Counts work as a share of the work of all shards. It counts nothing if all shards have the same work, in which case
/// Workload::share_of_work() is absent.
class LostWorkTally {
 public:
  LostWorkTally() = default;
  /// \param workload must outlive this.
  explicit LostWorkTally(const Workload& workload) : workload_(workload.share_of_work({}) ? &workload : nullptr) {}

  /// Counts the accepted updates of a round. Those of a miner must not be merged yet.
  void count_accepted(const WorkPlan& plan) {
    if (workload_ == nullptr) return;
    // The aggregation can reject an update only if it has values.
    const bool may_be_rejected = workload_->update_size() > 0;
    for (std::size_t update = 0; update < plan.size(); ++update) {
      const double work = work_of(plan.shards[update]);
      of_round_.accepted += work;
      if (may_be_rejected) updates_.emplace_back(plan.miner[update], work);
    }
  }
  /// Takes back count_accepted() for these miners, because their updates are not finite. \param miners ascending.
  void reject(std::span<const MinerIndex> miners) {
    const auto accepted = std::exchange(updates_, {});
    for (const auto& [miner, work] : accepted) {
      if (!std::ranges::binary_search(miners, miner)) continue;
      of_round_.accepted -= work;
      of_round_.lost += work;
    }
  }
  /// Takes back count_accepted(), because the round is void.
  void discard_round() { of_round_.accepted = 0; }
  /// Counts shards of an asynchronous round that verification has not accepted.
  void lose(ShardRange shards) { of_round_.lost += work_of(shards); }
  /// Counts shards that an asynchronous run has given up before they reached a round.
  void give_up(ShardRange shards) {
    lose(shards);
    of_round_.given_up_shards += shards.count;
  }
  /// A synchronous round assigns all shards, so it loses the work that it has not accepted.
  void lose_rest_of_round() { of_round_.lost = std::max(0.0, 1 - of_round_.accepted); }
  /// Adds the round to the totals of the run. Only finished rounds count, as in rounds.csv.
  void close_round() {
    of_run_.accepted += of_round_.accepted;
    of_run_.lost += of_round_.lost;
    of_run_.given_up_shards += of_round_.given_up_shards;
    of_round_ = {};
  }

  /// Returns the lost share of the work that has ended. It is absent if the shards are equal.
  [[nodiscard]] std::optional<double> lost_share() const {
    if (workload_ == nullptr) return std::nullopt;
    const double ended = of_run_.lost + of_run_.accepted;
    return of_run_.lost > 0 ? std::min(1.0, of_run_.lost / ended) : 0;
  }
  [[nodiscard]] std::uint64_t given_up_shards() const { return of_run_.given_up_shards; }
  void serialize(Archive& archive) { archive(of_run_, of_round_); }

 private:
  struct Totals {
    double accepted = 0, lost = 0;
    std::uint64_t given_up_shards = 0;

    void serialize(Archive& archive) { archive(accepted, lost, given_up_shards); }
  };

  [[nodiscard]] double work_of(ShardRange shards) const {
    return workload_ != nullptr ? workload_->share_of_work(shards).value_or(0) : 0;
  }

  const Workload* workload_ = nullptr;  // null if the shards are equal
  Totals of_run_, of_round_;
  std::vector<std::pair<MinerIndex, double>> updates_;  // the work of each update from count_accepted() until reject()
};

}  // namespace stakemine::protocol

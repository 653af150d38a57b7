// SPDX-License-Identifier: Apache-2.0
/// Weighs the lost shards of a run by their work. Deadlines and quorums drop the longest shards first, so the lost
/// share of the work can be far larger than that of the shards.
#pragma once

#include "stakemine/core/archive.hpp"
#include "stakemine/protocol/work_plan.hpp"
#include "stakemine/protocol/workload.hpp"

#include <algorithm>
#include <optional>
#include <utility>

namespace stakemine::protocol {

/// Its unit is the work of all shards. It counts nothing if they are equal.
class LostWorkTally {
 public:
  LostWorkTally() = default;
  /// \param workload must outlive this.
  explicit LostWorkTally(const Workload& workload) : workload_(workload.share_of_work({}) ? &workload : nullptr) {}

  /// Counts the accepted updates of a round. Those of a miner must not be merged yet.
  void accept(const WorkPlan& plan) {
    if (workload_ == nullptr) return;
    for (const ShardRange shards : plan.shards) of_round_ += workload_->share_of_work(shards).value_or(0);
  }
  /// Takes back accept(), because the round is void.
  void discard_round() { of_round_ = 0; }
  /// Counts shards that an asynchronous run has given up.
  void lose(ShardRange shards) {
    if (workload_ != nullptr) lost_ += workload_->share_of_work(shards).value_or(0);
  }
  /// A synchronous round assigns all shards, so it loses the work that it has not accepted.
  void lose_rest_of_round() { lost_ += std::max(0.0, 1 - of_round_); }
  void close_round() { accepted_ += std::exchange(of_round_, 0); }

  /// Returns the lost share of the work that has ended. It is absent if the shards are equal.
  [[nodiscard]] std::optional<double> lost_share() const {
    if (workload_ == nullptr) return std::nullopt;
    return lost_ > 0 ? lost_ / (lost_ + accepted_) : 0;
  }
  void serialize(Archive& archive) { archive(accepted_, lost_); }

 private:
  const Workload* workload_ = nullptr;
  double accepted_ = 0, lost_ = 0;  // of the run
  double of_round_ = 0;             // accepted
};

}  // namespace stakemine::protocol

// SPDX-License-Identifier: Apache-2.0
/// With `match_speed`, each miner gets a number of local training steps that suits its speed. This class keeps these
/// numbers matched among the miners that are present in an asynchronous run. An assignment keeps its steps, so a miner
/// gets its new number with its next one.
#pragma once

#include "protocol/run_parts.hpp"

#include <cstdint>
#include <utility>
#include <vector>

namespace stakemine::protocol {

class StepMatching {
 public:
  /// \param parts must outlive this.
  explicit StepMatching(RunParts& parts) : parts_(parts) {}

  /// Begins the workload's only round, also after a checkpoint was read. \param first the plan with all miners.
  void begin(const WorkPlan& first) const {
    constexpr Round kOnlyRound = 1;
    parts_.workload.begin_round(kOnlyRound, plan_to_compare(first, parts_.population.refused));
    // Restore the steps that miners have been given since the first plan.
    for (MinerIndex miner = 0; miner < given_.size(); ++miner)
      if (given_[miner] > 0) parts_.workload.set_steps(miner, given_[miner]);
  }

  /// Matches the steps again if miners have left or come back since the last plan.
  void follow(const WorkPlan& plan, VirtualTime now) {
    if (!parts_.workload.matches_speeds() || !parts_.presence.miners_can_leave()) return;
    // Mark the miners that were never admitted, and those that have left.
    std::vector<std::uint8_t> absent = parts_.population.refused;
    absent.resize(parts_.population.size());
    if (absent_.empty()) absent_ = absent;  // The first plan lacks only the refused miners.
    for (MinerIndex miner = 0; miner < absent.size(); ++miner)
      if (parts_.presence.has_left(miner, now)) absent[miner] = 1;
    if (absent == absent_) return;
    absent_ = std::move(absent);
    matched_ = parts_.workload.matched_steps(plan_to_compare(plan, absent_));
    given_.resize(matched_.size());
  }

  /// Whether the miner has not been given its matched number of steps yet.
  [[nodiscard]] bool is_outdated(MinerIndex miner) const { return !given_.empty() && given_[miner] != matched_[miner]; }
  /// Gives the miner its matched number of steps.
  void update(MinerIndex miner) {
    given_[miner] = matched_[miner];
    parts_.workload.set_steps(miner, given_[miner]);
  }
  void serialize(Archive& archive) { archive(absent_, matched_, given_); }

 private:
  // Returns a plan with the miners whose speeds are compared. Usually that is `plan`. Clients (miners with data of
  // their own) may take turns, so that `plan` has only a sample of them. Then all present clients are compared.
  [[nodiscard]] WorkPlan plan_to_compare(const WorkPlan& plan, std::span<const std::uint8_t> absent) const {
    const std::span<const ShardRange> owned = parts_.workload.shards_of_miners();
    const auto sample_size = parts_.workload.clients();  // how many clients work at a time
    const bool clients_take_turns = !owned.empty() && sample_size && sample_size->among(owned.size()) < owned.size();
    if (!clients_take_turns) return plan;
    WorkPlan all;
    for (MinerIndex miner = 0; miner < owned.size(); ++miner) {
      if (owned[miner].count == 0) continue;
      const bool is_present = absent.empty() || absent[miner] == 0;
      if (is_present) all.add(miner, owned[miner], /*aggregation_weight=*/1);
    }
    return all;
  }

  RunParts& parts_;
  std::vector<std::uint8_t> absent_;    // [miners] those that have left, or were never admitted
  std::vector<std::uint64_t> matched_;  // [miners] their steps; empty until one leaves; 0: the steps of the first plan
  std::vector<std::uint64_t> given_;    // [miners] the steps that they have been given, in the same form
};

}  // namespace stakemine::protocol

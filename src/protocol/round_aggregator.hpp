// SPDX-License-Identifier: Apache-2.0
/// Applies the run's aggregation rule to the updates of a round.
#pragma once

#include "stakemine/aggregation/aggregator.hpp"
#include "stakemine/aggregation/config.hpp"
#include "stakemine/core/archive.hpp"
#include "stakemine/protocol/population.hpp"

#include "protocol/exchange/gossip_rule.hpp"
#include "protocol/exchange/tree_rule.hpp"
#include "protocol/round_state.hpp"

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <span>
#include <vector>

namespace stakemine::protocol {

/// What attackers see and forge, if a miner has several updates in a round.
enum class AttackedUnit : std::uint8_t {
  update,  ///< They see and forge single updates.
  part,    ///< They see one merged update of each miner, but forge single ones, because copies of these are compared.
  miner,   ///< They see and forge merged updates.
};

/// Used by aggregate_updates, and by the stages in which attackers act, because attackers may try the rule. Not
/// thread-safe.
class RoundAggregator {
 public:
  struct Setup {
    std::uint64_t seed = 0;
    const Population* population = nullptr;
    const aggregation::Aggregator* rule = nullptr;
    aggregation::WeightSource aggregation_weight_source = aggregation::WeightSource::samples;
    aggregation::HostileWeight hostile;
    const network::TreeNetwork* tree = nullptr;  ///< each of its parents applies the rule; null: only the coordinator
    const Workload* workload = nullptr;
    GossipModels* gossip = nullptr;  ///< each member of a group applies the rule; may be null
    AttackedUnit attacks = AttackedUnit::update;
  };
  explicit RoundAggregator(const Setup& setup);

  /// Aggregates the round's updates. Changes the rule's memory.
  [[nodiscard]] aggregation::Aggregate aggregate(RoundState& round, const aggregation::Updates& updates);
  /// The input of the rule for the round's updates.
  [[nodiscard]] aggregation::Updates updates_of(const RoundState& round, const BlockRunner& runner) const;
  /// Gives the stored updates the weights that their miners have reported with them, if updates count by samples.
  /// Streamed updates get them in aggregate().
  void weigh_by_reports(RoundState& round) const;
  /// Merges the updates of each miner into one.
  void merge_miners(WorkPlan& plan, UpdateStore& updates) const;

  /// Changes a copy of the round's updates into those that the rule will get, for example by removing copies.
  using Select = std::function<void(WorkPlan&, UpdateStore&)>;
  /// Lets attackers replace their updates from `first_update` on. \param select is applied before attackers try the
  /// rule; may be null.
  void apply_attacks(RoundState& round, std::size_t first_update, const BlockRunner& runner,
                     const Select& select) const;

  [[nodiscard]] const aggregation::Aggregator& rule() const { return *setup_.rule; }
  [[nodiscard]] const aggregation::Memory& memory() const { return memory_; }
  void restore(const aggregation::Memory& earlier) { memory_ = earlier; }
  /// [miners] their incentives in the last finished epoch, which rate_miners writes. Empty unless the rule uses them.
  [[nodiscard]] std::span<double> ratings() { return ratings_; }
  /// The seed that orders miners with equal ratings in this round (core/tie_rank.hpp); never 0.
  [[nodiscard]] std::uint64_t tie_seed(Round round) const;
  /// [miners] number of rounds in which each one's update was selected by its rating. Empty like ratings().
  [[nodiscard]] const std::vector<std::uint64_t>& selected() const { return selected_; }
  void serialize(Archive& archive) {
    archive(memory_.numbers);
    if (!ratings_.empty()) archive(ratings_, selected_);
  }

 private:
  /// Each update of an attacker becomes the one that it would forge for all its shards together.
  void attack_merged(RoundState& round, const BlockRunner& runner) const;
  void weigh_by_report(WorkPlan& plan, std::size_t update) const;

  Setup setup_;
  std::unique_ptr<aggregation::Aggregator> local_rule_;  // of a tree or of groups; it becomes the setup's rule
  std::unique_ptr<GossipRule> stepping_rule_;            // the same, but it changes the models of the groups
  aggregation::Memory memory_;  // the rule's state between rounds
  std::vector<double> ratings_;
  std::vector<std::uint64_t> selected_;
};

/// Returns a runner that distributes blocks of work over the engine's threads.
[[nodiscard]] BlockRunner runner_of(engine::Context& context);

}  // namespace stakemine::protocol

// SPDX-License-Identifier: Apache-2.0
/// A workload whose model needs more from the end of a round than the aggregate.
#pragma once

#include "stakemine/protocol/workload.hpp"

#include <cstddef>
#include <functional>
#include <span>

namespace stakemine::protocol {

class GossipModels;

/// The updates of which the aggregate of a round was made.
struct AggregatedUpdates {
  Round round = 1;
  const WorkPlan* plan = nullptr;         ///< their miners, shards and weights
  std::span<const std::size_t> rejected;  ///< indices in the plan of those that did not count, ascending
  bool is_mean = true;                    ///< false: the rule is robust
};

/// What an assignment says about the model. It never changes, so a miner can read it while the model does.
struct ModelSnapshot {
  std::vector<double> parameters, broadcast;
  Round step = 1, round = 1;
};

class ModelWorkload : public Workload {
 public:
  /// Number of rounds from one evaluation to the next, ≥ 1. The last round is evaluated in any case.
  [[nodiscard]] virtual Round evaluation_interval() const = 0;
  /// Combines the numbers that miners send beside their updates. Called before apply().
  virtual void combine_buffers(const AggregatedUpdates& updates) = 0;
  /// Adds the model's own metrics of this round to results(). Called after evaluate().
  virtual void record_metrics(Round round) = 0;
  /// Does the same as held_out() with the training rows of these shards. Returns null if they have none.
  [[nodiscard]] virtual std::unique_ptr<HeldOutRows> own_rows(ShardRange, std::uint64_t, KeyedRandom) const {
    return nullptr;
  }
  /// Runs code that calls compute() for many miners. A workload in another language can save a switch for each call.
  virtual void compute_together(const std::function<void()>& computations) { computations(); }
  /// If other processes compute the updates, this keeps them busy with blocks that each call compute() for one miner.
  /// It then replaces the order of computes_in_order(). Empty if this process computes them.
  [[nodiscard]] virtual BlockRunner worker_runner() const { return {}; }
  /// A copy of the current model for compute_on(); null if the workload has no such function.
  [[nodiscard]] virtual std::shared_ptr<const ModelSnapshot> snapshot() const { return nullptr; }
  /// As compute(), but it may also run beside apply(). \param model null: the current one.
  virtual void compute_on(const ModelSnapshot* /*model*/, MinerIndex miner, ShardRange shards,
                          std::span<double> update) {
    compute(miner, shards, update);
  }
  /// Saves or restores all that compute() changes for this miner, so that a deadline can stop it halfway. May run in
  /// parallel for different miners. \return false if the workload cannot do that.
  virtual bool serialize_miner(MinerIndex, Archive&) { return false; }
  /// For the library itself; null unless miners combine their models in groups.
  [[nodiscard]] virtual GossipModels* gossip_models() { return nullptr; }

  /// Whether the server and the miners keep control variates. Only then are the next two functions called.
  [[nodiscard]] virtual bool has_control_variates() const { return false; }
  /// These miners keep their new control variates. All others return to those with which they began the round.
  virtual void confirm_control_variates(std::span<const MinerIndex> /*miners*/) {}
  /// The share of all miners' weight that the next aggregate contains, in (0, 1].
  virtual void set_participation(double /*share*/) {}
};

/// ModelWorkload::worker_runner() for any workload.
[[nodiscard]] inline BlockRunner worker_runner_of(const Workload& workload) {
  const auto* const model = dynamic_cast<const ModelWorkload*>(&workload);
  return model != nullptr ? model->worker_runner() : BlockRunner{};
}

}  // namespace stakemine::protocol

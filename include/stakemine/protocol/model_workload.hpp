// SPDX-License-Identifier: Apache-2.0
/// A workload whose model needs more from the end of a round than the aggregate.
#pragma once

#include "stakemine/protocol/workload.hpp"

#include <cstddef>
#include <functional>
#include <span>

namespace stakemine::protocol {

/// The updates of which the aggregate of a round was made.
struct AggregatedUpdates {
  Round round = 1;
  const WorkPlan* plan = nullptr;         ///< their miners, shards and weights
  std::span<const std::size_t> rejected;  ///< indices in the plan of those that did not count, ascending
  bool is_mean = true;                    ///< false: the rule is robust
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
};

/// ModelWorkload::worker_runner() for any workload.
[[nodiscard]] inline BlockRunner worker_runner_of(const Workload& workload) {
  const auto* const model = dynamic_cast<const ModelWorkload*>(&workload);
  return model != nullptr ? model->worker_runner() : BlockRunner{};
}

}  // namespace stakemine::protocol

// SPDX-License-Identifier: Apache-2.0
/// Holds the updates of a round. If no code needs single updates, they are not stored, but computed one by one during
/// aggregation and added to the sum. If the run has several ranks, each computes the updates of its own miners.
#pragma once

#include "stakemine/aggregation/aggregator.hpp"
#include "stakemine/core/blocks.hpp"
#include "stakemine/core/matrix.hpp"
#include "stakemine/protocol/work_plan.hpp"
#include "stakemine/protocol/workload.hpp"

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

namespace stakemine::protocol {

enum class UpdateStorage {
  stored,    ///< each update is a row of a matrix
  streamed,  ///< each update is computed during aggregation, added to the weighted mean and discarded
};

/// Miners may call compute() for different updates in parallel. Everything else belongs to the coordinator's thread.
class UpdateStore {
 public:
  /// \param workload must outlive this.
  UpdateStore(Workload& workload, UpdateStorage storage)
      : workload_(&workload), storage_(storage), miners_(workload.miners_of_ranks()) {}

  [[nodiscard]] bool is_stored() const { return storage_ == UpdateStorage::stored; }
  /// Changes the number of updates. Existing updates keep their values.
  void resize(std::size_t count);
  /// The bytes that resize() would allocate and fill, while it still holds the old rows.
  [[nodiscard]] double bytes_to_resize(std::size_t count) const;
  /// Computes the miner's update, or only notes that it must be computed later: during aggregation if updates are
  /// streamed, and by complete() if the workload requires an order.
  void compute(std::size_t update, MinerIndex miner, ShardRange shards);
  /// Stores an update that was computed earlier. Its values count only on the rank of its miner.
  void set(std::size_t update, std::span<const double> values);
  /// Stores an update that its miner has computed on a real thread. The next compute() of it does nothing.
  void deliver(std::size_t update, std::span<const double> values);
  /// Makes the new stored updates readable: computes those that need an order, and fetches those of other ranks.
  void complete(const WorkPlan& plan);
  /// Replaces an update that an attacker has made by what the coordinator receives of it.
  void compress(std::size_t update) { workload_->compress(updates_.row(update)); }
  /// Removes all updates except these. \param updates ascending. If computing has side effects, such as on a miner's
  /// memory, they also occur for removed updates.
  void keep(std::span<const std::size_t> updates, const WorkPlan& plan);

  /// Rows of the matrix [updates, parameters]. Only if updates are stored.
  [[nodiscard]] std::span<double> row(std::size_t update) { return updates_.row(update); }
  [[nodiscard]] std::span<const double> row(std::size_t update) const { return updates_.row(update); }
  [[nodiscard]] ConstMatrix rows() const { return updates_.view(); }

  /// Adds an update to a sum of integers. May be called in parallel for different sums.
  using AddIntegers =
      std::function<void(std::size_t update, std::span<const double> values, std::span<std::uint64_t> sum)>;
  /// The sum of all updates in integers, modulo 2^64. \return [parameters].
  [[nodiscard]] std::vector<std::uint64_t> sum_integers(const WorkPlan& plan, const BlockRunner& runner,
                                                        const AddIntegers& add);

  /// Applies the aggregation rule to all updates. If they are streamed, the rule must be the weighted mean. \param
  /// updates all inputs of the rule except the rows. \param on_streamed is called for each streamed update between its
  /// computation and the use of its weight, which it may change; may be null.
  [[nodiscard]] aggregation::Aggregate aggregate(const aggregation::Aggregator& rule, aggregation::Updates updates,
                                                 const WorkPlan& plan, aggregation::Memory& memory,
                                                 const std::function<void(std::size_t update)>& on_streamed = {});

 private:
  [[nodiscard]] bool is_own(MinerIndex miner) const { return miners_.own().contains(miner); }
  /// Copies an update, or computes it now if updates are streamed. Different updates may be read in parallel.
  void read(std::size_t update, const WorkPlan& plan, std::span<double> out);

  Workload* workload_;
  UpdateStorage storage_;
  Division miners_;
  Matrix updates_;  // [updates, parameters]; no columns if updates are streamed
  /// [updates] 1: the update has yet to be computed. Empty if updates are computed at once, or if they are streamed and
  /// computing has no side effects.
  std::vector<std::uint8_t> pending_;
  std::vector<std::uint8_t> unshared_;  // [updates] 1: only the rank of its miner has it; empty for a single rank
  std::vector<std::uint8_t> delivered_;  // [updates] 1: see deliver(); empty after complete()
};

/// Removes all updates except these from the plan and the store. \param kept ascending.
void keep_updates(WorkPlan& plan, UpdateStore& updates, std::span<const std::size_t> kept);

/// Merges the updates of each miner into one. With weights by samples, this is their weighted mean, and their weights
/// are added. Otherwise it is their mean by `merged_samples`, or else by shards, with the weight of a single update.
/// Afterwards the miners are in ascending order, and only the `count` of the plan's shard ranges is valid.
void merge_updates_of_miners(WorkPlan& plan, UpdateStore& updates, bool weighted_by_samples);

}  // namespace stakemine::protocol

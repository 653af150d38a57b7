// SPDX-License-Identifier: Apache-2.0
/// Decides which miner works on which shards. Either the coordinator holds the data, and a round's shards are
/// apportioned by stake weight, or miners hold the data and work on their own shards.
#pragma once

#include "stakemine/aggregation/config.hpp"
#include "stakemine/core/archive.hpp"
#include "stakemine/core/blocks.hpp"
#include "stakemine/protocol/population.hpp"
#include "stakemine/protocol/work_plan.hpp"
#include "stakemine/protocol/workload.hpp"
#include "stakemine/stake/apportionment.hpp"
#include "stakemine/stake/weighting.hpp"

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <vector>

namespace stakemine::protocol {

/// Everything that this refers to must outlive the run.
struct AssignerSetup {
  std::uint64_t seed = 0;
  Round rounds = 0;  ///< draws are made in advance only up to this round
  const Population* population = nullptr;
  const stake::Apportionment* apportionment = nullptr;
  std::span<const std::uint64_t> allocation_weights;  ///< [n] by which the apportionment divides the shards
  const stake::Weighting* stake_weighting = nullptr;  ///< turns stakes into allocation weights; used by reweigh()
  /// Determines how much an update counts in the aggregate.
  aggregation::WeightSource aggregation_weight_source = aggregation::WeightSource::samples;
  bool draws_range_order = false;  ///< whether miners get their ranges in a new order in each round
  /// Whether the first of these ranges begins at a drawn shard. Each shard then goes to a miner in proportion to its
  /// weight. One range continues at shard 0 after the last shard, which the workload must allow.
  bool draws_first_shard = false;
};

/// Not thread-safe.
class Assigner {
 public:
  /// \throws UserError if the wanted number of clients cannot be reached.
  Assigner(const AssignerSetup& setup, const Workload& workload);

  /// Fills the plan and the assignments of a round. If miners hold the data, those that hold shards take part, and
  /// attackers whose behaviour needs no data. If the task draws clients, only those get work. Excluded miners get none.
  /// O(n), plus the cost of the apportionment; O(k log n) for a sparse draw of k miners that hold data. The plan is
  /// empty if reweigh() has excluded all that could work. \throws RunError if no miner can get work for another reason.
  void assign(Round round, WorkPlan& plan, Assignments& assignments, const BlockRunner& runner = {});

  /// Aggregation weight of `range` when `miner` computes it.
  [[nodiscard]] double weight_of(MinerIndex miner, ShardRange range) const;
  /// The same once the update has been computed. \param reported as Workload::reported_samples().
  [[nodiscard]] double weight_of(MinerIndex miner, ShardRange range, std::optional<double> reported) const {
    const bool counts = reported && setup_.aggregation_weight_source == aggregation::WeightSource::samples;
    return counts ? *reported : weight_of(miner, range);
  }

  /// If miners hold the data and only some of them work in a round: the mean share of the miners that do.
  [[nodiscard]] std::optional<double> mean_participation() const;
  /// [miners] the probability with which each takes part, if miners are drawn independently; empty otherwise.
  /// \param round the last one that was assigned; 0 before the run.
  [[nodiscard]] std::vector<double> independent_rates(Round round = 0) const;
  /// From now on, miners that are drawn independently keep the probabilities of the first round, or have none.
  void keep_first_rates() {
    first_able_ = able_miners();
    pool_ = {};
  }
  /// Whether no stake has changed and no miner is left out.
  [[nodiscard]] bool is_as_at_first() const { return weights_.empty() && absent_.empty(); }

  /// Whether the miner's stake and data allow it to get work.
  [[nodiscard]] bool can_work(MinerIndex miner) const;
  /// [n] the stakes that count now.
  [[nodiscard]] std::span<const std::uint64_t> stakes() const { return current_.stakes; }
  /// Turns these stakes into weights; may be null.
  [[nodiscard]] const stake::Weighting* weighting() const { return setup_.stake_weighting; }
  /// If miners hold the data: from now on, those with 1 do not take part. \param absent [n] or empty; must stay valid
  /// until the next call.
  void leave_out(std::span<const std::uint8_t> absent) {
    if (!absent.empty() || !absent_.empty()) pool_ = {};
    absent_ = absent;
  }

  /// From now on, apportions shards by these weights [n], which must outlive their use.
  void use_weights(std::span<const std::uint64_t> weights);
  [[nodiscard]] std::span<const std::uint64_t> weights() const { return setup_.allocation_weights; }

  /// [n] the weights of the last round's clients, and 0 for all other miners. Empty unless clients are drawn for the
  /// coordinator's data.
  [[nodiscard]] std::span<const std::uint64_t> weights_of_clients() const { return weights_of_clients_; }

  /// Which stakes count, and which miners get no work.
  struct Standing {
    std::span<const std::uint64_t> stakes;   ///< [n]
    std::span<const std::uint8_t> excluded;  ///< [n] 1 for miners that get no work; or empty
  };
  /// Saves or restores the state between rounds. \param standing as in the last call of reweigh(), if any.
  void serialize(Archive& archive, const Standing& standing);

  /// [n] the number of shards of each miner in the last round that was assigned.
  [[nodiscard]] std::span<const std::uint64_t> shards() const { return shards_; }
  /// Their sum.
  [[nodiscard]] std::uint64_t assigned_shards() const;
  /// The exact (fractional) number of shards that a miner's weight entitles it to in a round. If miners hold the data:
  /// the shards that it holds, times the share of these miners that work in a round.
  [[nodiscard]] double quota(MinerIndex miner) const;
  /// The same, summed over the first `rounds` rounds, each with its own weights. `rounds` must not be less than the
  /// `round` of the last reweigh().
  [[nodiscard]] double quota(MinerIndex miner, Round rounds) const;
  /// Recomputes the weights from new stakes; they apply from the next round on. \param standing must stay valid until
  /// the next call. \param round the last round that was assigned. O(n). \throws RunError if no miner can get work.
  void reweigh(const Standing& standing, Round round);
  /// Adds the quotas of a round whose allocation was changed by absences, speeds or reputations. Call it before
  /// reweigh(), with the absences of that round. \param weights [n] by which its shards were divided. O(n).
  /// \param rounds so many, from this one on, had that allocation.
  void count_quotas(Round round, std::span<const std::uint64_t> weights, Round rounds = 1);
  /// Counts a round in which no work was divided.
  void skip_quotas(Round round);
  /// Whether every round so far had the same quotas.
  [[nodiscard]] bool has_constant_quotas() const { return earlier_quota_.sum.empty(); }
  /// The largest |shards − quota| over all rounds and miners.
  [[nodiscard]] double largest_deviation() const { return largest_deviation_; }

 private:
  /// Divides the shards by stake weight, if the coordinator holds the data.
  void assign_by_weight(Round round, WorkPlan& plan, Assignments& assignments, const BlockRunner& runner);
  /// Does the same among the round's clients.
  void assign_to_clients(Round round, WorkPlan& plan, Assignments& assignments, const BlockRunner& runner);
  /// Makes the random draw of a round, unless it has been made in advance.
  void draw(Round round);
  /// Gives each miner a range with its number of shards.
  void add_ranges(Round round, WorkPlan& plan, Assignments& assignments, const BlockRunner& runner);
  /// Sets an update that has an assignment of its own. May run in parallel for different updates.
  void put(std::size_t update, MinerIndex miner, ShardRange range, WorkPlan& plan, Assignments& assignments) const;
  /// [n] the first shard of each miner, if the ranges follow each other in a drawn order.
  [[nodiscard]] std::vector<std::uint64_t> draw_first_shards(Round round) const;
  [[nodiscard]] bool all_are_excluded() const;
  [[nodiscard]] double largest_deviation_among(std::size_t first, std::size_t end) const;
  /// Adds the present quotas for each round up to this one that has not been counted.
  void sum_quotas_until(Round round);
  [[nodiscard]] double weight_share(MinerIndex miner) const;
  /// The miners that can take part if miners hold the data, ascending: those with shards, and attackers that need none.
  [[nodiscard]] std::vector<MinerIndex> able_miners() const;
  /// Holds the inputs of a draw of clients.
  class DrawInputs;
  /// Those that take part in the round.
  [[nodiscard]] std::vector<MinerIndex> clients(Round round);
  void use_standing(const Standing& standing);
  [[nodiscard]] bool is_excluded(MinerIndex miner) const {
    return !current_.excluded.empty() && current_.excluded[miner] != 0;
  }

  /// The quotas of the rounds before the weights last changed.
  struct EarlierQuota {
    std::vector<double> sum;  ///< [miners] sum over these rounds; empty if the weights never changed
    Round until = 0;          ///< the last of these rounds
  };

  /// The miners among which clients are drawn.
  struct ClientPool {
    std::vector<MinerIndex> able{};
    std::shared_ptr<learning::SparseDraws> draws{};  ///< null for the dense method
  };

  struct RoundDraw {
    std::vector<std::uint32_t> order;  ///< empty if the apportionment is not random
    double offset = 0;
    std::optional<Round> round = {};
  };

  AssignerSetup setup_;
  const Workload& workload_;
  std::vector<std::uint64_t> weights_;  // set by reweigh()
  EarlierQuota earlier_quota_;
  double total_weight_ = 0;
  double participation_ = 1;    // share of the miners with data, except excluded ones, that work in a round
  double samples_claimed_ = 0;  // samples that a miner without data claims: the mean of the miners with data
  RoundDraw draw_;
  std::vector<std::uint64_t> shards_;
  std::span<const std::uint64_t> first_weights_;  // until the first reweigh()
  struct {
    std::span<const std::uint64_t> stakes;
    std::vector<std::uint8_t> excluded;  // a copy, because reweigh() reads it after the payroll has replaced its own
  } current_;
  double largest_deviation_ = 0;
  std::span<const std::uint8_t> absent_;
  std::vector<MinerIndex> first_able_;  // empty unless rates are kept
  std::vector<std::uint64_t> weights_of_clients_;
  ClientPool pool_;                       // is emptied whenever the able miners or their stakes may change
  std::vector<MinerIndex> last_clients_;  // if miners hold the data
};

}  // namespace stakemine::protocol

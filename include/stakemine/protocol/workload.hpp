// SPDX-License-Identifier: Apache-2.0
/// The task that miners work on, divided into shards. The protocol assigns shards and collects updates; only the
/// workload knows what they mean.
#pragma once

#include "stakemine/core/archive.hpp"
#include "stakemine/core/blocks.hpp"
#include "stakemine/core/ids.hpp"
#include "stakemine/core/matrix.hpp"
#include "stakemine/core/random.hpp"
#include "stakemine/core/ranks.hpp"
#include "stakemine/core/time.hpp"
#include "stakemine/learning/training.hpp"
#include "stakemine/protocol/miner_setup.hpp"
#include "stakemine/protocol/shard_range.hpp"

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

namespace stakemine::protocol {

struct ShardLengths;
struct WorkPlan;
class ResultMerger;

/// Quality of the model after a round. Values are absent if the task does not learn or has no test rows.
struct Evaluation {
  std::optional<double> train_loss, test_loss, test_accuracy, test_rmse, parameter_norm;
  /// With poisoned data: the share of the attacked test rows that the model classifies as the attacker wants.
  std::optional<double> attack_success;
  std::optional<double> test_auc{};  ///< only if one of two classes is rare
};

/// Counts the records that the coordinator can reconstruct from updates, and measures what the final model reveals.
struct Leakage {
  std::uint64_t records = 0, records_read = 0;
  /// privacy::membership_auc(); absent without test rows.
  std::optional<double> membership_auc;
};

/// A random sample of test rows, on which updates are evaluated. Not thread-safe.
class HeldOutRows {
 public:
  virtual ~HeldOutRows() = default;
  /// Mean loss on these rows after changing the round's model by this update alone. \param update [update_size], or
  /// empty for the loss of the current model.
  [[nodiscard]] virtual double loss_after(std::span<const double> update) = 0;
};

/// An additional result of a task besides its model, written to results.csv.
struct ResultTable {
  std::vector<std::string> columns;
  Matrix rows;  ///< [m, columns]
};

/// The random numbers of one release: the update that a miner makes from its data in a round of a private run.
struct ReleaseDraws {
  KeyedRandom batches;  ///< chooses the records
  KeyedRandom noise;

  /// \param round keys the noise and the batches.
  [[nodiscard]] static ReleaseDraws of(std::uint64_t seed, MinerIndex miner, Round round);
};
/// Returns the draws of the miner's release in the current round. Thread-safe.
using ReleaseSource = std::function<ReleaseDraws(MinerIndex miner)>;

/// Thread safety: const functions may run in parallel, and so may compute() on disjoint shards. apply() must run alone.
class Workload {
 public:
  virtual ~Workload() = default;

  /// [miners] the shards that each miner holds for the whole run (possibly none), if miners hold the data. Empty if the
  /// coordinator holds the data and assigns all shards anew in every round.
  [[nodiscard]] virtual std::span<const ShardRange> shards_of_miners() const { return {}; }
  /// How many of the miners that hold shards work in a round, and how they are selected. Absent: all of them.
  [[nodiscard]] virtual std::optional<learning::ClientsPerRound> clients() const { return std::nullopt; }
  /// Total number of shards, ≥ 1.
  [[nodiscard]] virtual std::uint64_t shards() const = 0;
  /// Size on the wire of an assignment of these shards for the next round, in bytes.
  [[nodiscard]] virtual std::uint64_t assignment_bytes(ShardRange shards) const = 0;
  /// Size on the wire of an update of this round, in bytes.
  [[nodiscard]] virtual std::uint64_t update_message_bytes() const = 0;
  /// The same without compression, as the aggregators of a tree send their results.
  [[nodiscard]] virtual std::uint64_t uncompressed_update_bytes() const { return update_message_bytes(); }
  /// Tells which miners work on which shards in a round, before they begin. Slower ones may then do less.
  virtual void begin_round(Round, const WorkPlan&) {}
  /// Whether slower miners make fewer steps, so that their time does not follow from their shards.
  [[nodiscard]] virtual bool matches_speeds() const { return false; }
  /// If they do: [miners] the steps that match the miners of this plan. The others get those of the fastest.
  [[nodiscard]] virtual std::vector<std::uint64_t> matched_steps(const WorkPlan&) const { return {}; }
  /// Gives one miner such a number of steps, between two of its computations.
  virtual void set_steps(MinerIndex, std::uint64_t) {}
  /// Number of steps that a miner makes on these shards in a round.
  [[nodiscard]] virtual std::uint64_t steps(MinerIndex, ShardRange) const { return 1; }
  /// Work of a miner to compute an update on these shards, in flop.
  [[nodiscard]] virtual double flops(MinerIndex miner, ShardRange shards) const = 0;
  /// The work and the size of each shard; null if all shards are alike. flops() and assignment_bytes() are their sums.
  [[nodiscard]] virtual const ShardLengths* lengths() const { return nullptr; }
  /// Number of samples in these shards, which is the weight of an honest update.
  [[nodiscard]] virtual double samples(ShardRange shards) const = 0;
  /// Number of values in an update; 0 if only coordination is simulated.
  [[nodiscard]] virtual std::size_t update_size() const = 0;
  /// Computes this miner's update on these shards from the current model, as the coordinator receives it. Without
  /// shards, the update is 0.
  /// \param update [update_size()] output.
  virtual void compute(MinerIndex miner, ShardRange shards, std::span<double> update) = 0;
  /// Replaces an update that an attacker has made, and not compute(), by what the coordinator receives of it.
  virtual void compress(std::span<double>) const {}
  /// If miners average models of their own: applies what an attacker has made of its update to the attacker's model.
  virtual void forge_own_model(MinerIndex, std::span<const double> /*update*/) {}
  /// Tells which intermittent attackers compute their updates honestly in this round: those with 1. \param paused
  /// [miners], valid until the next call.
  virtual void pause_attackers(std::span<const std::uint8_t>) {}
  /// Whether compute() must be called for one miner after another, in ascending order in each round.
  [[nodiscard]] virtual bool computes_in_order() const { return false; }
  /// Whether compute() has side effects, such as on a miner's memory. It is then called for every update that a miner
  /// computes, even if the update does not count.
  [[nodiscard]] virtual bool compute_has_effects() const { return false; }
  /// Whether recompute() gives the same bits as compute() of an honest miner, so that updates can be verified.
  [[nodiscard]] virtual bool can_recompute() const { return false; }
  /// Computes the update that an honest miner would send in this miner's place. Has no side effects.
  virtual void recompute(MinerIndex, ShardRange, std::span<double>) const {}
  /// Tells which updates count in a round. If several miners computed the same shards, only one of their updates
  /// counts.
  virtual void accept(const WorkPlan&) {}
  /// Shows what the coordinator sees in a round: a single update, or the mean of several if it sees only their sum. May
  /// run in parallel for different shards. \param from the shards on which it was computed. \param seen
  /// [update_size()].
  virtual void observe(std::span<const ShardRange>, std::span<const double>) {}
  /// Absent if it is not measured.
  [[nodiscard]] virtual std::optional<Leakage> leakage() const { return std::nullopt; }
  /// Changes the model's parameters with the aggregate of a round. \param aggregate [update_size()].
  virtual void apply(std::span<const double> aggregate) = 0;
  /// Evaluates the model. The runner distributes the work over threads; the result does not depend on it.
  [[nodiscard]] virtual Evaluation evaluate(const BlockRunner& runner) const = 0;
  /// Draws a number of test rows with replacement, or takes all of them if there are not more. Returns null if there
  /// are no test rows. Valid until the next call of apply().
  [[nodiscard]] virtual std::unique_ptr<HeldOutRows> held_out(std::uint64_t, KeyedRandom) const { return nullptr; }
  /// The parameters of the model; empty if the task does not learn.
  [[nodiscard]] virtual std::span<const double> parameters() const = 0;
  /// Says which rank calls compute() for which miners. By default, every rank computes everything by itself. Otherwise
  /// apply(), evaluate(), leakage() and the first restoring of state are collective (core/ranks.hpp).
  [[nodiscard]] virtual Division miners_of_ranks() const { return {}; }
  /// Collective: brings the state of all miners to the first rank, before that saves it.
  virtual void gather_state() {}
  /// Saves or restores the model and all other state that is kept between rounds. \throws UserError if the restored
  /// state belongs to other data.
  virtual void serialize(Archive& archive) = 0;
  /// Null unless the miners compute a user's own work, whose results are merged and not averaged.
  [[nodiscard]] virtual ResultMerger* merger() const { return nullptr; }
  /// Empty if the model is the only result.
  [[nodiscard]] virtual ResultTable results() const { return {}; }
  /// The number of samples that the miner has sent with its latest update. It replaces samples() as the weight of that
  /// update. Absent if it has sent none.
  [[nodiscard]] virtual std::optional<double> reported_samples(MinerIndex) const { return std::nullopt; }
  /// In a run with differential privacy: tells where compute() must take its noise and its batches from.
  virtual void draw_releases_from(ReleaseSource) {}  // NOLINT(performance-unnecessary-value-param): overrides keep it
  /// Whether a miner's update contains parts of its earlier releases that its new noise does not hide, as with error
  /// feedback. An update that was lost then costs privacy, too.
  [[nodiscard]] virtual bool remembers_releases() const { return false; }
  /// Size on the wire of the model's latest change. For a miner that has the model before it, this takes the place of
  /// assignment_bytes({}) in each assignment. Absent if all miners get the whole model.
  [[nodiscard]] virtual std::optional<std::uint64_t> model_change_bytes() const { return std::nullopt; }
  /// The share of the work of all shards that lies in these. Absent if all shards count as equal work. By default, it
  /// follows from lengths().
  [[nodiscard]] virtual std::optional<double> share_of_work(ShardRange shards) const;
  /// Returns the set-up that each miner needs before its first shard, if there is one.
  [[nodiscard]] virtual std::optional<MinerSetup> miner_setup() const { return std::nullopt; }
  /// Whether the shards are the requests of a service, which arrive over time.
  [[nodiscard]] virtual bool has_arrivals() const { return false; }
  /// If they are: [shards] when each arrives in a round that begins at `begin`, in ascending order.
  [[nodiscard]] virtual std::vector<VirtualTime> arrivals(Round, VirtualTime /*begin*/) const { return {}; }
};

}  // namespace stakemine::protocol

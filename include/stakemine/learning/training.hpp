// SPDX-License-Identifier: Apache-2.0
/// The family of training methods: how a miner computes its update from its rows, and how the coordinator applies the
/// aggregate of the updates. A method has no state of its own; all state is passed as arguments.
///
///     update of a miner   = compute_update(model, W, its rows)          a vector of update_size numbers
///     aggregate           = a weighted combination of the updates     (module aggregation, weights by the config)
///     next W              = server_step(W, aggregate)
///
/// Some methods need state between rounds: memory_size numbers per miner, and state_size numbers at the coordinator, of
/// which the first broadcast_size are sent to the miners together with W.
#pragma once

#include "stakemine/config/family.hpp"
#include "stakemine/core/ids.hpp"
#include "stakemine/learning/client_sampling.hpp"
#include "stakemine/learning/fragments.hpp"
#include "stakemine/learning/model.hpp"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string_view>
#include <utility>

namespace stakemine::learning {

/// Input of a miner in one round.
struct LocalTask {
  const Model& model;
  ModelShape shape;
  std::span<const double> parameters;  ///< W [p], as the coordinator sent it
  LabelledRows rows;                   ///< the miner's rows, at least one
  MinerIndex miner = 0;
  Round round = 1;
  KeyedRandom random{0, Purpose::shard_shuffle};  ///< keyed by miner and round
  std::span<const double> broadcast{};            ///< [broadcast_size] coordinator state, received with W
  std::span<double> memory{};                     ///< [memory_size] state of this miner; zeros before its first round
  std::optional<std::uint64_t> steps{};           ///< number of steps of this miner; absent: as the method says
  const OwnModel* own = nullptr;  ///< the parameters from which the miner goes on; null: it begins with W
  /// If set, the update is the sum of the records' loss gradients, each scaled down to this length, divided by the
  /// expected number of records. It has no penalty. Only for methods with a record_rate().
  std::optional<double> record_clip{};
  /// For methods with private_steps(): they clip in each step, and add noise of this many times `record_clip` to the
  /// sum.
  double noise_multiplier = 0;
  KeyedRandom noise{0, Purpose::privacy_noise};  ///< keyed by miner and round

  /// The divisor of a mean over all of `rows`. If records are protected, it must not depend on their classes.
  [[nodiscard]] double counted_rows() const {
    return record_clip ? static_cast<double>(rows.size()) : rows.total_weight();
  }
  /// The divisor of a mean over a random batch of so many rows: its expected weight. The batch's own weight would
  /// cancel the class weights of a small batch. \param all what counted_rows() returns.
  [[nodiscard]] double expected_weight(std::size_t batch, double all) const {
    return batch == rows.size() ? all : static_cast<double>(batch) * (all / static_cast<double>(rows.size()));
  }
};

/// Input of the coordinator once the updates are combined.
struct ServerStep {
  Round round = 0;
  std::span<const double> aggregate;  ///< [update_size]
  std::span<double> state{};          ///< [state_size] state of the method; zeros before the first round
  double participation = 1;           ///< share of the miners with data that take part in a round, in (0, 1]
};

/// A training method. Immutable, thread-safe.
class Training {
 public:
  virtual ~Training() = default;
  [[nodiscard]] static const config::Family<Training>& family();

  /// The length of an update for a model of p parameters.
  [[nodiscard]] std::size_t update_size(std::size_t parameter_count) const { return do_update_size(parameter_count); }

  /// The length of the coordinator's state.
  [[nodiscard]] virtual std::size_t state_size(std::size_t) const { return 0; }
  /// How many numbers of this state, from the first on, are sent to the miners.
  [[nodiscard]] virtual std::size_t broadcast_size(std::size_t) const { return 0; }
  /// The length of a miner's state.
  [[nodiscard]] virtual std::size_t memory_size(std::size_t) const { return 0; }
  /// Whether the method requires a placement in which miners hold the rows.
  [[nodiscard]] virtual bool needs_own_rows() const { return false; }
  /// The number of steps of the fastest miner, if slower miners take fewer steps in a round; nullopt: they do not.
  [[nodiscard]] virtual std::optional<std::uint64_t> steps_of_fastest() const { return std::nullopt; }
  /// Whether miners can go on from parameters of their own (LocalTask::own).
  [[nodiscard]] virtual bool supports_own_models() const { return false; }
  /// Number of steps that a miner with so many rows makes in a round. \param steps as in LocalTask.
  [[nodiscard]] virtual std::uint64_t step_count(std::uint64_t /*rows*/, std::optional<std::uint64_t> /*steps*/) const {
    return 1;
  }
  /// How many of the miners that hold rows take part in a round; nullopt: all.
  [[nodiscard]] virtual std::optional<ClientsPerRound> clients() const { return std::nullopt; }

  /// The probability with which each of a miner's records takes part in a round, independently of the others. Nothing
  /// if an update is not a sum over records.
  [[nodiscard]] virtual std::optional<double> record_rate() const { return std::nullopt; }
  /// The number of steps in a round, at most, if each of them draws records at that rate and needs noise of its own.
  /// Nothing if an update is a single sum, to which the caller adds the noise.
  [[nodiscard]] virtual std::optional<std::uint64_t> private_steps() const { return std::nullopt; }
  /// How often an update contains the penalty's gradient at the coordinator's parameters, approximately.
  [[nodiscard]] virtual double penalties_in_update(Round) const { return 0; }

  /// Computes a miner's update. `result` [update_size] is overwritten.
  void compute_update(const LocalTask& task, ModelScratch& scratch, std::span<double> result) const;
  /// Approximate floating-point operations of compute_update on this many rows. \param steps as in LocalTask.
  [[nodiscard]] double update_flops(const Model& model, const ModelShape& shape, std::uint64_t rows,
                                    std::optional<std::uint64_t> steps = std::nullopt) const;

  /// Applies the aggregate to the parameters [p], in place.
  void server_step(const ServerStep& step, std::span<double> parameters) const;

 private:
  [[nodiscard]] virtual std::size_t do_update_size(std::size_t parameter_count) const = 0;
  virtual void do_compute_update(const LocalTask& task, ModelScratch& scratch, std::span<double> result) const = 0;
  [[nodiscard]] virtual double do_update_flops(const Model& model, const ModelShape& shape, std::uint64_t rows,
                                               std::optional<std::uint64_t> steps) const = 0;
  virtual void do_server_step(const ServerStep& step, std::span<double> parameters) const = 0;
};

}  // namespace stakemine::learning

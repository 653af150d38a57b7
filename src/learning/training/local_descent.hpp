// SPDX-License-Identifier: Apache-2.0
/// Gradient descent of a miner on its own rows, shared by several training methods.
#pragma once

#include "stakemine/learning/local_optimizer.hpp"
#include "stakemine/config/schedule.hpp"
#include "stakemine/learning/training.hpp"

#include <cstdint>
#include <optional>
#include <span>

namespace stakemine::learning {

/// A number of miners, or a share of those that are present.
struct ClientCount : std::optional<std::uint64_t> {
  using optional::optional;
  using optional::operator=;
  ClientCount() = default;
  ClientCount(const optional& count) : optional(count) {}
  std::optional<double> percent;  ///< in (0, 100]; counts only if there is no number

  [[nodiscard]] bool is_given() const { return has_value() || percent; }
};

/// Options of these methods. A miner starts from the coordinator's W and goes `local_epochs` times through its rows,
/// with one step per batch of `batch_size` rows. Batches are drawn anew in each epoch, and the last one may be smaller.
/// Without `batch_size`, each epoch is one step over all rows.
struct LocalDescent {
  std::optional<std::uint64_t> local_epochs{};  ///< in [1, 1e6]; absent: 1, or the method counts steps
  std::optional<std::uint64_t> batch_size{};    ///< ≥ 1
  double learning_rate = 0.1;                   ///< > 0
  config::Choice<config::Schedule> schedule = config::Schedule::family().choose("constant");
  ClientCount clients_per_round{};
  config::Choice<ClientSampling> client_sampling = ClientSampling::family().choose("uniform");

  [[nodiscard]] std::optional<ClientsPerRound> clients() const;
  /// Number of rows in a batch, for a miner with this many rows.
  [[nodiscard]] std::uint64_t batch_of(std::uint64_t rows) const;
  /// Number of steps in a round. \param steps as in DescentSteps.
  [[nodiscard]] std::uint64_t step_count(std::uint64_t rows, std::optional<std::uint64_t> steps) const;
  /// Floating-point operations of the gradients of one round. \param steps as in DescentSteps.
  [[nodiscard]] double flops(const Model& model, const ModelShape& shape, std::uint64_t rows,
                             std::optional<std::uint64_t> steps) const;
};

/// How a miner makes the steps of a round. The gradient of each step is that of its batch, plus pull · (W_i − W) +
/// shift.
struct DescentSteps {
  double learning_rate = 0.1;
  const LocalOptimizer& optimizer;
  std::span<double> optimizer_state{};  ///< [state_size]; empty: zero at the beginning of each round
  /// Number of steps. Each takes a full batch: the rows that are left over for none are skipped until the order is
  /// drawn anew. Absent: as many steps as `local_epochs` need.
  std::optional<std::uint64_t> count{};
  double pull = 0;
  std::span<const double> shift{};  ///< [p]; empty: none
  /// Each step draws each row with this probability, and divides by the expected number of rows. Needs `count`.
  std::optional<double> batch_share{};
};

/// Performs the descent. \param[out] move [p] ← W_i − W. \return the number of steps.
std::uint64_t descend(const LocalDescent& options, const DescentSteps& steps, const LocalTask& task,
                      ModelScratch& scratch, std::span<double> move);

}  // namespace stakemine::learning

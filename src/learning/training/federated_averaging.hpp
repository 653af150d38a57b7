// SPDX-License-Identifier: Apache-2.0
/// Member of the family Training.
#pragma once

#include "learning/training/local_descent.hpp"

#include <memory>
#include <optional>
#include <span>
#include <string_view>
#include <utility>

namespace stakemine::learning {

/// How the coordinator applies the aggregate Δ of the miners' model differences. m and v are its state, initially zero;
/// all operations are per coordinate (Reddi et al. 2021, "Adaptive federated optimization", algorithm 2, without bias
/// correction; Douillard et al. 2023, "DiLoCo", for nesterov):
///
///     average    W ← W + η Δ
///     momentum   m ← β₁ m + Δ,                  W ← W + η m
///     nesterov   the same m,                    W ← W + η (Δ + β₁ m)
///     adagrad    m ← β₁ m + (1 − β₁) Δ,         v ← v + Δ²
///     adam       adagrad's m,                   v ← β₂ v + (1 − β₂) Δ²
///     yogi       adagrad's m,                   v ← v − (1 − β₂) Δ² sign(v − Δ²)
///                and then in all three          W ← W + η m / (√v + τ)
enum class ServerOptimizer { average, momentum, nesterov, adagrad, adam, yogi };
[[nodiscard]] std::span<const std::pair<std::string_view, ServerOptimizer>> enum_names(ServerOptimizer);

/// Federated averaging: a miner descends on its own rows (local_descent.hpp) and sends Δ_i = W_i − W. With proximal μ >
/// 0 (FedProx, Li et al. 2020) μ (W_i − W) is added to each step's gradient. With one epoch, no batches and η = 1 it
/// equals distributed gradient descent. McMahan, Moore, Ramage, Hampson and Agüera y Arcas 2017,
/// "Communication-efficient learning of deep networks from decentralized data".
///
/// With `local_steps` H a miner makes H steps in a round instead of whole epochs. If `match_speed` is set, miner i
/// makes only max(1, ⌊H · t_min / t_i + ½⌋), where t_i is the time of one of its steps and t_min the least of the
/// round, so that all miners finish at about the same time (Liu et al. 2024, arXiv:2401.09135).
///
/// With a batch share b, each step draws each row with probability b, and an epoch has 1 / b steps, rounded. If records
/// are protected, each step clips their gradients and adds noise, as Opacus does.
class FederatedAveraging final : public Training {
 public:
  struct Options : LocalDescent {
    double proximal = 0;  ///< μ ≥ 0
    ServerOptimizer server_optimizer = ServerOptimizer::average;
    double server_learning_rate = 1;  ///< η > 0
    double beta1 = 0.9, beta2 = 0.99;
    double tau = 1e-3;                           ///< > 0
    std::optional<std::uint64_t> local_steps{};  ///< H ≥ 1; excludes local_epochs
    bool match_speed = false;                    ///< requires local_steps
    config::Choice<LocalOptimizer> local_optimizer = LocalOptimizer::family().choose("sgd");
    bool keep_optimizer_state = true;  ///< whether a miner's optimiser continues in its next round
    std::optional<double> batch_share{};  ///< b in [1e-6, 1]; takes the place of batch_size
    static const config::ObjectDescription& description();
  };
  explicit FederatedAveraging(const Options& options)
      : options_(options), schedule_(options.schedule.make()), optimizer_(options.local_optimizer.make()) {}

  [[nodiscard]] std::size_t state_size(std::size_t parameter_count) const override;
  [[nodiscard]] std::size_t memory_size(std::size_t parameter_count) const override {
    return options_.keep_optimizer_state ? optimizer_->state_size(parameter_count) : 0;
  }
  [[nodiscard]] std::optional<std::uint64_t> steps_of_fastest() const override {
    return options_.match_speed ? options_.local_steps : std::nullopt;
  }
  [[nodiscard]] bool supports_own_models() const override { return true; }
  [[nodiscard]] std::uint64_t step_count(std::uint64_t rows, std::optional<std::uint64_t> steps) const override {
    return options_.step_count(rows, steps ? steps : fixed_steps());
  }
  [[nodiscard]] std::optional<ClientsPerRound> clients() const override { return options_.clients(); }
  [[nodiscard]] double penalties_in_update(Round round) const override {
    return -options_.learning_rate * schedule_->factor(round) * static_cast<double>(*private_steps());
  }
  [[nodiscard]] std::optional<double> record_rate() const override {
    return options_.batch_size ? std::nullopt : std::optional{options_.batch_share.value_or(1)};
  }
  [[nodiscard]] std::optional<std::uint64_t> private_steps() const override {
    return fixed_steps().value_or(options_.local_epochs.value_or(1));
  }

 private:
  /// The number of steps in a round, if it does not follow from the number of rows.
  [[nodiscard]] std::optional<std::uint64_t> fixed_steps() const;
  [[nodiscard]] std::size_t do_update_size(std::size_t parameter_count) const override { return parameter_count; }
  void do_compute_update(const LocalTask& task, ModelScratch& scratch, std::span<double> result) const override;
  [[nodiscard]] double do_update_flops(const Model& model, const ModelShape& shape, std::uint64_t rows,
                                       std::optional<std::uint64_t> steps) const override;
  void do_server_step(const ServerStep& step, std::span<double> parameters) const override;

  Options options_;
  std::shared_ptr<const config::Schedule> schedule_;
  std::shared_ptr<const LocalOptimizer> optimizer_;
};

}  // namespace stakemine::learning

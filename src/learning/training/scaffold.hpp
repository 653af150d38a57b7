// SPDX-License-Identifier: Apache-2.0
/// Member of the family Training.
#pragma once

#include "learning/training/local_descent.hpp"

#include <memory>
#include <optional>

namespace stakemine::learning {

/// SCAFFOLD: the coordinator keeps a control variate c, every miner i its own c_i; all are initially zero. A miner
/// descends on its own rows (local_descent.hpp) with c − c_i added to each step's gradient, in K steps of learning rate
/// λ. Then
///
///     c_i⁺ = c_i − c + (W − W_i) / (K λ)                     (option II of the paper)
///     it sends (W_i − W, c_i⁺ − c_i), and c_i ← c_i⁺
///     W ← W + η · aggregate of the moves,    c ← c + (|S| / N) · aggregate of the second parts
///
/// where |S| / N is the share of all miners' weight that the aggregate contains. A miner whose update does not count
/// keeps its old c_i. The aggregation rule combines the two parts as one vector of 2p numbers. Miners must hold their
/// own rows. Karimireddy, Kale, Mohri, Reddi, Stich and Suresh 2020,
/// "SCAFFOLD: stochastic controlled averaging for federated learning", algorithm 1.
class Scaffold final : public Training {
 public:
  struct Options : LocalDescent {
    double server_learning_rate = 1;  ///< η > 0
    std::optional<std::uint64_t> local_steps{};  ///< K ≥ 1; excludes local_epochs
    static const config::ObjectDescription& description();
  };
  explicit Scaffold(const Options& options) : options_(options), schedule_(options.schedule.make()) {}

  [[nodiscard]] std::size_t state_size(std::size_t parameter_count) const override { return parameter_count; }
  [[nodiscard]] std::size_t broadcast_size(std::size_t parameter_count) const override { return parameter_count; }
  [[nodiscard]] std::size_t memory_size(std::size_t parameter_count) const override { return parameter_count; }
  [[nodiscard]] bool needs_own_rows() const override { return true; }
  [[nodiscard]] std::uint64_t step_count(std::uint64_t rows, std::optional<std::uint64_t>) const override {
    return options_.step_count(rows, options_.local_steps);
  }
  [[nodiscard]] std::optional<ClientsPerRound> clients() const override { return options_.clients(); }

 private:
  [[nodiscard]] std::size_t do_update_size(std::size_t parameter_count) const override { return 2 * parameter_count; }
  void do_compute_update(const LocalTask& task, ModelScratch& scratch, std::span<double> result) const override;
  [[nodiscard]] double do_update_flops(const Model& model, const ModelShape& shape, std::uint64_t rows,
                                       std::optional<std::uint64_t> steps) const override;
  void do_server_step(const ServerStep& step, std::span<double> parameters) const override;

  Options options_;
  std::shared_ptr<const config::Schedule> schedule_;
};

}  // namespace stakemine::learning

// SPDX-License-Identifier: Apache-2.0
/// Member of the family Training.
#pragma once

#include "stakemine/config/schedule.hpp"
#include "stakemine/learning/training.hpp"

#include <cstdint>
#include <memory>
#include <optional>

namespace stakemine::learning {

/// Distributed gradient descent. A miner sends the gradient of the objective over its b_i rows, or over a batch of b_i
/// rows that it draws in each round without replacement,
///
///     g_i = (1/b_i) Σ_{rows of the batch} ∇loss + ∇penalty(W),
///
/// and the coordinator steps W ← W − learning_rate · schedule(t) · aggregate. Every g_i contains the penalty's full
/// gradient, so with all rows a mean weighted by b_i is Σ∇loss / Σb + ∇penalty: the centralised gradient, for any
/// number of miners and rows. (Chu et al. 2006, "Map-reduce for machine learning on multicore".) With batches, updates
/// are still weighted by the number of rows that a miner has, which keeps the mean unbiased.
///
/// With a batch share b, each row takes part in a round with probability b, independently of the others, and the sum of
/// the gradients is divided by b times the number of rows. The accounting of differential privacy needs such batches.
///
/// With worker momentum β a miner sends v_i ← β v_i + (1 − β) g_i instead, where v_i is its own state. In its first
/// round it sends g_i. (Karimireddy, He and Jaggi 2021, "Learning from history for Byzantine robust optimization".)
class DistributedGradient final : public Training {
 public:
  struct Options {
    double learning_rate = 0.1;
    config::Choice<config::Schedule> schedule = config::Schedule::family().choose("constant");
    std::optional<std::uint64_t> batch_size{};  ///< ≥ 1; all rows if absent
    std::optional<double> batch_share{};        ///< in (0, 1]; takes the place of batch_size
    double worker_momentum = 0;                 ///< β in [0, 1)
    static const config::ObjectDescription& description();
  };
  explicit DistributedGradient(const Options& options) : options_(options), schedule_(options.schedule.make()) {}

  [[nodiscard]] std::size_t memory_size(std::size_t parameter_count) const override {
    return options_.worker_momentum > 0 ? parameter_count + 1 : 0;  // v_i, and whether it has been set
  }

  [[nodiscard]] std::optional<double> record_rate() const override {
    if (options_.batch_size || options_.worker_momentum > 0) return std::nullopt;
    return options_.batch_share.value_or(1);
  }
  [[nodiscard]] double penalties_in_update(Round) const override { return 1; }

 private:
  /// The rows of this round's batch, valid until the thread's next call.
  [[nodiscard]] LabelledRows batch_of(const LocalTask& task) const;
  [[nodiscard]] std::size_t do_update_size(std::size_t parameter_count) const override { return parameter_count; }
  void do_compute_update(const LocalTask& task, ModelScratch& scratch, std::span<double> result) const override;
  [[nodiscard]] double do_update_flops(const Model& model, const ModelShape& shape, std::uint64_t rows,
                                       std::optional<std::uint64_t> steps) const override;
  void do_server_step(const ServerStep& step, std::span<double> parameters) const override;

  Options options_;
  std::shared_ptr<const config::Schedule> schedule_;
};

}  // namespace stakemine::learning

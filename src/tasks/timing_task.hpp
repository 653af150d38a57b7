// SPDX-License-Identifier: Apache-2.0
/// A task for models that are too large to train here: only time and bytes are simulated.
#pragma once

#include "stakemine/tasks/task.hpp"

namespace stakemine::tasks {

/// Whether each miner computes a whole step (weak scaling), or all miners divide it equally (strong scaling).
enum class Scaling { weak, strong };
[[nodiscard]] std::span<const std::pair<std::string_view, Scaling>> enum_names(Scaling);

/// Each miner takes a number of steps on a model of a given size, and sends an update as large as the model. Nothing is
/// learned, and no memory is taken for the parameters.
class TimingTask final : public Task {
 public:
  static constexpr double kDefaultSpeed_flops = 1e9;  ///< of Options::reference_speed_flops

  struct Options {
    std::uint64_t parameters = 0;          ///< ≥ 1
    double number_size_bytes = 4;          ///< whole; of an uncompressed number
    std::optional<double> step_time_s;     ///< for a miner of the reference speed
    std::optional<double> step_work_flop;  ///< takes the place of the time
    std::uint64_t local_steps = 1;         ///< steps of a miner in a round
    bool match_speed = false;              ///< slower miners take fewer steps
    std::optional<Scaling> scaling{};      ///< absent: weak, or strong with `shards`
    /// The micro-batches of one global batch, which the coordinator hands out. Absent: miners hold the data.
    std::optional<std::uint64_t> shards{};
    std::optional<double> shard_size_bytes{};  ///< absent: 0
    double reference_speed_flops = kDefaultSpeed_flops;
    static const config::ObjectDescription& description();

    /// The work of one miner in one step. \param miners ≥ 1.
    [[nodiscard]] double step_flop_of_each(std::uint64_t miners) const;
  };
  explicit TimingTask(const Options& options) : options_(options) {}

  [[nodiscard]] std::unique_ptr<protocol::Workload> build(const TaskRequest& request) override;
  [[nodiscard]] bool miners_hold_data() const override { return !options_.shards; }
  [[nodiscard]] bool sends_model_updates() const override { return true; }
  [[nodiscard]] bool supports_own_models() const override { return miners_hold_data(); }
  [[nodiscard]] std::string summary() const override { return summary_; }
  [[nodiscard]] TaskNeeds needs() const override { return {}; }

 private:
  Options options_;
  std::string summary_;
};

}  // namespace stakemine::tasks

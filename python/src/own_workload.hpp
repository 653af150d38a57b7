// SPDX-License-Identifier: Apache-2.0
/// The workload of a task object: its functions compute the updates and measure the model.
#pragma once

#include "stakemine/tasks/update_workload.hpp"

#include "own_task.hpp"
#include "protocol/exchange/side_channel.hpp"
#include "task_session.hpp"

#include <cstdint>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

namespace stakemine::python {

class OwnWorkload final : public tasks::UpdateWorkload, public protocol::SideChannel {
 public:
  /// \param task must outlive this.
  OwnWorkload(const OwnTask::Options& task, const tasks::TaskRequest& request);

  [[nodiscard]] std::uint64_t shards() const override {
    return shards_of_miners().back().first + shards_of_miners().back().count;
  }
  [[nodiscard]] double samples(protocol::ShardRange shards) const override { return static_cast<double>(shards.count); }
  [[nodiscard]] std::optional<double> reported_samples(MinerIndex miner) const override;
  void begin_round(Round round, const protocol::WorkPlan& plan) override {
    UpdateWorkload::begin_round(round, plan);
    session_.begin_round(round, plan, shared_parameters());
  }
  [[nodiscard]] double flops(MinerIndex miner, protocol::ShardRange shards) const override {
    return session_.counted_flops().value_or(task_.flops) * session_.counted_samples(miner).value_or(samples(shards));
  }
  void apply(std::span<const double> aggregate) override {
    session_.accept(aggregate);
    UpdateWorkload::apply(aggregate);
  }
  [[nodiscard]] bool has_leaked() const override { return session_.has_leaked(); }
  void compute_together(const std::function<void()>& computations) override {
    session_.compute_together(current_round(), computations);
  }
  [[nodiscard]] BlockRunner worker_runner() const override { return session_.worker_runner(); }
  [[nodiscard]] bool computes_in_order() const override { return true; }
  /// Only in runs with audits, so that validators do not call `train` by default.
  [[nodiscard]] bool can_recompute() const override { return is_audited_ && !compute_has_effects(); }
  void recompute(MinerIndex miner, protocol::ShardRange shards, std::span<double> update) const override;
  [[nodiscard]] protocol::Evaluation evaluate(const BlockRunner& runner) const override;
  void record_metrics(Round round) override;
  [[nodiscard]] protocol::ResultTable results() const override;
  void serialize(Archive& archive) override;

 private:
  enum class Caller { miner, auditor };

  [[nodiscard]] bool learn(const LocalWork& work, std::span<double> update) override;
  /// Calls `train`, and returns the number of samples if it has given one.
  std::optional<double> call_train(MinerIndex miner, Caller caller, std::span<const double> start,
                                   std::span<double> change) const;
  void read_measures(const pybind11::object& answer, protocol::Evaluation& result) const;

  const OwnTask::Options& task_;
  TaskSession session_;
  std::mutex reporting_;  // With workers, several miners report their counts at once.
  std::uint64_t seed_;
  const protocol::Population* population_;
  bool is_audited_;
  std::vector<std::optional<double>> reported_;    // [miners] the latest count of each; empty until there is one
  std::vector<std::string> columns_;               // of the further measures, in the order of their first appearance
  std::map<Round, std::vector<double>> measured_;  // [columns so far] of each evaluated round
  mutable std::vector<std::pair<std::string, double>> last_measures_;  // from evaluate() to record_metrics()
};

}  // namespace stakemine::python

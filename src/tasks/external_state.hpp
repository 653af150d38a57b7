// SPDX-License-Identifier: Apache-2.0
/// Keeps the state of an external model beside its parameters: the buffers, and the model's own metrics.
#pragma once

#include "stakemine/tasks/task.hpp"

#include "learning/model/external_model.hpp"
#include "tasks/group_models.hpp"
#include "tasks/model_buffers.hpp"

#include <array>
#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <span>
#include <utility>
#include <vector>

namespace stakemine::tasks {

/// Each miner begins its round with the shared buffers. The new shared values are the weighted mean of those of the
/// accepted updates, or their weighted median under a robust rule. Integers take the maximum. With gossip, each miner
/// keeps its own buffers, and they are combined in the same groups as the parameters.
class ExternalState final : public ModelBuffers {
 public:
  /// \param data must outlive this. \throws UserError if the model has metrics, but the data have no test rows.
  ExternalState(const learning::ExternalModel& model, const learning::ModelShape& shape, const learning::Dataset& data);

  /// The model with the shared buffers. It must not outlive this.
  [[nodiscard]] std::shared_ptr<const learning::Model> shared_model() const override { return model_; }
  [[nodiscard]] const learning::ModelFacts& facts() const { return facts_; }
  [[nodiscard]] bool measures_error() const override { return facts_.measures_error; }
  [[nodiscard]] std::size_t buffer_size() const override { return buffers_.size(); }
  /// The parameters, followed by the shared buffers. Valid until the next call.
  [[nodiscard]] std::span<const double> with_buffers(std::span<const double> parameters) override;
  /// If these models are averaged in groups, miners train with buffers of their own from now on.
  void follow(const MinerModels& models) override;
  void begin_round(Round round) override;

  /// Calls the function with the model of a miner, and returns the miner's buffers. Thread-safe.
  [[nodiscard]] std::vector<double> train(std::uint64_t seed, MinerIndex miner, Round round,
                                          const Train& train_model) const override;
  /// \param task has the model that train() has passed on.
  void compute_update(const learning::Training& training, const learning::LocalTask& task,
                      learning::ModelScratch& scratch, std::span<double> update) const override {
    dynamic_cast<const learning::ExternalModel&>(task.model).compute_update(training, task, scratch, update);
  }
  [[nodiscard]] BlockRunner worker_runner() const override { return model_->worker_runner(); }
  /// Remembers the buffers that a miner sends with its update on these shards, in place of those of its last
  /// update on them. Thread-safe.
  void receive(MinerIndex miner, protocol::ShardRange shards, std::vector<double>&& buffers) override;
  void combine(const protocol::AggregatedUpdates& updates) override;

  void record_metrics(Round round, std::span<const double> parameters) override;
  /// The columns `round` and `test_NAME`; empty if the model has no metrics.
  [[nodiscard]] protocol::ResultTable metrics() const override;

  void serialize(Archive& archive) override;

 private:
  /// Combines the own buffers in each group of the round. The shared ones become those of all reported models.
  void average(const protocol::AggregatedUpdates& updates);
  /// The own buffers of these miners, combined with equal weights.
  [[nodiscard]] std::vector<double> mean_of(std::span<const MinerIndex> miners) const;
  [[nodiscard]] std::vector<double> median_of(std::span<const MinerIndex> miners) const;

  learning::ModelFacts facts_;
  learning::LabelledRows test_;
  std::vector<double> buffers_, joined_;
  const GroupModels* groups_ = nullptr;  // null without gossip, or without buffers
  Matrix own_buffers_;                   // [miners, buffers] no rows without gossip
  std::vector<double> metrics_;          // [evaluated rounds, 1 + metrics]
  learning::ModelContext context_;
  std::shared_ptr<const learning::ExternalModel> model_;
  std::mutex mutex_;                                                      // guards received_
  std::map<std::array<std::uint64_t, 2>, std::vector<double>> received_;  // by miner and first shard
};

/// An ExternalState if another library computes the model. \param data must outlive the result. \throws UserError also
/// if a model with buffers is trained with a protection.
[[nodiscard]] std::unique_ptr<ModelBuffers> make_buffers(std::shared_ptr<const learning::Model> model,
                                                         const learning::ModelShape& shape,
                                                         const learning::Dataset& data,
                                                         const std::optional<UpdateProtection>& protection);

/// If the model is external, moves the buffers from the end of `parameters` into the model.
void separate_buffers(config::Choice<learning::Model>& model, std::span<const double>& parameters);

}  // namespace stakemine::tasks

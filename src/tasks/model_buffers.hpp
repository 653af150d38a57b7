// SPDX-License-Identifier: Apache-2.0
/// What a model has beside its parameters: buffers, such as the statistics of BatchNorm, and metrics of its own.
#pragma once

#include "stakemine/learning/model.hpp"
#include "stakemine/learning/training.hpp"
#include "stakemine/protocol/model_workload.hpp"

#include "tasks/miner_models.hpp"

#include <functional>
#include <memory>
#include <span>
#include <utility>
#include <vector>

namespace stakemine::tasks {

/// This base class is for the built-in models, which have neither. ExternalState describes the functions.
class ModelBuffers {
 public:
  using Train = std::function<void(const learning::Model&)>;

  explicit ModelBuffers(std::shared_ptr<const learning::Model> model = nullptr) : plain_model_(std::move(model)) {}
  virtual ~ModelBuffers() = default;

  [[nodiscard]] bool is_built_in() const { return plain_model_ != nullptr; }
  [[nodiscard]] virtual std::shared_ptr<const learning::Model> shared_model() const { return plain_model_; }
  /// Whether the evaluation of a model that predicts numbers gives their squared error.
  [[nodiscard]] virtual bool measures_error() const { return true; }
  [[nodiscard]] virtual std::size_t buffer_size() const { return 0; }
  [[nodiscard]] virtual std::span<const double> with_buffers(std::span<const double> parameters) { return parameters; }
  virtual void follow(const MinerModels&) {}
  virtual void begin_round(Round) {}
  [[nodiscard]] virtual std::vector<double> train(std::uint64_t /*seed*/, MinerIndex, Round,
                                                  const Train& train_model) const {
    train_model(*plain_model_);
    return {};
  }
  virtual void compute_update(const learning::Training& training, const learning::LocalTask& task,
                              learning::ModelScratch& scratch, std::span<double> update) const {
    training.compute_update(task, scratch, update);
  }
  [[nodiscard]] virtual BlockRunner worker_runner() const { return {}; }
  virtual void receive(MinerIndex, protocol::ShardRange, std::vector<double>&& /*buffers*/) {}
  virtual void combine(const protocol::AggregatedUpdates&) {}
  virtual void record_metrics(Round, std::span<const double> /*parameters*/) {}
  [[nodiscard]] virtual protocol::ResultTable metrics() const { return {}; }
  virtual void serialize(Archive&) {}

 private:
  std::shared_ptr<const learning::Model> plain_model_;
};

}  // namespace stakemine::tasks

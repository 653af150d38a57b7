// SPDX-License-Identifier: Apache-2.0
/// Keeps the state of an external model beside its parameters: the buffers, and the model's own metrics.
#pragma once

#include "stakemine/core/archive.hpp"
#include "stakemine/learning/external_model.hpp"
#include "stakemine/protocol/model_workload.hpp"

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

namespace stakemine::tasks {

/// Each miner begins its round with the shared buffers. The new shared values are the weighted mean of those of the
/// accepted updates, or their weighted median under a robust rule. Integers take the maximum.
class ExternalState {
 public:
  /// \param data must outlive this. \throws UserError if the model has metrics, but the data have no test rows.
  ExternalState(const learning::ExternalModel& model, const learning::ModelShape& shape, const learning::Dataset& data);

  /// The model with the shared buffers. It must not outlive this.
  [[nodiscard]] std::shared_ptr<const learning::Model> shared_model() const { return model_; }
  [[nodiscard]] const learning::ModelFacts& facts() const { return facts_; }
  [[nodiscard]] std::size_t buffer_size() const { return buffers_.size(); }
  /// The parameters, followed by the shared buffers. Valid until the next call.
  [[nodiscard]] std::span<const double> with_buffers(std::span<const double> parameters);
  void begin_round(Round round);

  /// Calls `train` with the model of a miner, and returns the miner's buffers. Thread-safe.
  [[nodiscard]] std::vector<double> train(std::uint64_t seed, MinerIndex miner, Round round,
                                          const std::function<void(const learning::Model&)>& train) const;
  /// Remembers the buffers that a miner sends with its update on these shards, in place of those of its last
  /// update on them. Thread-safe.
  void receive(MinerIndex miner, protocol::ShardRange shards, std::vector<double> buffers);
  void combine(const protocol::AggregatedUpdates& updates);

  void record_metrics(Round round, std::span<const double> parameters);
  /// The columns `round` and `test_NAME`; empty if the model has no metrics.
  [[nodiscard]] protocol::ResultTable metrics() const;

  void serialize(Archive& archive);

 private:
  learning::ModelFacts facts_;
  learning::LabelledRows test_;
  std::vector<double> buffers_, joined_;
  std::vector<double> metrics_;  // [evaluated rounds, 1 + metrics]
  learning::ModelContext context_;
  std::shared_ptr<const learning::ExternalModel> model_;
  std::mutex mutex_;                                                              // guards received_
  std::map<std::pair<MinerIndex, std::uint64_t>, std::vector<double>> received_;  // by miner and first shard
};

/// For features that do not work with buffers. \param reason ends the clause "statistics, which …". \param place comes
/// before the option's name. \throws UserError if the model has buffers.
void refuse_buffers(const learning::ModelFacts& facts, std::string_view reason, std::string_view place = {});

/// If the model is external, moves the buffers from the end of `parameters` into the model.
void separate_buffers(config::Choice<learning::Model>& model, std::span<const double>& parameters);

}  // namespace stakemine::tasks

// SPDX-License-Identifier: Apache-2.0
/// Trains a model on real data. A shard is a range of the training rows, and the training method computes an update
/// from them.
#pragma once

#include "stakemine/learning/compression.hpp"
#include "stakemine/learning/config.hpp"
#include "stakemine/learning/dataset.hpp"
#include "stakemine/learning/model.hpp"
#include "stakemine/learning/placement.hpp"
#include "stakemine/learning/training.hpp"
#include "stakemine/network/gossip_groups.hpp"
#include "stakemine/protocol/model_workload.hpp"
#include "stakemine/protocol/population.hpp"
#include "stakemine/tasks/task.hpp"
#include "stakemine/tasks/update_workload.hpp"

#include "tasks/divided_data.hpp"
#include "tasks/poisoned_rows.hpp"

#include <algorithm>
#include <memory>
#include <vector>

namespace stakemine::tasks {

class KnownLosses;
class ModelBuffers;
class RecordReader;

/// Message sizes: an assignment contains the model and, if the coordinator holds the data, the rows of the shards.
/// Parameters, features and regression targets take 8 bytes each, or 4 with data in single precision; labels take 4. A
/// sparse row consists of its length (4 bytes) and of its non-zero values with their columns (4 bytes each). Headers
/// are not counted. With data in single precision, parameters and updates are rounded to it but stored as double.
class LearningWorkload final : public UpdateWorkload {
 public:
  struct Parts {
    std::shared_ptr<const learning::Dataset> data;  ///< training rows in the order of the partition
    learning::Partition partition;
    std::shared_ptr<const learning::Model> model;
    std::shared_ptr<const learning::Training> training;
    std::uint64_t seed = 0;
    const protocol::Population* population =
        nullptr;  ///< the miners' speeds and behaviours; must outlive this; null: equally fast and honest
    learning::UpdateCompressor compressor{};
    learning::ModelSharing sharing{};
    std::optional<UpdateProtection> protection{};
    bool measures_leakage = false;
    Ranks* ranks = &Ranks::single();
    std::span<const std::uint64_t> work_weights{};  ///< as in TaskRequest
    std::optional<std::size_t> auc_class{};         ///< the class whose AUC each evaluation measures; absent: none
    learning::EvaluationConfig evaluation{};
    std::optional<learning::ThresholdConfig> threshold{};
    std::size_t positive_class = 1;                  ///< to which the threshold applies
    std::vector<double> class_weights{};             ///< [classes] each > 0; empty: all rows count alike
    std::vector<double> first_parameters{};          ///< empty: the model initializes them
    std::optional<network::GossipOptions> gossip{};  ///< as in average_in_groups(); absent: all miners share a model
    learning::UpdateCompressor download_compressor{};
    KnownLosses* known_losses = nullptr;  ///< of other runs, on dense held-out rows; null: all are computed
    std::uint64_t model_key = 0;          ///< identifies the model in `known_losses`
  };
  explicit LearningWorkload(Parts parts);
  ~LearningWorkload() override;
  /// Gives each miner a model of its own, which it averages with those of its group after each round, instead of one
  /// that all share. Only before the first round.
  void average_in_groups(const network::GossipOptions& options);

  [[nodiscard]] std::uint64_t shards() const override { return parts_.partition.shard_count(); }
  [[nodiscard]] std::uint64_t assignment_bytes(protocol::ShardRange shards) const override;
  void begin_round(Round round, const protocol::WorkPlan& plan) override;
  [[nodiscard]] bool matches_speeds() const override { return !steps_.empty(); }
  [[nodiscard]] std::vector<std::uint64_t> matched_steps(const protocol::WorkPlan& plan) const override;
  void set_steps(MinerIndex miner, std::uint64_t count) override { steps_[miner] = count; }
  [[nodiscard]] std::uint64_t steps(MinerIndex miner, protocol::ShardRange shards) const override {
    return parts_.training->step_count(std::max<std::size_t>(1, rows(shards).size()), steps_of(miner));
  }
  [[nodiscard]] double flops(MinerIndex miner, protocol::ShardRange shards) const override;
  [[nodiscard]] double samples(protocol::ShardRange shards) const override;
  [[nodiscard]] bool computes_in_order() const override;
  [[nodiscard]] BlockRunner worker_runner() const override;
  [[nodiscard]] std::shared_ptr<const protocol::ModelSnapshot> snapshot() const override;
  [[nodiscard]] bool can_recompute() const override {
    return shards_of_miners().empty() && !training_remembers() && !parts_.training->steps_of_fastest();
  }
  void recompute(MinerIndex miner, protocol::ShardRange shards, std::span<double> update) const override;
  void observe(std::span<const protocol::ShardRange> from, std::span<const double> seen) override;
  [[nodiscard]] std::optional<protocol::Leakage> leakage() const override;
  /// How many times as much a row of the heaviest class counts as one of the lightest, because of the class weights.
  struct WeightRatio {
    double given = 1, clipped = 1;
  };
  /// Measures it at the current model, on a sample of the rows. Both are 1 unless records are clipped. Collective.
  [[nodiscard]] WeightRatio class_weight_ratio() const;
  void combine_buffers(const protocol::AggregatedUpdates& updates) override;
  void record_metrics(Round round) override;
  [[nodiscard]] protocol::ResultTable results() const override;
  [[nodiscard]] protocol::Evaluation evaluate(const BlockRunner& runner) const override;
  [[nodiscard]] std::unique_ptr<protocol::HeldOutRows> held_out(std::uint64_t rows, KeyedRandom random) const override;
  [[nodiscard]] std::unique_ptr<protocol::HeldOutRows> own_rows(protocol::ShardRange shards, std::uint64_t count,
                                                                KeyedRandom random) const override;
  /// The buffers of an external model follow the parameters.
  [[nodiscard]] std::span<const double> parameters() const override;
  [[nodiscard]] Division miners_of_ranks() const override { return divided_.miners; }
  void gather_state() override;
  void serialize(Archive& archive) override;

 private:
  class DrawnRows;

  LearningWorkload(Parts& parts, std::unique_ptr<ModelBuffers> buffers);
  [[nodiscard]] bool learn(const LocalWork& work, std::span<double> update) override;
  void step_model(const learning::ServerStep& step, std::span<double> moved) const override;
  [[nodiscard]] learning::RowRange rows(protocol::ShardRange shards) const;
  /// These training rows with the weights of their classes.
  [[nodiscard]] learning::LabelledRows weighed(learning::LabelledRows own) const;
  /// Number of stored values in these rows. Sparse data only.
  [[nodiscard]] std::uint64_t numbers_in(learning::RowRange range) const;
  /// Number of steps of this miner, if it depends on its speed.
  [[nodiscard]] std::optional<std::uint64_t> steps_of(MinerIndex miner) const;
  /// Work on these shards if the miner makes this many steps. Absent: as the training method says.
  [[nodiscard]] double flops_of_steps(protocol::ShardRange shards, std::optional<std::uint64_t> steps) const;
  /// Computes the update on these rows, of which there is at least one. Returns the miner's buffers.
  std::vector<double> train_on(const learning::LabelledRows& own, const LocalWork& work,
                               std::span<double> update) const;
  /// The rows of the shards, as this miner uses them: an attacker may have poisoned them.
  [[nodiscard]] learning::LabelledRows rows_of(MinerIndex miner, protocol::ShardRange shards, Poisoner& poisoner) const;

  /// What attackers do to the data.
  struct Poisoning {
    PoisonedCopies copies;
    AttackGoal goal;
  };

  Parts parts_;
  std::unique_ptr<ModelBuffers> buffers_;
  DividedData divided_;
  learning::ModelShape shape_;
  Poisoning poisoning_;
  std::vector<std::uint64_t> held_before_;       // [rows + 1] sparse data: number of values stored in all earlier rows
  std::vector<double> weight_before_;            // [rows + 1] the same for class weights, if updates count by them
  std::vector<std::uint64_t> steps_;             // [miners] in this round; empty if all make the same number
  std::optional<std::uint64_t> data_hash_;       // computed when state is first saved or restored
  std::unique_ptr<RecordReader> record_reader_;  // null if leakage is not measured, or if records cannot be read
};

}  // namespace stakemine::tasks

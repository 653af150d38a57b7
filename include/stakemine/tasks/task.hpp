// SPDX-License-Identifier: Apache-2.0
/// The family of tasks on which a network can work.
#pragma once

#include "stakemine/config/family.hpp"
#include "stakemine/config/quantity.hpp"
#include "stakemine/core/blocks.hpp"
#include "stakemine/core/ranks.hpp"
#include "stakemine/learning/classifier_scores.hpp"
#include "stakemine/learning/compression.hpp"
#include "stakemine/learning/config.hpp"
#include "stakemine/learning/fragments.hpp"
#include "stakemine/learning/holder_scores.hpp"
#include "stakemine/learning/skew.hpp"
#include "stakemine/learning/test_rows.hpp"
#include "stakemine/learning/trained_model.hpp"
#include "stakemine/network/gossip_groups.hpp"
#include "stakemine/privacy/config.hpp"
#include "stakemine/protocol/population.hpp"
#include "stakemine/protocol/workload.hpp"
#include "stakemine/tasks/arrivals.hpp"

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

namespace stakemine::tasks {

class LoadedData;

/// How honest miners protect their data before they send an update.
struct UpdateProtection {
  privacy::Unit unit = privacy::Unit::record;
  double clip = 1;              ///< longest gradient of a record, or longest update of a miner; > 0
  double noise_multiplier = 0;  ///< of the noise that each miner adds to its update; 0: none
};

struct TaskRequest {
  std::string file;  ///< name of the config, for errors
  std::uint64_t seed = 0;
  std::uint64_t miners = 1;
  std::span<const double> stakes;                    ///< [miners] tokens
  const protocol::Population* population = nullptr;  ///< must outlive the workload; null: all miners are honest
  BlockRunner runner{};                              ///< loads data in parallel; no effect on results
  LoadedData* loaded = nullptr;                      ///< data that several runs share; null: build() reads its own
  learning::UpdateCompressor compressor{};           ///< only if the task sends_model_updates()
  learning::ModelSharing sharing{};                  ///< only if the task supports_own_models()
  std::optional<UpdateProtection> protection{};      ///< absent: updates are sent as they are
  bool measures_leakage = false;                     ///< whether Workload::leakage() is wanted
  std::optional<double> memory_limit_bytes{};        ///< for data whose size needs() cannot know
  Ranks* ranks = &Ranks::single();                   ///< among which a task may divide its computing
  std::span<const std::uint64_t> work_weights{};  ///< [miners] by which shards are assigned; needed for several ranks
  bool draws_test_rows = true;                    ///< whether Workload::held_out() may be asked for rows
  bool needs_auc = false;  ///< whether each evaluation measures the AUC of two classes, even if neither is rare
  std::optional<network::GossipOptions> gossip{};  ///< if miners average their models in groups
  bool is_audited = false;                         ///< whether verification calls Workload::recompute()
  learning::UpdateCompressor download_compressor{};  ///< for the change of the model; as `compressor`
  bool runs_in_real_time = false;                    ///< whether the clock is "wall"
  bool held_out_rows_steer = false;  ///< whether what is measured on Workload::held_out() changes the model
};

/// Memory that a run needs because of one config field.
struct MemoryNeed {
  std::string pointer;  ///< JSON pointer of the field
  double bytes = 0;
};

/// Estimated memory of a task.
struct TaskNeeds {
  std::vector<MemoryNeed> data;     ///< memory that build() needs
  double update_bytes = 0;          ///< size of an update in memory
  double state_bytes = 0;           ///< size of what a miner remembers between rounds
  double most_updates = 0;          ///< maximum number of updates in a round, regardless of the number of miners
  std::optional<double> clients{};  ///< number of miners that are drawn for a round; absent if all take part
  bool divides_data = false;        ///< whether each of several ranks loads only its part of the data
  double drawn_share = 1;           ///< of the miners, if a share of them is drawn for a round
  std::vector<MemoryNeed> data_per_miner{};  ///< further memory that build() needs for each miner
};

/// The final model and how good it is.
struct FinalModel {
  std::optional<learning::TrainedModel> trained;  ///< absent if the task does not learn
  std::optional<learning::ClassifierScores>
      scores;                                   ///< on the test rows; absent without any, and with too many classes
  std::vector<learning::HolderScores> holders;  ///< [miners] if a column of the data determines who holds it
};

/// Builds the workload of a run.
class Task {
 public:
  virtual ~Task() = default;
  [[nodiscard]] static const config::Family<Task>& family();

  /// Loads or generates the data and divides it into shards. Further calls reuse loaded data. \throws UserError for bad
  /// data.
  [[nodiscard]] virtual std::unique_ptr<protocol::Workload> build(const TaskRequest& request) = 0;
  /// Whether miners hold the data, each its own part.
  [[nodiscard]] virtual bool miners_hold_data() const { return false; }
  /// Whether updates consist of numbers that can be compressed.
  [[nodiscard]] virtual bool sends_model_updates() const { return false; }
  /// Whether miners can keep parameters of their own between rounds, and train them while updates travel.
  [[nodiscard]] virtual bool supports_own_models() const { return false; }
  /// Whether miners have memory between rounds, so that each may compute only one update per round.
  [[nodiscard]] virtual bool miners_remember() const { return false; }
  /// Whether miners can clip their updates and add noise to them (TaskRequest::protection).
  [[nodiscard]] virtual bool protects_updates() const { return false; }
  [[nodiscard]] virtual bool supports_secure_aggregation() const { return protects_updates(); }
  /// Returns the rule that draws the miners of a round, or nothing if all take part.
  [[nodiscard]] virtual std::optional<learning::ClientsPerRound> clients() const {
    return training() != nullptr ? training()->make()->clients() : std::nullopt;
  }
  /// The method that draws the miners and makes the server's step; null if the task trains no model.
  [[nodiscard]] virtual const config::Choice<learning::Training>* training() const { return nullptr; }
  /// Whether only the task's own code can read and change the rows, so that the simulator has nothing but updates.
  [[nodiscard]] virtual bool hides_rows() const { return false; }
  /// How much the miners' data differs. Available after build(); absent if the coordinator holds the data.
  [[nodiscard]] virtual std::optional<learning::DataSkew> skew() const { return std::nullopt; }
  /// Describes and measures the model that a run ended with. Available after build(). Collective.
  [[nodiscard]] virtual FinalModel final_model(std::span<const double>, const BlockRunner&) const { return {}; }
  /// The rows on which the model is tested. Available after build(); absent without a model or without test rows.
  [[nodiscard]] virtual std::optional<learning::TestRows> test_rows() const { return std::nullopt; }
  /// Whether the coordinator can compute a miner's update again, to audit it.
  [[nodiscard]] virtual bool supports_audits() const { return !miners_hold_data(); }
  /// A description for users, in one line.
  [[nodiscard]] virtual std::string summary() const = 0;
  /// Estimates the memory without building the workload. Reads a data file once.
  [[nodiscard]] virtual TaskNeeds needs() const = 0;
};

/// Trains a model on data.
class LearningTask final : public Task {
 public:
  using Options = learning::LearningTaskConfig;
  explicit LearningTask(const Options& options) : options_(options) {}

  [[nodiscard]] std::unique_ptr<protocol::Workload> build(const TaskRequest& request) override;
  [[nodiscard]] bool miners_hold_data() const override { return options_.placement.make()->is_miner_held(); }
  [[nodiscard]] bool sends_model_updates() const override { return true; }
  [[nodiscard]] bool supports_own_models() const override {
    return miners_hold_data() && options_.training.make()->supports_own_models();
  }
  [[nodiscard]] bool miners_remember() const override { return options_.training.make()->memory_size(1) > 0; }
  [[nodiscard]] bool protects_updates() const override { return true; }
  [[nodiscard]] const config::Choice<learning::Training>* training() const override { return &options_.training; }
  [[nodiscard]] std::optional<learning::DataSkew> skew() const override { return skew_; }
  [[nodiscard]] FinalModel final_model(std::span<const double> parameters, const BlockRunner& runner) const override;
  [[nodiscard]] std::optional<learning::TestRows> test_rows() const override;
  [[nodiscard]] std::string summary() const override { return summary_; }
  [[nodiscard]] TaskNeeds needs() const override;

  /// Loads the data and the model of "start_from", unless that has been done. build() calls it.
  void load(const TaskRequest& request);
  /// The prepared rows and who holds them. Available after build().
  [[nodiscard]] const std::shared_ptr<const learning::Dataset>& data() const { return data_; }
  [[nodiscard]] const learning::Partition& partition() const { return partition_; }
  /// The parameters and the account of the model of "start_from"; empty without it. Available after build().
  [[nodiscard]] std::span<const double> first_parameters() const { return first_parameters_; }
  [[nodiscard]] const std::optional<learning::StoredPrivacy>& earlier_privacy() const { return earlier_privacy_; }
  /// The same task on some of these rows, or with other holders, for one rank. Everything else that the task has
  /// derived from its data stays.
  [[nodiscard]] LearningTask on_rows(std::shared_ptr<const learning::Dataset> data,
                                     learning::Partition partition) const;
  /// The same task with another training method.
  [[nodiscard]] LearningTask with_training(config::Choice<learning::Training> training) const;

 private:
  Options options_;
  std::shared_ptr<const learning::Dataset> data_;
  learning::Partition partition_;
  Division train_rows_of_ranks_, test_rows_of_ranks_;
  std::size_t positive_class_ = 1;        // which of two classes is to be found
  std::vector<double> class_weights_;     // [classes]; empty: all rows count alike
  std::vector<double> first_parameters_;  // of "start_from"; empty without it
  std::optional<std::vector<std::string>> merged_classes_;  // of the data, which count as the positive one
  std::optional<learning::StoredPrivacy> earlier_privacy_;
  std::optional<learning::DataSkew> skew_;
  std::string summary_;
};

/// Simulates only coordination: shards have a given amount of work and size, and nothing is learned.
class SyntheticTask final : public Task {
 public:
  struct Options {
    std::optional<std::uint64_t> shards;
    std::optional<std::uint64_t> shards_per_miner;  ///< 4 if neither is given
    double shard_work_flop = 250e6;
    double shard_size_bytes = 0;
    double result_size_bytes = 100e3;
    /// Each replaces its number above, unless it is empty.
    config::Choice<config::Distribution> work_distribution{}, size_distribution{};
    std::optional<config::Quantity> shard_time_s{};  ///< on a core of the reference speed; replaces the work
    double reference_speed_flops = 1e9;
    std::optional<Arrivals> arrivals{};  ///< absent: all shards are there when a round begins
    std::optional<protocol::MinerSetup> setup{};
    static const config::ObjectDescription& description();
  };
  explicit SyntheticTask(const Options& options) : options_(options) {}

  [[nodiscard]] std::unique_ptr<protocol::Workload> build(const TaskRequest& request) override;
  [[nodiscard]] std::string summary() const override { return summary_; }
  [[nodiscard]] bool supports_secure_aggregation() const override { return true; }
  [[nodiscard]] TaskNeeds needs() const override;

 private:
  Options options_;
  std::string summary_;
};

/// The demonstration from which the project grew: each miner multiplies its rows by its stake.
class RowTimesStakeTask final : public Task {
 public:
  struct Options {
    config::Choice<learning::DataSource> data;
    static const config::ObjectDescription& description();
  };
  explicit RowTimesStakeTask(const Options& options) : options_(options) {}

  [[nodiscard]] std::unique_ptr<protocol::Workload> build(const TaskRequest& request) override;
  [[nodiscard]] std::string summary() const override { return summary_; }
  [[nodiscard]] TaskNeeds needs() const override;

 private:
  Options options_;
  std::shared_ptr<const learning::Dataset> data_;
  std::string summary_;
};

}  // namespace stakemine::tasks

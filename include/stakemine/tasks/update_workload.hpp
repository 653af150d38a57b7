// SPDX-License-Identifier: Apache-2.0
/// The base of workloads whose miners send updates of a vector of parameters. A derived class says how a miner learns
/// and how good the model is. It gets every feature that needs only updates:
///
///     the miners of a round      client sampling
///     the model of a miner       the shared one, its own (fragments, overlap), or that of its group (gossip)
///     update = learn(…)          the derived class
///     the update that is sent    clipping and noise for a whole miner, then the fragment, then compression
///     the next model             the server's optimiser, then the compression of its change
#pragma once

#include "stakemine/learning/compression.hpp"
#include "stakemine/learning/config.hpp"
#include "stakemine/learning/training.hpp"
#include "stakemine/network/gossip_groups.hpp"
#include "stakemine/protocol/model_workload.hpp"
#include "stakemine/protocol/population.hpp"
#include "stakemine/tasks/task.hpp"

#include <algorithm>
#include <memory>
#include <optional>
#include <vector>

namespace stakemine::tasks {

class MinerModels;
class ModelBroadcast;

class UpdateWorkload : public protocol::ModelWorkload {
 public:
  /// The size of the model in messages.
  struct Wire {
    std::uint64_t parameters = 0;
    std::uint64_t number_bytes = sizeof(double);
    std::uint64_t extra_bytes = 0;  ///< travel with each model and each update, and are never compressed
  };
  struct Setup {
    std::vector<double> parameters;  ///< before the first round
    /// Gives the miners of a round, the server's step, and the sizes of updates and of all state.
    std::shared_ptr<const learning::Training> training;
    std::vector<protocol::ShardRange> shards_of_miners;  ///< as in Workload
    Wire wire;
    std::uint64_t seed = 0;
    const protocol::Population* population = nullptr;  ///< must outlive this; null: all miners are honest
    learning::UpdateCompressor compressor{};
    learning::ModelSharing sharing{};
    std::optional<network::GossipOptions> gossip{};
    std::optional<UpdateProtection> protection{};  ///< with the unit `record`, learn() protects the updates
    learning::Precision precision = learning::Precision::float64;
    Round evaluation_interval = 1;
    learning::UpdateCompressor download_compressor{};  ///< only if all miners begin with the shared model
  };
  ~UpdateWorkload() override;

  [[nodiscard]] std::span<const protocol::ShardRange> shards_of_miners() const override {
    return setup_.shards_of_miners;
  }
  [[nodiscard]] std::optional<learning::ClientsPerRound> clients() const override { return setup_.training->clients(); }
  /// The bytes of what the miners do not know of the model yet.
  [[nodiscard]] std::uint64_t assignment_bytes(protocol::ShardRange shards) const override;
  [[nodiscard]] std::optional<std::uint64_t> model_change_bytes() const override;
  [[nodiscard]] std::uint64_t update_message_bytes() const override;
  [[nodiscard]] std::uint64_t uncompressed_update_bytes() const override;
  [[nodiscard]] std::size_t update_size() const override { return setup_.training->update_size(parameters_.size()); }
  void begin_round(Round round, const protocol::WorkPlan& plan) override;
  void pause_attackers(std::span<const std::uint8_t> paused) override { paused_attackers_ = paused; }
  void draw_releases_from(protocol::ReleaseSource source) override { release_source_ = std::move(source); }
  [[nodiscard]] bool remembers_releases() const override;
  void compute(MinerIndex miner, protocol::ShardRange shards, std::span<double> update) override;
  void compute_on(const protocol::ModelSnapshot* model, MinerIndex miner, protocol::ShardRange shards,
                  std::span<double> update) override;
  bool serialize_miner(MinerIndex miner, Archive& archive) override;
  void compress(std::span<double> update) const override { transmit(update, {}); }
  void forge_own_model(MinerIndex miner, std::span<const double> update) override;
  [[nodiscard]] bool compute_has_effects() const override;
  void accept(const protocol::WorkPlan& plan) override;
  [[nodiscard]] Round evaluation_interval() const override { return setup_.evaluation_interval; }
  void combine_buffers(const protocol::AggregatedUpdates&) override {}
  void apply(std::span<const double> aggregate) override;
  [[nodiscard]] std::span<const double> parameters() const override { return parameters_; }
  void gather_state() override;
  [[nodiscard]] protocol::GossipModels* gossip_models() override;
  [[nodiscard]] bool has_control_variates() const override { return !earlier_variates_.empty(); }
  void confirm_control_variates(std::span<const MinerIndex> miners) override;
  void set_participation(double share) override { participation_ = share; }
  void serialize(Archive& archive) override;

 protected:
  explicit UpdateWorkload(Setup setup);

  /// What a miner has when it begins to learn.
  struct LocalWork {
    MinerIndex miner = 0;
    protocol::ShardRange shards;
    std::span<double> memory{};  ///< the miner's state of the training method; empty if it has none
    const learning::OwnModel* own =
        nullptr;  ///< the model that it trains in place; null: it begins with the shared one
    const protocol::ModelSnapshot* model = nullptr;  ///< replaces the shared model; only if snapshot() gives one
  };
  /// Computes the miner's update. With a model of its own, that is the difference of the trained model to the shared
  /// one. Returns false if the miner has nothing to learn from; it then sends zeros. May run in parallel for different
  /// miners.
  [[nodiscard]] virtual bool learn(const LocalWork& work, std::span<double> update) = 0;
  /// The server's step: changes these parameters with an aggregate.
  virtual void step_model(const learning::ServerStep& step, std::span<double> moved) const;

  /// From here on, each miner has a model of its own, which it averages with those of its group after each round.
  void form_groups(const network::GossipOptions& options);
  [[nodiscard]] const MinerModels& miner_models() const { return *miner_models_; }
  /// Whether a miner's training depends on its earlier rounds. Error feedback comes after the training.
  [[nodiscard]] bool training_remembers() const;
  [[nodiscard]] std::span<const double> shared_parameters() const { return parameters_; }
  [[nodiscard]] double parameter_norm() const;
  /// The part of the server's state that miners receive with the model.
  [[nodiscard]] std::span<const double> broadcast() const;
  /// Writes the parameters that the model would have if this update were the aggregate. \param state scratch memory.
  void try_update(std::span<const double> update, std::vector<double>& state, std::vector<double>& moved) const;
  /// The number of the next change of the model, from 1. A round without an aggregate does not raise it.
  [[nodiscard]] Round next_step() const { return steps_made_ + 1; }
  /// The number of the round in progress, from 1.
  [[nodiscard]] Round current_round() const { return std::max(begun_, next_step()); }
  [[nodiscard]] std::size_t miner_count() const;
  [[nodiscard]] bool is_honest(MinerIndex miner) const {
    return setup_.population == nullptr || setup_.population->behavior(miner).is_honest();
  }
  /// The behaviour that the miner has in this round; null if it is an attacker that pauses, and without a population.
  [[nodiscard]] const adversary::Behavior* behavior_now(MinerIndex miner) const;
  /// The random numbers with which the miner protects its update of this round.
  [[nodiscard]] protocol::ReleaseDraws release_draws(MinerIndex miner) const { return release_source_(miner); }
  /// Adds an honest miner's noise to its update. \param sensitivity the most that one unit changes the update.
  void add_noise(MinerIndex miner, double sensitivity, std::span<double> update) const;
  void round_to_precision(std::span<double> numbers) const;

 private:
  /// Length of the state that the training method keeps for each miner.
  [[nodiscard]] std::size_t training_memory() const { return setup_.training->memory_size(parameters_.size()); }
  /// The miner's state between rounds: that of the training method, then what compression has left out. Empty if there
  /// is none. One thread per miner.
  [[nodiscard]] std::span<double> memory_of(MinerIndex miner);
  /// The part of an update of this size that is sent in this round: all of it, or a fragment.
  [[nodiscard]] learning::ParameterRange sent_part(std::size_t size) const {
    return setup_.sharing.fragment(std::max<Round>(1, begun_), size);
  }
  /// The number of values in the message of an update of this round, before compression.
  [[nodiscard]] std::uint64_t sent_numbers() const;
  /// Replaces an update by what the coordinator receives of it. \param residual as long as the update, or empty.
  void transmit(std::span<double> update, std::span<double> residual) const;

  Setup setup_;
  std::vector<double> parameters_, state_;   // state_: server state of the training method
  std::vector<std::vector<double>> memory_;  // [miners] each from its first round on; empty if miners have no state
  std::vector<std::vector<double>> earlier_variates_;  // [miners] until the new ones are confirmed; or empty
  std::unique_ptr<MinerModels> miner_models_;
  std::unique_ptr<ModelBroadcast> model_broadcast_;  // null: miners get the whole model
  protocol::ReleaseSource release_source_;
  std::span<const std::uint8_t> paused_attackers_;  // [miners] empty if there are none
  double participation_ = 1;
  Round steps_made_ = 0;  // number of times that the model has changed
  Round begun_ = 0;       // the last round that has begun
};

}  // namespace stakemine::tasks

// SPDX-License-Identifier: Apache-2.0
/// The models of miners that average them in groups. No model is shared by all miners.
#pragma once

#include "stakemine/core/matrix.hpp"

#include "network/gossip_rounds.hpp"
#include "protocol/exchange/gossip_models.hpp"
#include "tasks/miner_models.hpp"

#include <cstdint>
#include <span>
#include <vector>

namespace stakemine::tasks {

/// Memory: a model for each miner. Different threads may change the models of different miners at the same time.
class GroupModels final : public MinerModels, public protocol::GossipModels {
 public:
  struct Setup {
    network::GossipOptions options;
    std::uint64_t seed = 0;
    std::vector<MinerIndex> holders;  ///< miners with data whose models are reported, ascending
    std::size_t miners = 0;
    std::vector<MinerIndex> attackers{};  ///< ascending
  };
  /// \param initial [p] the model with which all miners begin.
  GroupModels(Setup setup, std::span<const double> initial);

  [[nodiscard]] std::span<double> of(MinerIndex miner) override { return models_.row(miner); }
  [[nodiscard]] std::size_t miners() const { return models_.rows; }
  [[nodiscard]] bool are_kept() const override { return true; }
  [[nodiscard]] const GroupModels* as_groups() const override { return this; }
  /// With attackers or a rule, the update is the change that the miner makes to its own model.
  void train(const Turn& turn, const Train& train_model) override;
  void forge(MinerIndex miner, std::span<const double> update) override;
  void meet(Round round, std::span<const MinerIndex> present) override {
    if (!is_told_groups_) groups_ = rounds_.groups(round, present);
  }
  void meet_in(network::GossipGroups groups) override {
    groups_ = std::move(groups);
    is_told_groups_ = true;
  }
  void leave_changes_to_rule() override { has_rule_ = true; }
  void plan_steps(std::map<MinerIndex, std::vector<double>> steps) override { steps_ = std::move(steps); }
  /// The groups of this round, until average() is called.
  [[nodiscard]] const network::GossipGroups& groups() const override { return groups_; }
  [[nodiscard]] std::span<const MinerIndex> holders() const { return holders_; }
  /// Replaces the model of each miner in a group by the group's mean. The others keep theirs. \param mean [p] output:
  /// the mean of all models of holders.
  void average(std::span<double> mean);
  void change_shared(const Division& division, std::span<double> shared, const std::function<void()>&) override;

  void serialize(Archive& archive) override { archive(models_.data); }
  void serialize_miner(MinerIndex miner, Archive& archive) override { archive.numbers(of(miner)); }

 private:
  network::GossipRounds rounds_;
  std::vector<MinerIndex> holders_;
  Matrix models_;  // [miners, p]
  network::GossipGroups groups_;
  std::vector<MinerIndex> attackers_;
  std::map<MinerIndex, std::vector<double>> steps_;
  bool is_told_groups_ = false, has_rule_ = false;
};

}  // namespace stakemine::tasks

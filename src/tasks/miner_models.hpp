// SPDX-License-Identifier: Apache-2.0
/// Says with which model a miner begins its round.
#pragma once

#include "stakemine/core/archive.hpp"
#include "stakemine/learning/fragments.hpp"
#include "stakemine/protocol/workload.hpp"

#include <functional>
#include <span>

namespace stakemine::tasks {

class GroupModels;

/// In this base class all miners begin with the shared model. OwnModels and GroupModels keep a model for each.
class MinerModels {
 public:
  /// The work of a miner in one round.
  struct Turn {
    MinerIndex miner = 0;
    protocol::ShardRange shards;
    std::span<const double> shared;  ///< [p]
    std::span<double> update;        ///< output
  };
  /// Writes the update. \param own_model the model that it trains in place; null: it begins with the shared one.
  using Train = std::function<void(const learning::OwnModel* own_model)>;

  virtual ~MinerModels() = default;
  /// Whether miners keep models between rounds.
  [[nodiscard]] virtual bool are_kept() const { return false; }
  /// This object, if miners average their models in groups.
  [[nodiscard]] virtual const GroupModels* as_groups() const { return nullptr; }

  /// \param shared [p] the shared model after the round before.
  virtual void begin_round(Round, const protocol::WorkPlan&, std::span<const double> /*shared*/) {}
  /// Calls the function with the miner's model. May run in parallel for different miners.
  virtual void train(const Turn&, const Train& train_model) { train_model(nullptr); }
  /// As Workload::forge_own_model().
  virtual void forge(MinerIndex, std::span<const double> /*update*/) {}
  /// Tells whose updates count in this round.
  virtual void meet(Round, std::span<const MinerIndex> /*present*/) {}
  /// Gives the shared model its next value, by `server_step` if the exchange has a server. All ranks must call this.
  virtual void change_shared(const Division& /*miners*/, std::span<double> /*shared*/,
                             const std::function<void()>& server_step) {
    server_step();
  }

  virtual void serialize(Archive&) {}
  virtual void serialize_miner(MinerIndex, Archive&) {}
};

}  // namespace stakemine::tasks

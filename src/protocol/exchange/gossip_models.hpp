// SPDX-License-Identifier: Apache-2.0
/// What the protocol needs of the miners' own models in the exchange "gossip".
#pragma once

#include "stakemine/network/gossip_groups.hpp"
#include "stakemine/protocol/model_workload.hpp"

#include "protocol/as_model_workload.hpp"

#include <map>
#include <vector>

namespace stakemine::protocol {

class GossipModels {
 public:
  virtual ~GossipModels() = default;

  /// Tells which miners have completed an exchange with each other in this round.
  virtual void meet_in(network::GossipGroups groups) = 0;
  /// Returns the groups of meet_in(). They are valid until the round's aggregate is applied.
  [[nodiscard]] virtual const network::GossipGroups& groups() const = 0;
  /// From now on, only planned steps change the models. An update is the change that training would make to one.
  virtual void leave_changes_to_rule() = 0;
  /// These miners add these numbers to their models when the round's aggregate is applied.
  virtual void plan_steps(std::map<MinerIndex, std::vector<double>> steps) = 0;
  /// Returns the parameters of the miner's own model.
  [[nodiscard]] virtual std::span<double> of(MinerIndex miner) = 0;
};

/// Null if the miners have no such models.
[[nodiscard]] inline GossipModels* gossip_models_of(Workload& workload) {
  auto* const model = as_model_workload(workload);
  return model != nullptr ? model->gossip_models() : nullptr;
}

}  // namespace stakemine::protocol

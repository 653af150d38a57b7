// SPDX-License-Identifier: Apache-2.0
/// SCAFFOLD needs the server's control variate to be the weighted mean of the miners' ones. Only their changes are
/// sent, so a difference would stay for ever, and move the point at which the training settles.
#pragma once

#include "stakemine/protocol/model_workload.hpp"

#include "core/tree_sum.hpp"
#include "protocol/round_state.hpp"
#include "protocol/run_parts.hpp"

#include <algorithm>
#include <span>
#include <vector>

namespace stakemine::protocol {

/// Tells the model which updates the aggregate contains. \param unused indices in the round's plan, ascending.
inline void settle_control_variates(const RunParts& parts, const RoundState& round, std::span<const std::size_t> unused,
                                    ModelWorkload& model) {
  // List the miners and weights of the updates in the aggregate. There are none if the round has no aggregate.
  std::vector<MinerIndex> used;
  std::vector<double> used_weights;
  for (std::size_t update = 0; update < round.plan.size(); ++update) {
    if (round.aggregate.result.empty() || std::ranges::binary_search(unused, update)) continue;
    used.push_back(round.plan.miner[update]);
    used_weights.push_back(round.plan.weight[update]);
  }
  // Let only these miners keep their new control variates. An asynchronous miner always keeps them, because it begins
  // its next update before it learns whether the last one was used.
  if (!parts.setup.protocol.is_asynchronous()) model.confirm_control_variates(used);

  // Tell the model which share of all miners' weight the aggregate contains.
  const std::span<const ShardRange> owned = model.shards_of_miners();
  std::vector<double> all_weights;
  for (MinerIndex miner = 0; miner < owned.size(); ++miner)
    if (owned[miner].count > 0) all_weights.push_back(parts.assigner.weight_of(miner, owned[miner]));
  double weight = tree_sum(used_weights);
  // If a private run draws each miner independently, use the expected weight. The real one would tell who took part.
  if (parts.differential_privacy) weight = parts.differential_privacy->expected_weight(round.number).value_or(weight);
  if (weight > 0) model.set_participation(weight / std::max(weight, tree_sum(all_weights)));  // at most 1
}

}  // namespace stakemine::protocol

// SPDX-License-Identifier: Apache-2.0
/// Replaces the updates of attackers once all honest updates are known. This is the strongest adversary for a given
/// behaviour: rushing (it acts last) and omniscient (it sees all honest updates and may try the aggregation rule).
#pragma once

#include "stakemine/protocol/population.hpp"

#include "protocol/round_state.hpp"

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <vector>

namespace stakemine::protocol {

/// Applies the aggregation rule to the current updates and returns the aggregate, or nothing if the rule refuses them.
/// Does not change the rule's memory.
using TryRule = std::function<std::optional<std::vector<double>>()>;
/// Merges the updates that attackers may see into one for each miner.
using MergeSeen = std::function<void(WorkPlan&, UpdateStore&)>;

/// \param first_update attackers replace their updates from this index on. Earlier updates have been sent already:
/// attackers see the honest ones among them, and a behaviour that sends the same update from every miner sends its
/// earlier update again. O(updates · parameters), plus the cost of the behaviours.
void apply_attacks(std::uint64_t seed, const Population& population, const TryRule& try_rule, RoundState& round,
                   std::size_t first_update = 0, const MergeSeen& merge = {});

}  // namespace stakemine::protocol

// SPDX-License-Identifier: Apache-2.0
/// Says who receives the result of an exchange among miners.
#pragma once

#include "protocol/round_state.hpp"

#include <algorithm>
#include <vector>

namespace stakemine::protocol {

/// The miners that have an update in the plan, ascending.
[[nodiscard]] inline std::vector<MinerIndex> distinct_miners(const WorkPlan& plan) {
  std::vector<MinerIndex> miners = plan.miner;
  if (!std::ranges::is_sorted(miners)) std::ranges::sort(miners);
  miners.erase(std::unique(miners.begin(), miners.end()), miners.end());
  return miners;
}

/// The miners that have delivered an update in this round, even if only a spare copy; ascending.
[[nodiscard]] inline std::vector<MinerIndex> exchange_members(const RoundState& round) {
  if (round.one_update_per_miner) return round.plan.miner;
  std::vector<MinerIndex> members;
  for (MinerIndex miner = 0; miner < round.accepted_work.size(); ++miner)
    if (round.accepted_work[miner] > 0) members.push_back(miner);
  return members;
}

}  // namespace stakemine::protocol

// SPDX-License-Identifier: Apache-2.0
#include "protocol/downtime.hpp"

#include <algorithm>

namespace stakemine::protocol {

std::vector<MinerIndex> Downtime::end_epoch() {
  std::vector<MinerIndex> down;
  for (MinerIndex miner = 0; miner < missed_.size(); ++miner) {
    if (missed_[miner] == 0) continue;
    if (static_cast<double>(missed_[miner]) / static_cast<double>(assigned_[miner]) > missed_share_)
      down.push_back(miner);
  }
  std::ranges::fill(assigned_, 0);
  std::ranges::fill(missed_, 0);
  return down;
}

}  // namespace stakemine::protocol

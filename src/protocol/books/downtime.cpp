// SPDX-License-Identifier: Apache-2.0
#include "protocol/books/downtime.hpp"

#include <algorithm>

namespace stakemine::protocol {

std::vector<MinerIndex> Downtime::end_epoch() {
  std::vector<MinerIndex> down;
  for (const MinerIndex miner : asked_) {
    const double share = static_cast<double>(missed_[miner]) / static_cast<double>(assigned_[miner]);
    if (share > missed_share_) down.push_back(miner);
    missed_[miner] = 0;
    assigned_[miner] = 0;
  }
  asked_.clear();
  std::sort(down.begin(), down.end());
  return down;
}

std::vector<MinerIndex> Downtime::still_silent() const {
  std::vector<MinerIndex> miners;
  for (MinerIndex miner = 0; miner < silent_.size(); ++miner)
    if (silent_[miner] != 0 && assigned_[miner] == 0) miners.push_back(miner);
  return miners;
}

}  // namespace stakemine::protocol

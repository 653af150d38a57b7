// SPDX-License-Identifier: Apache-2.0
#include "protocol/checks/residual_fetch.hpp"

#include "stakemine/protocol/messages.hpp"

#include <algorithm>

namespace stakemine::protocol {

ResidualFetch::ResidualFetch(RunParts& parts, const std::vector<MinerIndex>& miners)
    : parts_(parts), residual_bytes_(parts.workload.uncompressed_update_bytes()) {
  for (const MinerIndex miner : miners) targets_.push_back(actor_of(miner));
  std::sort(targets_.begin(), targets_.end());
  targets_.erase(std::unique(targets_.begin(), targets_.end()), targets_.end());
  bytes_.resize(targets_.size());
}

Request ResidualFetch::request(RoundState& round) const {
  ++round.record.requests;
  return {.targets = targets_,
          .bytes = bytes_,
          .response_bytes = {&residual_bytes_, 1},
          .timeout = parts_.setup.protocol.deadline(),
          .tag = parts_.exchange.next_tag()};
}

std::optional<Duration> ResidualFetch::respond(const RoundState& round, std::size_t target, VirtualTime now) const {
  return busy_time(parts_.faults.work(miner_of(targets_[target]), round.request_sent, now, {}), now);
}

bool ResidualFetch::misses(MinerIndex miner, const engine::Responses& responses) const {
  const auto found = std::ranges::lower_bound(targets_, actor_of(miner));
  return found != targets_.end() && *found == actor_of(miner) &&
         responses.arrivals[static_cast<std::size_t>(found - targets_.begin())] == kNever;
}

}  // namespace stakemine::protocol

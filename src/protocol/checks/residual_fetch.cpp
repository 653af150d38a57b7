// SPDX-License-Identifier: Apache-2.0
#include "protocol/checks/residual_fetch.hpp"

#include "protocol/messages.hpp"

#include <algorithm>

namespace stakemine::protocol {

ResidualFetch::ResidualFetch(RunParts& parts, const std::vector<MinerIndex>& miners)
    : parts_(parts), residual_bytes_(parts.workload.uncompressed_update_bytes()) {
  // Ask each miner once, in ascending order, with an empty message.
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
  // The miner has nothing to compute, so only an outage can delay or prevent its response.
  const MinerIndex miner = miner_of(targets_[target]);
  const WorkTimes times = parts_.faults.work(miner, round.request_sent, now, Duration{0});
  return busy_time(times, now);
}

bool ResidualFetch::misses(MinerIndex miner, const engine::Responses& responses) const {
  const auto found = std::ranges::lower_bound(targets_, actor_of(miner));
  const bool was_asked = found != targets_.end() && *found == actor_of(miner);
  if (!was_asked) return false;
  const auto target = static_cast<std::size_t>(found - targets_.begin());
  return responses.arrivals[target] == kNever;
}

}  // namespace stakemine::protocol

// SPDX-License-Identifier: Apache-2.0
#include "stakemine/protocol/population.hpp"

#include "network/slowdown/slowdown_draw.hpp"

#include <algorithm>
#include <cmath>

namespace stakemine::protocol {

double Population::host_compute_s(const Computing& work) const {
  const HostTraits& host = groups[group[work.miner]].host;
  const double shards = std::max(1.0, static_cast<double>(work.shards));
  const double parallel = shards / std::ceil(shards / host.cores);
  return work.flops / (speed_flops[work.miner] * parallel * (1 - host.background));
}

double Population::slowdown(const Computing& work) const {
  const HostTraits& host = groups[group[work.miner]].host;
  if (host.slowdown == nullptr) return 1;
  return network::slowdown_in_round(*host.slowdown, seed, work.miner, work.round);
}

}  // namespace stakemine::protocol

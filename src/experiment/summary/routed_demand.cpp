// SPDX-License-Identifier: Apache-2.0
#include "experiment/summary/routed_demand.hpp"

#include <algorithm>

namespace stakemine::experiment {
namespace {

// Returns for each miner the share of the time in which it gets requests and keeps them.
std::vector<double> keeping_shares(const protocol::ServiceTally& service, std::span<const double> working) {
  std::vector<double> keeping(working.size());
  for (MinerIndex miner = 0; miner < working.size(); ++miner) {
    if (working[miner] == 0) continue;
    const auto offered = static_cast<double>(service.routing[miner].offered);
    keeping[miner] = std::max(working[miner], offered / static_cast<double>(service.totals.requests));
  }
  return keeping;
}

// The times of a whole group are added up, since chance would stall some of its miners for much of a short window.
struct GroupTimes {
  double keeping = 0;
  double working = 0;
  double miners = 0;  // that work
};

}  // namespace

std::vector<double> routed_demand(const protocol::Population& population, const protocol::ServiceTally& service,
                                  std::span<const double> working) {
  const std::vector<double> keeping = keeping_shares(service, working);
  std::vector<GroupTimes> groups(population.groups.size());
  double kept_requests = 0;
  for (MinerIndex miner = 0; miner < population.size(); ++miner) {
    if (working[miner] == 0) continue;
    GroupTimes& group = groups[population.group[miner]];
    group.keeping += keeping[miner];
    group.working += working[miner];
    ++group.miners;
    kept_requests += keeping[miner] * service.routing[miner].by_weight;
  }
  const double mean_keeping = kept_requests / static_cast<double>(service.totals.requests);

  std::vector<double> demand(population.size());
  for (MinerIndex miner = 0; miner < population.size(); ++miner) {
    const protocol::Routing& routing = service.routing[miner];
    if (mean_keeping == 0) {  // All miners are gone.
      demand[miner] = routing.by_weight;
    } else if (working[miner] > 0) {
      const GroupTimes& group = groups[population.group[miner]];
      const double in_window = routing.expected / std::max(keeping[miner], group.keeping / group.miners);
      // If the traffic goes on, the miners that are gone leave at least this to it, however late they went.
      const double afterwards = routing.by_weight * std::max(1.0, keeping[miner] / mean_keeping);
      demand[miner] = std::max(in_window, afterwards) * group.keeping / group.working;
    }
  }
  return demand;
}

}  // namespace stakemine::experiment

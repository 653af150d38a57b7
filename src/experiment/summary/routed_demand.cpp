// SPDX-License-Identifier: Apache-2.0
#include "experiment/summary/routed_demand.hpp"

#include <algorithm>

namespace stakemine::experiment {
namespace {

// Returns for each miner the share of the time in which it gets requests and keeps them. Those of the last deadline
// before a handover go to others. A set-up at the start is no lasting cause, and `working` leaves it out.
std::vector<double> keeping_shares(const protocol::ServiceTally& service, std::span<const double> working,
                                   double deadline_share) {
  std::vector<double> keeping(working.size());
  for (MinerIndex miner = 0; miner < working.size(); ++miner) {
    if (working[miner] == 0) continue;
    const protocol::Routing& routing = service.routing[miner];
    const double offered = static_cast<double>(routing.offered) / static_cast<double>(service.totals.requests);
    keeping[miner] = std::max(working[miner], offered - static_cast<double>(routing.handovers) * deadline_share);
  }
  return keeping;
}

// The times of a whole group are added up, since chance would stall some of its miners for much of a short window.
struct GroupTimes {
  double keeping = 0;
  double working = 0;
};

}  // namespace

std::vector<double> routed_demand(const Network& network, const NetworkRun& run, std::span<const double> working,
                                  double window_s) {
  const protocol::Population& population = network.population;
  const protocol::ServiceTally& service = *run.service;
  const double deadline_share = network.config.protocol.deadline_s.value_or(0) / window_s;
  const std::vector<double> keeping = keeping_shares(service, working, deadline_share);
  std::vector<GroupTimes> groups(population.groups.size());
  double kept_requests = 0;
  for (MinerIndex miner = 0; miner < population.size(); ++miner) {
    groups[population.group[miner]].keeping += keeping[miner];
    groups[population.group[miner]].working += working[miner];
    kept_requests += keeping[miner] * service.routing[miner].by_weight;
  }
  const double mean_keeping = kept_requests / static_cast<double>(service.totals.requests);

  std::vector<double> demand(population.size());
  for (MinerIndex miner = 0; miner < population.size(); ++miner) {
    const double by_weight = service.routing[miner].by_weight;
    if (mean_keeping == 0) {  // All miners are gone.
      demand[miner] = by_weight;
    } else if (working[miner] > 0) {
      // An outage of all moves no request, so a miner gets more only as far as the others are down more than itself.
      const double from_others = std::max(1.0, keeping[miner] / mean_keeping);
      const GroupTimes& group = groups[population.group[miner]];
      demand[miner] = by_weight * from_others * group.keeping / group.working;
    }
  }
  return demand;
}

}  // namespace stakemine::experiment

// SPDX-License-Identifier: Apache-2.0
#include "experiment/summary/routed_demand.hpp"

#include <algorithm>

namespace stakemine::experiment {
namespace {

// A miner's requests are spread over at least this share of the window. A shorter overload hardly shows in the p95.
constexpr double kShortestShare = 0.05;

// These are sums of shares of the window.
struct GroupTimes {
  double keeping = 0;  // in which miners get requests and keep them
  double working = 0;
  double miners = 0;
};

// Returns for each miner the share of the window that it has for its requests. This uses the means of its group, since
// chance would stall some miners for much of a short window, and let others live only during a rush.
std::vector<double> shares_for_requests(const protocol::Population& population, const protocol::ServiceTally& service,
                                        std::span<const WorkingShare> working) {
  std::vector<double> keeping(population.size());
  std::vector<GroupTimes> groups(population.groups.size());
  for (MinerIndex miner = 0; miner < population.size(); ++miner) {
    const auto offered = static_cast<double>(service.routing[miner].offered);
    keeping[miner] = std::max(working[miner].share, offered / static_cast<double>(service.totals.requests));
    GroupTimes& group = groups[population.group[miner]];
    group.keeping += keeping[miner];
    group.working += working[miner].share;
    ++group.miners;
  }

  std::vector<double> shares(population.size(), kShortestShare);
  for (MinerIndex miner = 0; miner < population.size(); ++miner) {
    const GroupTimes& group = groups[population.group[miner]];
    if (group.keeping == 0) continue;
    const double keeping_share = std::max(keeping[miner], group.keeping / group.miners);
    shares[miner] = std::max(kShortestShare, keeping_share * group.working / group.keeping);
  }
  return shares;
}

// Returns the share of the weights of the miners that are not gone.
double remaining_weight(const protocol::ServiceTally& service, std::span<const WorkingShare> working) {
  double requests = 0;
  for (MinerIndex miner = 0; miner < working.size(); ++miner)
    if (!working[miner].is_gone) requests += service.routing[miner].by_weight;
  return requests / static_cast<double>(service.totals.requests);
}

}  // namespace

std::vector<double> routed_demand(const protocol::Population& population, const protocol::ServiceTally& service,
                                  std::span<const WorkingShare> working) {
  const std::vector<double> shares = shares_for_requests(population, service, working);
  const double remaining = remaining_weight(service, working);
  std::vector<double> demand(population.size());
  for (MinerIndex miner = 0; miner < population.size(); ++miner) {
    const protocol::Routing& routing = service.routing[miner];
    const double in_window = routing.expected / shares[miner];
    const bool works_on = !working[miner].is_away && remaining > 0;
    const double afterwards = works_on ? routing.by_weight / remaining : 0;
    demand[miner] = std::max(in_window, afterwards);
  }
  return demand;
}

}  // namespace stakemine::experiment

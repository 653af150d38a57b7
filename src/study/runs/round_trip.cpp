// SPDX-License-Identifier: Apache-2.0
#include "study/runs/round_trip.hpp"

#include "network/regions.hpp"

#include <algorithm>

namespace stakemine::study {
namespace {

// Returns the longest round trip between the hub's region and any region; 0 if the network has no regions.
double round_trip_between_regions_s(const experiment::ExperimentConfig& config) {
  const auto* const options = config.network.options_as<network::Regions::Options>();
  if (options == nullptr) return 0;
  const network::RegionPairs pairs{*options};
  const std::size_t hub = pairs.hub_region();
  double longest_s = 0;
  for (std::size_t region = 0; region < options->regions.size(); ++region) {
    const double there_and_back_s = pairs.latency_s(hub, region) + pairs.latency_s(region, hub);
    longest_s = std::max(longest_s, there_and_back_s);
  }
  return longest_s;
}

}  // namespace

double longest_round_trip_s(const experiment::ExperimentConfig& config, const experiment::MinerTable& miners) {
  // Find the highest latency of a miner or a validator. Take that of a miner's whole path, if the table has it.
  const std::vector<double>& latencies_s = miners.path_latency_s.empty() ? miners.latency_s : miners.path_latency_s;
  double max_latency_s = 0;
  for (const double latency_s : latencies_s) max_latency_s = std::max(max_latency_s, latency_s);
  for (const experiment::ValidatorGroupConfig& group : config.validators) {
    const bool states_one_latency = group.latency && group.latency->is_constant();
    if (states_one_latency) max_latency_s = std::max(max_latency_s, group.latency->constant());
  }
  return 2 * max_latency_s + round_trip_between_regions_s(config);
}

}  // namespace stakemine::study

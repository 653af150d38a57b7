// SPDX-License-Identifier: Apache-2.0
#include "study/runs/round_trip.hpp"

#include "stakemine/network/regions.hpp"

#include <algorithm>

namespace stakemine::study {
namespace {

double round_trip_between_regions_s(const experiment::ExperimentConfig& config) {
  const auto* const options = config.network.options_as<network::Regions::Options>();
  if (options == nullptr) return 0;
  const network::RegionPairs pairs{*options};
  const std::size_t hub = pairs.hub_region();
  double longest_s = 0;
  for (std::size_t region = 0; region < options->regions.size(); ++region)
    longest_s = std::max(longest_s, pairs.latency_s(hub, region) + pairs.latency_s(region, hub));
  return longest_s;
}

}  // namespace

double longest_round_trip_s(const experiment::ExperimentConfig& config, const experiment::MinerTable& miners) {
  const std::vector<double>& of_miners_s = miners.path_latency_s.empty() ? miners.latency_s : miners.path_latency_s;
  double latency_s = 0;
  for (const double own_s : of_miners_s) latency_s = std::max(latency_s, own_s);
  for (const experiment::ValidatorGroupConfig& group : config.validators)
    if (group.latency && group.latency->is_constant()) latency_s = std::max(latency_s, group.latency->constant());
  return 2 * latency_s + round_trip_between_regions_s(config);
}

}  // namespace stakemine::study

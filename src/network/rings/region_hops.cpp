// SPDX-License-Identifier: Apache-2.0
#include "network/rings/region_hops.hpp"

#include "network/fluid_units.hpp"

#include <algorithm>
#include <limits>

namespace stakemine::network {

std::vector<std::uint32_t> RegionHops::in_ring_order(std::span<const std::uint32_t> nodes) const {
  std::vector<std::size_t> first_of(options_.regions.size());
  for (std::size_t i = nodes.size(); i-- > 0;) first_of[region_of_[nodes[i]]] = i;
  std::vector<std::uint32_t> ring(nodes.begin(), nodes.end());
  std::ranges::stable_sort(ring, {}, [&](std::uint32_t node) { return first_of[region_of_[node]]; });
  return ring;
}

std::vector<double> RegionHops::crossings(std::span<const std::uint32_t> ring, std::size_t distance) const {
  std::vector<double> entering(options_.regions.size());
  for (std::size_t hop = 0; hop < ring.size(); ++hop)
    if (const std::uint32_t to = region_of_[ring[(hop + distance) % ring.size()]]; to != region_of_[ring[hop]])
      ++entering[to];
  return entering;
}

std::vector<RingHop> RegionHops::of_step(std::span<const std::uint32_t> ring, std::size_t distance,
                                         std::span<const double> others) const {
  constexpr double kUnlimited = std::numeric_limits<double>::infinity();
  const auto ends_of = [&](std::size_t hop) {
    return std::pair{region_of_[ring[(hop + ring.size() - distance) % ring.size()]], region_of_[ring[hop]]};
  };
  std::vector<double> sharing = crossings(ring, distance);
  for (std::size_t region = 0; region < others.size(); ++region) sharing[region] += others[region];
  std::vector<RingHop> hops;
  for (std::size_t hop = 0; hop < ring.size(); ++hop) {
    const auto [from, to] = ends_of(hop);
    const double rate_bps = from == to
                                ? kUnlimited
                                : std::min(options_.regions[from].uplink_bps.value_or(kUnlimited) / sharing[from],
                                           options_.regions[to].downlink_bps.value_or(kUnlimited) / sharing[to]);
    hops.push_back({.latency_s = pairs_.latency_s(from, to),
                    .rate_Bps = std::min(rate_bps, pairs_.limit_bps(from, to)) / kBitsPerByte});
  }
  return hops;
}

}  // namespace stakemine::network

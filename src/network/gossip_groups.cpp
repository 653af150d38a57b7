// SPDX-License-Identifier: Apache-2.0
#include "stakemine/network/gossip_groups.hpp"

#include "stakemine/config/description.hpp"

#include "network/rings/describe_ring.hpp"

#include <algorithm>
#include <limits>
#include <map>

namespace stakemine::network {

std::span<const std::pair<std::string_view, GossipFormation>> enum_names(GossipFormation) {
  static constexpr std::pair<std::string_view, GossipFormation> kNames[] = {{"random", GossipFormation::random},
                                                                            {"grid", GossipFormation::grid}};
  return kNames;
}

const config::ObjectDescription& GossipOptions::description() {
  static const auto described =
      config::Description<GossipOptions>("gossip", "Miners average their models in groups.")
          .field("size", &GossipOptions::size, "Number of miners in a group.", {.range = config::between(2, 1e9)})
          .field(
              "formation", &GossipOptions::formation,
              "random: groups are drawn anew in each round. grid: each miner has a place in a grid, and a group is a "
              "line along one of its dimensions, in turn.")
          .field("dimensions", &GossipOptions::dimensions,
                 "Number of dimensions of the grid, which has size^dimensions places.",
                 {.range = config::between(1, 64)})
          .field("handshake", &GossipOptions::handshake, kHandshakeText)
          .check([](const GossipOptions& options, const config::ReportError& report_error) {
            if (options.places() == std::numeric_limits<std::uint64_t>::max())
              report_error("dimensions", "gives a grid of more than 2^64 places; expected fewer");
          });
  return described;
}

std::uint64_t GossipOptions::places() const {
  std::uint64_t places = 1;
  for (std::uint32_t i = 0; i < dimensions; ++i) {
    if (places > std::numeric_limits<std::uint64_t>::max() / size) return std::numeric_limits<std::uint64_t>::max();
    places *= size;
  }
  return places;
}

GossipGroups random_groups(std::span<const std::uint32_t> order, std::uint64_t size) {
  if (order.empty()) return {};
  GossipGroups groups(std::max<std::size_t>(1, order.size() / size));
  const std::size_t grouped = std::min<std::size_t>(order.size(), groups.size() * size);
  for (std::size_t i = 0; i < order.size(); ++i)
    groups[i < grouped ? i / size : (i - grouped) % groups.size()].push_back(order[i]);
  for (std::vector<std::uint32_t>& group : groups) std::ranges::sort(group);
  return groups;
}

GossipGroups grid_groups(std::span<const std::uint32_t> present, std::span<const std::uint64_t> places,
                         const GossipOptions& options, std::uint64_t round) {
  std::uint64_t step = 1;  // the value of the digit in which the places of a group differ
  for (std::uint64_t digit = (round - 1) % options.dimensions; digit > 0; --digit) step *= options.size;
  std::map<std::uint64_t, std::vector<std::uint32_t>> lines;
  for (const std::uint32_t miner : present) {
    const std::uint64_t place = places[miner];
    lines[place - place / step % options.size * step].push_back(miner);
  }
  GossipGroups groups;
  for (auto& [line, members] : lines) groups.push_back(std::move(members));
  return groups;
}

void average_in_groups(const GossipGroups& groups, MatrixView<double> rows) {
  std::vector<double> mean(rows.columns);
  for (const std::vector<std::uint32_t>& group : groups) {
    std::ranges::fill(mean, 0.0);
    for (const std::uint32_t member : group)
      for (std::size_t j = 0; j < mean.size(); ++j) mean[j] += rows.at(member, j);
    for (double& number : mean) number /= static_cast<double>(group.size());
    for (const std::uint32_t member : group) std::ranges::copy(mean, rows.row(member).begin());
  }
}

}  // namespace stakemine::network

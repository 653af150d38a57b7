// SPDX-License-Identifier: Apache-2.0
#include "protocol/waits/full_links.hpp"

#include "protocol/waits/own_link.hpp"

#include <algorithm>
#include <string>
#include <vector>

namespace stakemine::protocol {
namespace {

using network::Direction;

// The bytes of one message of a trip that have passed during the delayed transfer.
double bytes_during(const LinkWait& delay, const RoundTrip& trip, Direction direction, const network::Network& links) {
  const bool is_request = direction == Direction::to_node;
  const VirtualTime departure = is_request ? trip.departed : trip.done;
  VirtualTime end = is_request ? trip.reached : trip.returned;
  if (departure >= std::min(delay.until, trip.ended) || end <= delay.from) return 0;
  const auto end_alone = [&](std::uint64_t size) {
    return later(departure, links.time_alone({.bytes = size, .node = trip.miner, .direction = direction}).value());
  };
  const std::uint64_t bytes = is_request ? trip.bytes : trip.response_bytes;
  const VirtualTime begin = end_alone(0);
  if (end == kNever) end = std::max(trip.ended, end_alone(bytes));
  const Duration overlap = std::min(end, delay.until) - std::max(begin, delay.from);
  return overlap > Duration{0} ? static_cast<double>(bytes) * seconds(overlap) / seconds(end - begin) : 0;
}

std::string full_link_of(const LinkWait& delay, const RequestTrips& trips, const network::Network& links) {
  constexpr double kTie = 1 - 1e-6;  // A shared link comes before a miner's own one that is as full.
  std::vector<network::RouteLink> route, other;
  links.add_route(delay.miner, delay.direction, route);
  if (!trips.share_own_links) std::erase_if(route, [](const network::RouteLink& link) { return link.name.empty(); });
  if (route.size() < 2) return links.fullest_link(delay.miner, delay.direction);
  std::vector<double> busy_s(route.size());
  for (std::size_t index = 0; index < trips.count; ++index) {
    const RoundTrip trip = trips.at(index);
    for (const Direction direction : {Direction::to_node, Direction::to_hub}) {
      const double bytes = bytes_during(delay, trip, direction, links);
      other.clear();
      if (bytes > 0) links.add_route(trip.miner, direction, other);
      for (const network::RouteLink& link : other)
        if (const auto same = std::ranges::find(route, link.id, &network::RouteLink::id); same != route.end())
          busy_s.begin()[same - route.begin()] += bytes / link.bandwidth_Bps * (link.name.empty() ? kTie : 1);
    }
  }
  const std::string_view name = route.begin()[std::ranges::max_element(busy_s) - busy_s.begin()].name;
  return name.empty() ? name_of_own_link(delay.miner) : std::string{name};
}

}  // namespace

void name_full_links(std::span<const LinkWait> delays, const RequestTrips& trips, const network::Network& links,
                     WaitTally& tally) {
  constexpr int kSamples = 5;
  Duration total{};
  for (const LinkWait& delay : delays) total += delay.added;
  const Duration step = std::max(Duration{1}, total / kSamples);
  Duration unnamed = step / 2;
  for (const LinkWait& delay : delays) {
    unnamed += delay.added;
    if (unnamed >= step) tally.name_link(full_link_of(delay, trips, links), unnamed - unnamed % step);
    unnamed %= step;
  }
}

}  // namespace stakemine::protocol

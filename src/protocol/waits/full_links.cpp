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

/// A delayed transfer that stands for some of the delay of all, and the load of its links while it lasted.
struct DelaySample {
  LinkWait delay;
  std::vector<network::RouteLink> route{};
  std::vector<double> busy_s{};  // [route]; empty if there is no choice between links

  void add_bytes(double bytes, std::span<const network::RouteLink> links) {
    constexpr double kTie = 1 - 1e-6;  // A shared link comes before a miner's own one that is as full.
    for (const network::RouteLink& link : links)
      if (const auto same = std::ranges::find(route, link.id, &network::RouteLink::id); same != route.end())
        busy_s.begin()[same - route.begin()] += bytes / link.bandwidth_Bps * (link.name.empty() ? kTie : 1);
  }

  [[nodiscard]] std::string fullest_link(const network::Network& links) const {
    if (busy_s.empty()) return links.fullest_link(delay.miner, delay.direction);
    const std::string_view name = route.begin()[std::ranges::max_element(busy_s) - busy_s.begin()].name;
    return name.empty() ? name_of_own_link(delay.miner) : std::string{name};
  }
};

DelaySample sample_of(const LinkWait& delay, const RequestTrips& trips, const network::Network& links) {
  DelaySample sample{delay};
  links.add_route(delay.miner, delay.direction, sample.route);
  if (!trips.share_own_links)
    std::erase_if(sample.route, [](const network::RouteLink& link) { return link.name.empty(); });
  if (sample.route.size() > 1) sample.busy_s.resize(sample.route.size());
  return sample;
}

// The trips are packed, so all samples share one pass over them.
void measure_loads(std::span<DelaySample> samples, const RequestTrips& trips, const network::Network& links) {
  if (std::ranges::all_of(samples, [](const DelaySample& sample) { return sample.busy_s.empty(); })) return;
  std::vector<network::RouteLink> route;
  for (std::size_t index = 0; index < trips.count; ++index) {
    const RoundTrip trip = trips.at(index);
    for (DelaySample& sample : samples)
      for (const Direction direction : {Direction::to_node, Direction::to_hub}) {
        const double bytes = sample.busy_s.empty() ? 0 : bytes_during(sample.delay, trip, direction, links);
        if (bytes <= 0) continue;
        route.clear();
        links.add_route(trip.miner, direction, route);
        sample.add_bytes(bytes, route);
      }
  }
}

}  // namespace

void name_full_links(std::span<const LinkWait> delays, const RequestTrips& trips, const network::Network& links,
                     WaitTally& tally) {
  constexpr int kSamples = 5;
  Duration total{};
  for (const LinkWait& delay : delays) total += delay.added;
  const Duration step = std::max(Duration{1}, total / kSamples);
  Duration unnamed = step / 2;
  std::vector<DelaySample> samples;
  for (LinkWait delay : delays) {
    unnamed += delay.added;
    delay.added = unnamed - unnamed % step;
    if (unnamed >= step) samples.push_back(sample_of(delay, trips, links));
    unnamed %= step;
  }
  measure_loads(samples, trips, links);
  for (const DelaySample& sample : samples) tally.name_link(sample.fullest_link(links), sample.delay.added);
}

}  // namespace stakemine::protocol

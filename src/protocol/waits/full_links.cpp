// SPDX-License-Identifier: Apache-2.0
#include "protocol/waits/full_links.hpp"

#include "protocol/waits/own_link.hpp"

#include <algorithm>
#include <string>
#include <vector>

namespace stakemine::protocol {
namespace {

using network::Direction;

// Returns how many bytes of the trip's request or response have flowed during the delayed transfer. It assumes that
// they flow at a constant rate.
double bytes_during(const LinkWait& delay, const RoundTrip& trip, Direction direction, const network::Network& links) {
  const bool is_request = direction == Direction::to_node;
  const VirtualTime departure = is_request ? trip.departed : trip.done;
  VirtualTime end = is_request ? trip.reached : trip.returned;
  const bool departs_too_late = departure >= std::min(delay.until, trip.ended);
  if (departs_too_late || end <= delay.from) return 0;
  const auto end_alone = [&](std::uint64_t size) {
    const network::Transfer transfer{.bytes = size, .node = trip.miner, .direction = direction};
    return later(departure, links.time_alone(transfer).value());
  };
  const std::uint64_t bytes = is_request ? trip.bytes : trip.response_bytes;
  const VirtualTime begin = end_alone(0);  // The bytes begin to flow when an empty message would have arrived.
  // Estimate the end of a message that never arrived.
  if (end == kNever) end = std::max(trip.ended, end_alone(bytes));
  const Duration overlap = std::min(end, delay.until) - std::max(begin, delay.from);
  if (overlap <= Duration{0}) return 0;
  return static_cast<double>(bytes) * seconds(overlap) / seconds(end - begin);
}

// Holds a sampled delayed transfer, and the load of the links on its route while it lasted.
struct DelaySample {
  LinkWait delay;
  std::vector<network::RouteLink> route{};
  std::vector<double> busy_s{};  // [route] the load of each link; empty if the route has under two links

  // Adds the load of a message that crosses these links. Only the links on the sample's route count.
  void add_bytes(double bytes, std::span<const network::RouteLink> links) {
    // Weigh a miner's own link a little less, so that a shared link that is as full comes before it.
    constexpr double kOwnLinkWeight = 1 - 1e-6;
    for (const network::RouteLink& link : links) {
      const auto found = std::ranges::find(route, link.id, &network::RouteLink::id);
      if (found == route.end()) continue;
      const auto index = static_cast<std::size_t>(found - route.begin());
      const bool is_own_link = link.name.empty();
      const double weight = is_own_link ? kOwnLinkWeight : 1;
      busy_s[index] += bytes / link.bandwidth_Bps * weight;
    }
  }

  [[nodiscard]] std::string fullest_link(const network::Network& links) const {
    // Without measured loads, let the network name the link.
    if (busy_s.empty()) return links.fullest_link(delay.miner, delay.direction);
    const auto fullest = static_cast<std::size_t>(std::ranges::max_element(busy_s) - busy_s.begin());
    const std::string_view name = route[fullest].name;
    return name.empty() ? name_of_own_link(delay.miner) : std::string{name};
  }
};

// Returns a sample without load. Its route has only the links that other transfers may share.
DelaySample sample_of(const LinkWait& delay, const RequestTrips& trips, const network::Network& links) {
  DelaySample sample{delay};
  links.add_route(delay.miner, delay.direction, sample.route);
  // A miner's own link has no name. It can delay a transfer only if the miner may have several at once.
  const auto is_own_link = [](const network::RouteLink& link) { return link.name.empty(); };
  if (!trips.share_own_links) std::erase_if(sample.route, is_own_link);
  const bool needs_loads = sample.route.size() > 1;  // They only serve to choose among several links.
  if (needs_loads) sample.busy_s.resize(sample.route.size());
  return sample;
}

// Adds the messages of all trips to the loads of the samples. It reads each trip only once, because a trip may have to
// be unpacked.
void measure_loads(std::span<DelaySample> samples, const RequestTrips& trips, const network::Network& links) {
  const auto needs_no_loads = [](const DelaySample& sample) { return sample.busy_s.empty(); };
  if (std::ranges::all_of(samples, needs_no_loads)) return;
  std::vector<network::RouteLink> route;
  for (std::size_t index = 0; index < trips.count; ++index) {
    const RoundTrip trip = trips.at(index);
    for (DelaySample& sample : samples) {
      if (needs_no_loads(sample)) continue;
      for (const Direction direction : {Direction::to_node, Direction::to_hub}) {
        const double bytes = bytes_during(sample.delay, trip, direction, links);
        if (bytes <= 0) continue;
        route.clear();
        links.add_route(trip.miner, direction, route);
        sample.add_bytes(bytes, route);
      }
    }
  }
}

}  // namespace

void name_full_links(std::span<const LinkWait> delays, const RequestTrips& trips, const network::Network& links,
                     WaitTally& tally) {
  constexpr int kSamples = 5;
  Duration total{};
  for (const LinkWait& delay : delays) total += delay.added;
  // Use systematic sampling: lay the delays end to end, and put a point into the middle of each of kSamples equal
  // steps. A delay that contains points becomes a sample, and stands for one step for each of them.
  const Duration step = std::max(Duration{1}, total / kSamples);
  Duration since_point = step / 2;  // The first point thus comes after half a step.
  std::vector<DelaySample> samples;
  for (LinkWait delay : delays) {
    since_point += delay.added;
    const auto points = since_point / step;
    since_point %= step;
    if (points <= 0) continue;
    delay.added = points * step;
    samples.push_back(sample_of(delay, trips, links));
  }
  measure_loads(samples, trips, links);
  for (const DelaySample& sample : samples) tally.name_link(sample.fullest_link(links), sample.delay.added);
}

}  // namespace stakemine::protocol

// SPDX-License-Identifier: Apache-2.0
#include "protocol/waits/trip_chain.hpp"

#include <algorithm>
#include <optional>

namespace stakemine::protocol {
namespace {

std::optional<ChainLink> chunk_before(const TripLog& trips, std::size_t index) {
  const RoundTrip trip = trips[index];
  if (trip.ready <= trip.reached) return {};
  const VirtualTime until = std::min(trip.ready, trip.ended);
  while (index-- > 0) {
    const RoundTrip other = trips[index];
    if (other.ended < until) break;
    if (other.miner == trip.miner && other.done == trip.ready) return ChainLink{index, until};
  }
  return {};
}

// Among ends at the same moment, a retry follows its own failure, and other work the response of its own miner.
std::optional<ChainLink> cause_of_sending(const TripLog& trips, std::size_t index) {
  const RoundTrip trip = trips[index];
  const std::size_t end = std::min(index, trips.ended_before(later(trip.sent, Duration{1})));
  if (end == 0) return {};
  const auto closeness = [&](const RoundTrip& other) {
    const bool is_repeated = !other.has_arrived && trip.shards.first - other.shards.first < other.shards.count;
    return std::pair{is_repeated, other.miner == trip.miner};
  };
  ChainLink cause{end - 1, trips[end - 1].ended};
  std::pair closest{false, false};
  for (std::size_t other = end; other-- > 0 && trips[other].ended == cause.until;) {
    if (closeness(trips[other]) < closest) continue;
    closest = closeness(trips[other]);
    cause.trip = other;
  }
  return cause;
}

}  // namespace

std::vector<ChainLink> chain_of_last(const TripLog& trips, VirtualTime begin) {
  if (trips.empty()) return {};
  std::vector<ChainLink> chain{{trips.size() - 1, trips.back().ended}};
  for (;;) {
    std::optional<ChainLink> link = chunk_before(trips, chain.back().trip);
    if (!link) link = cause_of_sending(trips, chain.back().trip);
    if (!link || link->until <= begin) break;
    chain.push_back(*link);
  }
  std::ranges::reverse(chain);
  return chain;
}

}  // namespace stakemine::protocol

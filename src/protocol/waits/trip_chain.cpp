// SPDX-License-Identifier: Apache-2.0
#include "protocol/waits/trip_chain.hpp"

#include <algorithm>

namespace stakemine::protocol {
namespace {

ChainLink chunk_before(std::span<const Trip> earlier, const Trip& trip) {
  if (trip.ready <= trip.reached) return {};
  const VirtualTime until = std::min(trip.ready, trip.ended);
  for (auto other = earlier.rbegin(); other != earlier.rend() && other->ended >= until; ++other)
    if (other->miner == trip.miner && other->done == trip.ready) return {&*other, until};
  return {};
}

// Among ends at the same moment, a retry follows its own failure, and other work the response of its own miner.
ChainLink cause_of_sending(std::span<const Trip> earlier, const Trip& trip) {
  const auto end = std::ranges::upper_bound(earlier, trip.sent, {}, &Trip::ended);
  if (end == earlier.begin()) return {};
  const auto first = std::ranges::lower_bound(earlier.begin(), end, std::prev(end)->ended, {}, &Trip::ended);
  const auto cause = std::ranges::max_element(first, end, {}, [&](const Trip& other) {
    const bool is_repeated = !other.has_arrived && trip.shards.first - other.shards.first < other.shards.count;
    return std::pair{is_repeated, other.miner == trip.miner};
  });
  return {&*cause, cause->ended};
}

}  // namespace

std::vector<ChainLink> chain_of_last(std::span<const Trip> trips, VirtualTime begin) {
  if (trips.empty()) return {};
  std::vector<ChainLink> chain{{&trips.back(), trips.back().ended}};
  for (;;) {
    const Trip& trip = *chain.back().trip;
    const std::span<const Trip> earlier{trips.data(), &trip};
    ChainLink link = chunk_before(earlier, trip);
    if (link.trip == nullptr) link = cause_of_sending(earlier, trip);
    if (link.trip == nullptr || link.until <= begin) break;
    chain.push_back(link);
  }
  std::ranges::reverse(chain);
  return chain;
}

}  // namespace stakemine::protocol

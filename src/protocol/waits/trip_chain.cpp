// SPDX-License-Identifier: Apache-2.0
#include "protocol/waits/trip_chain.hpp"

#include <algorithm>
#include <optional>

namespace stakemine::protocol {
namespace {

// Returns the chunk that the miner still computed when the chunk of this trip reached it, if there is one.
std::optional<ChainLink> chunk_before(const TripLog& trips, std::size_t index) {
  const RoundTrip trip = trips[index];
  const bool has_waited = trip.ready > trip.reached;
  if (!has_waited) return {};
  const VirtualTime until = std::min(trip.ready, trip.ended);
  for (std::size_t earlier = index; earlier-- > 0;) {
    const RoundTrip other = trips[earlier];
    if (other.ended < until) break;  // The trips before it have ended too early as well.
    if (other.miner == trip.miner && other.done == trip.ready) return ChainLink{earlier, until};
  }
  return {};
}

// Returns the trip whose end has allowed the sending of this one. That is the last one that had ended by then.
std::optional<ChainLink> cause_of_sending(const TripLog& trips, std::size_t index) {
  const RoundTrip trip = trips[index];
  const VirtualTime just_after_sending = later(trip.sent, Duration{1});
  const std::size_t ended_by_sending = trips.ended_before(just_after_sending);
  const std::size_t candidate_count = std::min(index, ended_by_sending);  // The cause also precedes it in the log.
  if (candidate_count == 0) return {};
  const std::size_t last = candidate_count - 1;
  ChainLink cause{.trip = last, .until = trips[last].ended};

  // Among the trips that have ended at the same moment as the last, prefer a failure that this trip retries, then a
  // trip of the same miner, and then the first.
  std::pair best_match{false, false};
  for (std::size_t earlier = candidate_count; earlier-- > 0;) {
    const RoundTrip other = trips[earlier];
    if (other.ended != cause.until) break;
    // Test whether the other range contains this trip's first shard. A negative difference wraps around, and fails.
    const bool has_first_shard = trip.shards.first - other.shards.first < other.shards.count;
    const bool is_retried = !other.has_arrived && has_first_shard;
    const std::pair match{is_retried, other.miner == trip.miner};
    if (match < best_match) continue;  // On a tie, this earlier trip wins.
    best_match = match;
    cause.trip = earlier;
  }
  return cause;
}

}  // namespace

std::vector<ChainLink> chain_of_last(const TripLog& trips, VirtualTime begin) {
  if (trips.empty()) return {};
  const ChainLink last{.trip = trips.size() - 1, .until = trips.back().ended};
  std::vector<ChainLink> chain{last};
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

// SPDX-License-Identifier: Apache-2.0
// Divides the lost shards of a retry (docs/network/faults.md, src/protocol/dispatch/extra_work.hpp).
#include "round/reference/reference.hpp"

#include <cmath>
#include <numeric>

namespace reference {
namespace {

using Shares = std::map<const Node*, std::uint64_t>;

template <class Amount>
double mean_of(const std::vector<Amount>& amounts) {
  return std::accumulate(amounts.begin(), amounts.end(), 0.0) / static_cast<double>(amounts.size());
}

// The time in which the miner, alone on its link, repeats so many shards of the mean length.
double declared_s(const Network& network, const Node& miner, double shards, double results) {
  const double bytes = shards * mean_of(network.shard_bytes) + results * static_cast<double>(network.update_bytes);
  const double flop = std::ceil(shards / static_cast<double>(miner.cores)) * mean_of(network.shard_flops);
  return 2 * miner.latency_s + 8 * bytes / miner.bandwidth_bps + flop / miner.speed_flops;
}

// The first helpers whose allocations cover the shards share them in proportion. Further ones join while the largest
// share takes over 1.5 times as long as one shard. Returns the shards that are left.
std::uint64_t share_among(const Network& network, std::vector<Helper> helpers, std::uint64_t shards,
                          std::uint64_t largest_range, Shares& shares) {
  std::uint64_t allocated = 0;
  std::size_t needed = 0;
  while (needed < helpers.size() && allocated < shards) allocated += helpers[needed++].allocation;
  while (shards > 0 && needed < helpers.size() && helpers[needed].has_own_shards) {
    const Helper& first = helpers.front();
    const std::uint64_t largest = (first.allocation * shards + allocated - 1) / allocated;
    const double takes_s = declared_s(network, *first.miner, static_cast<double>(largest), 1);
    if (takes_s <= 1.5 * declared_s(network, *first.miner, 1, 1)) break;
    allocated += helpers[needed++].allocation;
  }
  helpers.resize(needed);
  for (const Helper& helper : helpers) {
    std::uint64_t share = (helper.allocation * shards + allocated - 1) / allocated;
    const double results = std::ceil(static_cast<double>(share) / static_cast<double>(largest_range));
    const double takes_s = declared_s(network, *helper.miner, static_cast<double>(share), results);
    if (helper.has_failed || takes_s > 0.8 * network.deadline_s) share = std::min(share, helper.room);
    shares[helper.miner] = share;
    shards -= share;
    allocated -= helper.allocation;
  }
  return shards;
}

}  // namespace

Assignments divide_retries(const Network& network, const std::vector<Helper>& helpers, std::vector<LostRange>& lost) {
  std::uint64_t shards = 0, largest_range = 0;
  for (const auto& [miner, range] : lost) {
    shards += range.count;
    largest_range = std::max(largest_range, range.count);
  }
  Shares shares;
  for (const bool has_failed : {false, true}) {
    std::vector<Helper> alike = helpers;
    std::erase_if(alike, [&](const Helper& helper) { return helper.has_failed != has_failed; });
    shards = share_among(network, alike, shards, largest_range, shares);
  }

  // The miners take their shares from the front of the last range.
  Assignments work;
  for (auto [miner, left] : shares) {
    const auto helper = std::ranges::find(helpers, miner, &Helper::miner);
    std::uint64_t taken = 0;
    for (double results = 1; left > 0; ++results) {
      Range& range = lost.back().second;
      const std::uint64_t offered = std::min(left, range.count);
      // A miner takes no more than it can send back in nine tenths of the deadline, except for its own allocation.
      const std::uint64_t least = taken == 0 ? helper->allocation : 0;
      std::uint64_t count = offered;
      while (count > least &&
             declared_s(network, *miner, static_cast<double>(taken + count), results) > 0.9 * network.deadline_s)
        --count;
      if (count == 0) break;
      taken += count;
      work[miner].push_back({range.first, count});
      left = count < offered ? 0 : left - count;
      range = {(range.first + count) % network.shard_flops.size(), range.count - count};
      if (range.count == 0) lost.pop_back();
    }
  }
  return work;
}

}  // namespace reference

// SPDX-License-Identifier: Apache-2.0
// Which shards a miner gets, and what they cost (docs/stake/allocation.md, docs/network/links-and-exchanges.md).
#include "system/round/reference/reference.hpp"

#include <numeric>

namespace reference {

std::uint64_t bytes_of(const Network& network, const std::vector<Range>& ranges) {
  std::uint64_t bytes = 0;
  for (const Range& range : ranges)
    for (std::uint64_t shard = range.first; shard < range.first + range.count; ++shard)
      bytes += network.shard_bytes[shard % network.shard_bytes.size()];
  return bytes;
}

double flop_of_busiest_core(const Network& network, const std::vector<Range>& ranges, std::size_t cores) {
  std::vector<double> busy(cores);
  for (const Range& range : ranges)
    for (std::uint64_t shard = range.first; shard < range.first + range.count; ++shard)
      *std::ranges::min_element(busy) += network.shard_flops[shard % network.shard_flops.size()];
  return std::ranges::max(busy);
}

std::vector<Range> allocate(const Network& network, std::size_t round) {
  const std::uint64_t shards = network.shard_flops.size();
  std::vector<std::uint64_t> stakes, remainders;
  for (const Node& miner : network.miners) stakes.push_back(miner.has_left() ? 0 : miner.shards.count);
  const std::uint64_t total = std::accumulate(stakes.begin(), stakes.end(), std::uint64_t{0});
  std::vector<Range> ranges;
  std::uint64_t left = shards;
  for (const std::uint64_t stake : stakes) {
    left -= ranges.emplace_back(Range{0, shards * stake / total}).count;
    remainders.push_back(shards * stake % total);
  }
  for (; left > 0; --left) {
    const auto largest = std::ranges::max_element(remainders);
    ++ranges[static_cast<std::size_t>(largest - remainders.begin())].count;
    *largest = 0;
  }
  std::vector<Range*> order;
  for (Range& range : ranges)
    if (range.count > 0) order.push_back(&range);
  for (std::size_t size = order.size(); size > 1 && !network.shuffles.empty(); --size) {
    const double drawn = network.shuffles[round - 1][order.size() - size];
    std::swap(order[size - 1], order[static_cast<std::size_t>(drawn * static_cast<double>(size))]);
  }
  if (order.size() > 1 && !network.shuffles.empty())
    order[0]->first =
        static_cast<std::uint64_t>(network.shuffles[round - 1][order.size() - 1] * static_cast<double>(shards));
  for (std::size_t next = 1; next < order.size(); ++next)
    order[next]->first = (order[next - 1]->first + order[next - 1]->count) % shards;
  return ranges;
}

}  // namespace reference

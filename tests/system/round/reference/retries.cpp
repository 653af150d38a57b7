// SPDX-License-Identifier: Apache-2.0
// Divides the lost shards of a retry by the rule of src/protocol/dispatch/retry_division.hpp. It copies that rule, so
// the comparison checks only the times. tests/system/defaults/divided_retries_test.py checks the rule.
#include "system/round/reference/reference.hpp"

#include <cmath>
#include <numeric>

namespace reference {
namespace {

struct Load {
  double shards = 0, results = 0;
};

struct Plan {
  std::vector<LostRange> lost;
  Assignments work{};
  double sharers = 0;  // of the hub's link

  [[nodiscard]] std::uint64_t lost_shards() const {
    std::uint64_t shards = 0;
    for (const auto& [miner, range] : lost) shards += range.count;
    return shards;
  }
};

template <class Amount>
double mean_of(const std::vector<Amount>& amounts) {
  return std::accumulate(amounts.begin(), amounts.end(), 0.0) / static_cast<double>(amounts.size());
}

double messages_s(const Network& network, const Node& miner, Load load, double sharers) {
  const double bytes =
      load.shards * mean_of(network.shard_bytes) + load.results * static_cast<double>(network.update_bytes);
  return 2 * miner.latency_s + 8 * bytes * std::max(1 / miner.bandwidth_bps, sharers / network.hub.bandwidth_bps);
}

// Returns the time in which the miner repeats so many shards of the mean length, with an equal part of the hub's link.
double expected_s(const Network& network, const Node& miner, Load load, double sharers) {
  const double flop = std::ceil(load.shards / static_cast<double>(miner.cores)) * mean_of(network.shard_flops);
  return messages_s(network, miner, load, sharers) + flop / miner.speed_flops;
}

// Adds the time by which the first response has exceeded the expected one, enlarged like the shards or the messages.
double observed_s(const Network& network, const Helper& helper, Load load) {
  const Node& miner = *helper.miner;
  const Load own{static_cast<double>(helper.allocation), 1};
  const double excess_s = std::max(0.0, helper.first_response_s - expected_s(network, miner, own, 1));
  const double by_messages = messages_s(network, miner, load, 1) / messages_s(network, miner, own, 1);
  return expected_s(network, miner, load, 1) + std::max(load.shards / own.shards, by_messages) * excess_s;
}

// The helper takes up to so many shards from the front of the last ranges. It takes no more than it can send back in
// nine tenths of the deadline, except for its own allocation.
void give(const Network& network, const Helper& helper, std::uint64_t left, Plan& plan) {
  while (left > 0) {
    Load load{0, 1};
    if (plan.work.contains(helper.miner))
      for (const Range& held : plan.work[helper.miner])
        load = {load.shards + static_cast<double>(held.count), load.results + 1};
    const auto fits = [&](std::uint64_t count) {
      const Load with{load.shards + static_cast<double>(count), load.results};
      if (expected_s(network, *helper.miner, with, plan.sharers) > 0.9 * network.deadline_s) return false;
      return !helper.has_failed || observed_s(network, helper, with) <= 0.9 * network.deadline_s;
    };
    Range& range = plan.lost.back().second;
    const std::uint64_t offered = std::min(left, range.count), least = load.shards == 0 ? helper.allocation : 0;
    std::uint64_t count = offered;
    while (count > least && !fits(count)) --count;
    if (count == 0) return;
    plan.work[helper.miner].push_back({range.first, count});
    left = count < offered ? 0 : left - count;
    range = {(range.first + count) % network.shard_flops.size(), range.count - count};
    if (range.count == 0) plan.lost.pop_back();
  }
}

// The helpers share the shards in proportion to their allocations, and then fill up with what is left.
Plan share_among(const Network& network, std::vector<Helper> helpers, Plan plan) {
  std::uint64_t shards = plan.lost_shards(), allocated = 0;
  for (const Helper& helper : helpers) allocated += helper.allocation;
  std::map<const Node*, std::uint64_t> parts;
  for (const Helper& helper : helpers) {
    parts[helper.miner] = (helper.allocation * shards + allocated - 1) / allocated;
    shards -= parts[helper.miner];
    allocated -= helper.allocation;
  }
  std::erase_if(helpers, [&](const Helper& helper) { return parts[helper.miner] == 0; });
  plan.sharers += static_cast<double>(helpers.size());
  std::ranges::sort(helpers, {}, &Helper::miner);
  for (const Helper& helper : helpers) give(network, helper, parts[helper.miner], plan);
  for (const Helper& helper : helpers) give(network, helper, plan.lost_shards(), plan);
  return plan;
}

// Returns the first helpers whose allocations cover the shards. Further ones join while the largest share takes over
// 1.5 times as long as one shard.
std::vector<Helper> wanted_of(const Network& network, std::vector<Helper> helpers, const Plan& plan) {
  const std::uint64_t shards = plan.lost_shards();
  std::uint64_t allocated = 0;
  std::size_t needed = 0;
  while (needed < helpers.size() && allocated < shards) allocated += helpers[needed++].allocation;
  while (shards > 0 && needed < helpers.size() && helpers[needed].has_own_shards) {
    const Helper& first = helpers.front();
    const std::uint64_t largest = (first.allocation * shards + allocated - 1) / allocated;
    const double sharers = plan.sharers + static_cast<double>(needed);
    const double takes_s = expected_s(network, *first.miner, {static_cast<double>(largest), 1}, sharers);
    if (takes_s <= 1.5 * expected_s(network, *first.miner, {1, 1}, sharers)) break;
    allocated += helpers[needed++].allocation;
  }
  helpers.resize(needed);
  return helpers;
}

}  // namespace

Assignments divide_retries(const Network& network, const std::vector<Helper>& helpers, std::vector<LostRange>& lost) {
  Plan plan{.lost = lost};
  // Miners that have failed come last, and unproven ones before them.
  const auto turn_of = [](const Helper& helper) {
    return helper.has_failed ? 2 : static_cast<int>(helper.is_unproven);
  };
  for (const int turn : {0, 1, 2}) {
    std::vector<Helper> alike = helpers;
    std::erase_if(alike, [&](const Helper& helper) { return turn_of(helper) != turn; });
    const Plan of_wanted = share_among(network, wanted_of(network, alike, plan), plan);
    const Plan of_all = share_among(network, alike, plan);
    plan = of_all.lost_shards() < of_wanted.lost_shards() ? of_all : of_wanted;
  }
  lost = plan.lost;
  return plan.work;
}

}  // namespace reference

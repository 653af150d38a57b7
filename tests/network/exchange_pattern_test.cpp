// SPDX-License-Identifier: Apache-2.0
// Compares rings with the same transfers, simulated one by one. tests/support/vectors/exchange.json covers the other patterns.
#include "stakemine/network/exchange_pattern.hpp"

#include "network/fluid_simulation.hpp"
#include "network/gossip_rounds.hpp"
#include "network_testing.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace stakemine::network::exchange_pattern_test {
namespace {

std::vector<PeerLink> random_peers(std::size_t count, KeyedRandom& random) {
  std::vector<PeerLink> peers(count);
  for (PeerLink& peer : peers)
    peer = {.upload_Bps = 1e6 * (1 + random.exponential()),
            .download_Bps = 1e6 * (1 + random.exponential()),
            .latency_s = 0.1 * random.uniform()};
  return peers;
}

/// Sends each piece when the rules of the ring allow it: after the piece before it has arrived at both ends.
std::vector<double> simulated_ring(const std::vector<PeerLink>& peers, double bytes, std::vector<double> ready_s) {
  const std::size_t count = peers.size(), steps = 2 * (count - 1);
  Platform platform{FluidModel{}};
  std::vector<Platform::Host> hosts;
  for (std::size_t i = 0; i < count; ++i) hosts.push_back(platform.add_host(1, 1));
  for (std::size_t i = 0; i < count; ++i) {
    const std::size_t next = (i + 1) % count;
    const Platform::Link route[] = {
        platform.add_link(peers[i].upload_Bps, peers[i].latency_s, LinkSharing::shared),
        platform.add_link(peers[next].download_Bps, peers[next].latency_s, LinkSharing::shared)};
    platform.add_route(hosts[i], hosts[next], route, Symmetry::one_way);
  }
  FluidSimulation simulation{platform};
  std::vector<std::size_t> sent(count), received(count);
  std::vector<double> finish_s(count);
  const auto send = [&](double start_s, std::size_t from) {
    simulation.transfer(start_s, hosts[from], hosts[(from + 1) % count], bytes / static_cast<double>(count), from);
  };
  for (std::size_t i = 0; i < count; ++i) send(ready_s[i], i);
  std::vector<bool> is_sending(count, true);
  std::vector<FluidSimulation::Completion> done;
  for (; simulation.advance(done); done.clear())
    for (const auto& [time_s, from] : done) {
      const std::size_t to = (from + 1) % count;
      is_sending[from] = false;
      ++sent[from];
      if (++received[to] == steps) finish_s[to] = time_s;
      for (const std::size_t node : {from, to})
        if (!is_sending[node] && sent[node] < steps && received[node] >= sent[node]) {
          is_sending[node] = true;
          send(time_s, node);
        }
    }
  return finish_s;
}

TEST(AllReduce, TakesAsLongAsItsTransfersOneByOne) {
  for (std::uint64_t key = 0; key < 20; ++key) {
    KeyedRandom random(key, Purpose::test);
    const std::vector<PeerLink> peers = random_peers(2 + key % 7, random);
    std::vector<double> ready_s(peers.size());
    for (double& ready : ready_s) ready = random.uniform();
    const std::vector<double> bytes(peers.size(), 4e6);
    const ExchangeCost cost = AllReduce{}.cost({.links = peers, .bytes = bytes, .ready_s = ready_s});
    const std::vector<double> expected = simulated_ring(peers, bytes.front(), ready_s);
    for (std::size_t i = 0; i < peers.size(); ++i)
      EXPECT_NEAR(cost.finish_s[i], expected[i], 1e-12 * expected[i]) << key << " " << i;
  }
}

TEST(GossipGroups, AGridOfLinesGivesEverybodyTheMeanAfterAsManyRoundsAsDimensions) {
  const GossipOptions options{.size = 3, .formation = GossipFormation::grid, .dimensions = 3};
  std::vector<double> values;
  std::vector<std::uint32_t> miners;
  std::vector<std::uint64_t> places;
  for (std::uint32_t miner = 0; miner < 27; ++miner) {
    values.push_back(miner * miner);
    miners.push_back(miner);
    places.push_back(26 - miner);
  }
  for (std::uint64_t round = 1; round <= 3; ++round)
    average_in_groups(grid_groups(miners, places, options, round), {values.data(), values.size(), 1});
  for (const double value : values) EXPECT_NEAR(value, 26.0 * 53 / 6, 1e-10);  // the mean of the first squares
}

// Draws places for 27 miners in a grid of 81, so that most groups are incomplete.
TEST(GossipRounds, EachPresentMinerIsInOneGroup) {
  for (const GossipFormation formation : {GossipFormation::random, GossipFormation::grid}) {
    const GossipRounds rounds{{.size = 3, .formation = formation, .dimensions = 4}, 7, 27};
    GossipGroups before;
    for (std::uint64_t round = 1; round <= 4; ++round) {
      std::vector<std::uint32_t> present;
      for (std::uint32_t miner = 0; miner < 27; ++miner)
        if (miner % 5 != round) present.push_back(miner);
      const GossipGroups groups = rounds.groups(round, present);
      std::vector<std::uint32_t> members;
      for (const auto& group : groups) members.insert(members.end(), group.begin(), group.end());
      EXPECT_THAT(members, testing::UnorderedElementsAreArray(present));
      EXPECT_NE(groups, before);
      before = groups;
    }
  }
}

}  // namespace
}  // namespace stakemine::network::exchange_pattern_test

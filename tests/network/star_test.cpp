// SPDX-License-Identifier: Apache-2.0
#include "network/fluid_simulation.hpp"
#include "network/network_testing.hpp"
#include "network/star.hpp"

#include <array>
#include <cmath>

#include <gmock/gmock.h>

namespace stakemine::network::star_test {
namespace {

using testing::ElementsAre;

std::unique_ptr<Network> star(double hub_bps, const std::vector<double>& latency_s,
                              const std::vector<double>& bandwidth_bps) {
  Star::Options options;
  options.tcp.reset();
  options.hub.bandwidth_bps = hub_bps;
  return Star(options).build({latency_s, bandwidth_bps});
}

/// Two nodes with 10 ms and 80 kbit/s (10 byte/ms), and 30 ms and 800 kbit/s (100 byte/ms). The hub has 320 kbit/s (40
/// byte/ms).
std::unique_ptr<Network> two_nodes() {
  return star(320e3, {0.010, 0.030}, {80e3, 800e3});
}

Transfer down(std::uint64_t sequence, std::uint32_t node, std::uint64_t bytes, Duration start) {
  return {.id = sequence, .start = at(start), .sequence = sequence, .bytes = bytes, .source = 2, .node = node};
}

Transfer up(std::uint64_t id, std::uint32_t node, std::uint64_t bytes, Duration start) {
  return {.id = id,
          .start = at(start),
          .sequence = id,
          .bytes = bytes,
          .source = node,
          .node = node,
          .direction = Direction::to_hub};
}

TEST(Star, TheLookaheadIsTheSmallestLatency) {
  EXPECT_EQ(two_nodes()->lookahead(), 10ms);
}

TEST(Star, CountsALatencyOfZeroAsOneNanosecond) {
  const auto network = star(1e9, {0.0}, {1e9});
  EXPECT_EQ(network->lookahead(), 1ns);
  EXPECT_THAT(run_whole(*network, {{.sequence = 1}}), ElementsAre(Arrival{at(1ns), 0}));
}

TEST(Star, ALatencyOfZeroCountsAsTheSmallestPositiveOne) {
  // The hub carries 1000 bytes per ms; each node could.
  const auto with = [](const std::vector<double>& latency_s) {
    std::vector<Transfer> transfers;
    for (std::uint32_t node = 0; node < latency_s.size(); ++node) transfers.push_back(down(node, node, 10'000, 0ms));
    return run_whole(*star(8e6, latency_s, std::vector<double>(latency_s.size(), 8e9)), transfers);
  };
  // Node 0 is alone until all but a thousandth of a byte has arrived, for which it then has half the rate.
  EXPECT_THAT(with({0, 0.010}), ElementsAre(Arrival{at(10ms + 2ns), 0}, Arrival{at(20ms + 1ns), 1}));
  // Without any latency, all share equally.
  EXPECT_THAT(with({0, 0, 0}),
              ElementsAre(Arrival{at(30ms + 1ns), 0}, Arrival{at(30ms + 1ns), 1}, Arrival{at(30ms + 1ns), 2}));
  // From 1 ms on, nodes 0 and 1 get 400 bytes per ms each, and node 2 from 2 ms on 200.
  const auto three = with({0, 0.001, 0.002});
  EXPECT_EQ(three[0].id, 0U);
  EXPECT_EQ(three[1].id, 1U);
  EXPECT_EQ(three[2].id, 2U);
}

TEST(Star, AllNodesShareTheHub) {
  // Node 0 has its full 10 byte/ms from 10 to 110 ms, and node 1 the remaining 30 byte/ms from 30 to 90 ms.
  const std::vector<Arrival> expected = {{at(90ms), 2}, {at(110ms), 1}};
  EXPECT_EQ(run_whole(*two_nodes(), {down(1, 0, 1000, 0ms), down(2, 1, 1800, 0ms)}), expected);
  EXPECT_EQ(run_whole(*two_nodes(), {up(1, 0, 1000, 0ms), up(2, 1, 1800, 0ms)}), expected);
}

TEST(Star, HalfTheLatencyGivesTwiceTheRate) {
  // 20 and 10 byte/ms from 40 ms on; 30 byte/ms for the second transfer from 90 ms on.
  const auto network = star(240e3, {0.020, 0.040}, {1e9, 1e9});
  EXPECT_THAT(run_whole(*network, {down(1, 0, 1000, 20ms), down(2, 1, 1000, 0ms)}),
              ElementsAre(Arrival{at(90ms), 1}, Arrival{at(40ms) + Duration{66'666'667}, 2}));
}

TEST(Star, MessagesOfANodeShareItsLink) {
  EXPECT_THAT(run_whole(*two_nodes(), {down(1, 0, 500, 0ms), down(2, 0, 500, 0ms)}),
              ElementsAre(Arrival{at(110ms), 1}, Arrival{at(110ms), 2}));
}

TEST(Star, ManyMessagesShareTheLinksOfScatteredNodes) {
  // Node n carries n + 1 bytes per ms. Its message i would need i ms alone, and ends after 100 + 99 + … (i terms) ms.
  std::vector<double> bandwidth_bps;
  std::vector<Transfer> transfers;
  std::vector<Duration> ends;
  for (std::uint32_t node = 0; node <= 2050; ++node) {
    bandwidth_bps.push_back(8e3 * (node + 1));
    for (std::uint32_t i = 1; node % 205 == 0 && i <= 100; ++i) {
      transfers.push_back(down(transfers.size(), node, i * (node + 1), 0ms));
      ends.emplace_back(10ms + i * (201 - i) / 2 * 1ms);
    }
  }
  const auto arrivals = run_whole(*star(1e9, std::vector(bandwidth_bps.size(), 0.010), bandwidth_bps), transfers);
  ASSERT_EQ(arrivals.size(), ends.size());
  for (const auto& [time, id] : arrivals) EXPECT_LE(std::chrono::abs(time - at(ends[id])), 1ns) << id;
}

TEST(Star, TheTwoDirectionsAreIndependent) {
  EXPECT_THAT(run_whole(*two_nodes(), {down(1, 1, 800, 0ms), up(2, 1, 800, 0ms)}),
              ElementsAre(Arrival{at(50ms), 2}, Arrival{at(50ms), 1}));
}

TEST(Star, SimultaneousArrivalsAreOrderedBySourceAndSequence) {
  auto first = down(7, 1, 100, 0ms), second = down(9, 1, 100, 0ms), other = down(3, 1, 100, 0ms);
  other.source = 5;
  EXPECT_THAT(run_whole(*two_nodes(), {other, second, first}),
              ElementsAre(Arrival{at(37'500us), 7}, Arrival{at(37'500us), 9}, Arrival{at(37'500us), 3}));
}

TEST(Star, MeasuresTheUtilisationOfTheHub) {
  const auto network = two_nodes();
  run_whole(*network, {down(1, 0, 1000, 0ms), down(2, 1, 600, 0ms), up(1, 0, 200, 0ms)});
  EXPECT_NEAR(network->traffic().busy_to_nodes_s, 0.040, 1e-12);
  EXPECT_NEAR(network->traffic().busy_to_hub_s, 0.005, 1e-12);
}

/// Simulates the same star as a platform, with one link per node and one for the hub in each direction.
std::vector<double> finishes_on_a_platform(const HubConfig& hub_link, const Links& links,
                                           const std::vector<Transfer>& transfers) {
  Platform platform{FluidModel{}};
  const Platform::Host hub = platform.add_host(1, 1);
  const Platform::Link out = platform.add_link(hub_link.from_hub_bps() / 8, 0, LinkSharing::shared);
  const Platform::Link in = platform.add_link(hub_link.to_hub_bps() / 8, 0, LinkSharing::shared);
  std::vector<Platform::Host> nodes;
  for (std::size_t i = 0; i < links.latency_s.size(); ++i) {
    nodes.push_back(platform.add_host(1, 1));
    const auto own = [&](std::span<const double> rates_bps) {
      return platform.add_link(rates_bps[i] / 8, links.latency_s[i], LinkSharing::shared);
    };
    platform.add_route(hub, nodes.back(), std::array{out, own(links.bandwidth_bps)}, Symmetry::one_way);
    platform.add_route(nodes.back(), hub, std::array{own(links.columns().from_nodes_bps()), in}, Symmetry::one_way);
  }
  FluidSimulation simulation(platform);
  for (const Transfer& t : transfers) {
    const bool is_to_hub = t.direction == Direction::to_hub;
    simulation.transfer(seconds(t.start), is_to_hub ? nodes[t.node] : hub, is_to_hub ? hub : nodes[t.node],
                        static_cast<double>(t.bytes), t.id);
  }
  std::vector<FluidSimulation::Completion> done;
  while (simulation.advance(done)) continue;
  std::vector<double> finish_s(transfers.size());
  for (const auto& completion : done) finish_s[completion.tag] = completion.time_s;
  return finish_s;
}

TEST(Star, EqualsTheGeneralModelOnTheSamePlatform) {
  constexpr std::size_t kNodes = 25;
  for (std::uint64_t key = 0; key < 12; ++key) {
    Links links = random_links(kNodes, key);
    // The network rounds latencies to nanoseconds. These latencies are rounded too, so that only arithmetic can differ.
    for (double& latency_s : links.latency_s) latency_s = seconds(duration_from_seconds(latency_s));
    const auto transfers = random_transfers(1 + 60 * key, kNodes, key);
    Star::Options options;
    options.tcp.reset();
    options.hub.bandwidth_bps = key % 2 == 0 ? 2e8 : 1e10;
    if (key % 4 == 2) options.hub.download_bps = 1.5e8;
    if (key % 3 == 2)
      for (const double bandwidth_bps : links.bandwidth_bps) links.upload_bps.push_back(0.1 * bandwidth_bps);
    const auto expected = finishes_on_a_platform(options.hub, links, transfers);
    const auto arrivals = run_whole(*Star(options).build(links.columns()), transfers);
    ASSERT_EQ(arrivals.size(), transfers.size());
    for (const Arrival& arrival : arrivals)
      ASSERT_NEAR(seconds(arrival.time), expected[arrival.id], 1e-9 * expected[arrival.id] + 0.51e-9)
          << key << " " << arrival.id;
  }
}

TEST(Star, WithTcpCarriesEqualTransfersAsItDoesSingleOnes) {
  constexpr std::uint32_t kNodes = 500;
  const Links links{std::vector(kNodes, 0.02), std::vector(kNodes, 1e7)};
  const Star star{
      {.hub = {.bandwidth_bps = 1e8, .upload_bps = {}, .download_bps = {}}, .link = {}, .tcp = TcpConfig{}}};
  KeyedRandom random(1, Purpose::test);
  // The hub is always full, sometimes full, and mostly idle.
  for (const double spread_s : {0.0, 5.0, 500.0})
    for (const Direction direction : {Direction::to_node, Direction::to_hub}) {
      std::vector<Transfer> transfers;
      std::vector<std::uint32_t> nodes;
      std::vector<VirtualTime> starts, arrivals(kNodes);
      const std::vector<std::uint64_t> bytes(kNodes, 100'000);
      for (std::uint32_t node = 0; node < kNodes; ++node) {
        nodes.push_back(node);
        starts.push_back(at(duration_from_seconds(direction == Direction::to_hub ? spread_s * random.uniform() : 1)));
        transfers.push_back({node, starts.back(), node, bytes[node], 0, node, direction});
      }
      ASSERT_TRUE(star.build(links.columns())->carry({direction, nodes, starts, bytes}, kNever, arrivals));
      const std::vector<Arrival> singles = run_whole(*star.build(links.columns()), transfers);
      ASSERT_EQ(singles.size(), kNodes);
      for (const Arrival& single : singles) EXPECT_NEAR(seconds(arrivals[single.id]), seconds(single.time), 2e-9);
    }
}

}  // namespace
}  // namespace stakemine::network::star_test

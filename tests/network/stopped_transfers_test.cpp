// SPDX-License-Identifier: Apache-2.0
// Tests Network::stop(). A stopped transfer must behave like one that only ever had the bytes that it carried, so the
// plain solver needs no rule for stops.
#include "stakemine/config/description.hpp"
#include "stakemine/config/reader.hpp"

#include "input/json/json.hpp"
#include "network/changing_hub.hpp"
#include "network/network_testing.hpp"
#include "support/reference/fluid_reference.hpp"

#include <array>
#include <map>
#include <string>

#include <gmock/gmock.h>

namespace stakemine::network::stopped_transfers_test {
namespace {

using testing::ElementsAre;
using testing::ElementsAreArray;

// The links are so fast that rounding to whole bytes does not change the times.
constexpr std::uint64_t kMega = 1'000'000, kHubBytesPerMs = 10'000 * kMega;
constexpr std::array kModels{R"({"type": "star", "tcp": false, "hub": {"bandwidth": 8e13}})",
                             R"({"type": "regions", "tcp": false, "hub": {"region": "a", "bandwidth": 8e13},
  "regions": [{"name": "a", "share": 0.5}, {"name": "b", "share": 0.5, "uplink": 2e13, "downlink": 3e13}],
  "latency": [[0, 0.002], [0.002, 0]]})",
                             R"({"type": "graph", "tcp": false, "hub": {"bandwidth": 8e13},
  "nodes": [{"name": "a", "share": 0.5}, {"name": "b", "share": 0.5}],
  "links": [{"name": "ab", "from": "a", "to": "b", "bandwidth": 4e13, "latency": 0.002, "sharing": "shared"}]})"};

std::unique_ptr<Network> build(const char* text, const Links& links) {
  config::Reader reader("test.json", ".");
  config::Choice<NetworkModel> chosen;
  config::Codec<config::Choice<NetworkModel>>::read(chosen, config::parse_json(text, "test.json"), {}, reader);
  reader.throw_if_errors();
  return chosen.make()->build(links.columns());
}

Links wide_links(std::size_t nodes) {
  return {std::vector(nodes, 1e-3), std::vector(nodes, 1e15)};
}

Duration latency_of(const Network& network, Transfer transfer) {
  transfer.bytes = 0;
  return network.time_alone(transfer).value_or(0ns);
}

std::vector<long double> plain_arrivals_s(const Network& network, const std::vector<Transfer>& transfers) {
  std::vector<reference::FluidTask> tasks;
  std::vector<long double> capacities;
  for (const Transfer& transfer : transfers) {
    const Duration latency = latency_of(network, transfer);
    reference::FluidTask& task = tasks.emplace_back();
    task.start = seconds(transfer.start + latency);
    task.work = static_cast<long double>(transfer.bytes);
    task.penalty = seconds(latency);
    std::vector<RouteLink> route;
    network.add_route(transfer.node, transfer.direction, route);
    for (const RouteLink& link : route) {
      capacities.resize(std::max(capacities.size(), link.id + 1));
      capacities[link.id] = link.bandwidth_Bps;
      task.uses.emplace_back(link.id, 1);
    }
  }
  return reference::finish_times(tasks, capacities);
}

void expect_bytes(const Network& network, const std::vector<Transfer>& transfers, Direction direction) {
  std::vector<std::uint64_t> of_nodes(network.node_count());
  std::uint64_t sum = 0;
  for (const Transfer& transfer : transfers) {
    if (transfer.direction != direction) continue;
    of_nodes[transfer.node] += transfer.bytes;
    sum += transfer.bytes;
  }
  EXPECT_EQ(direction == Direction::to_hub ? network.traffic().bytes_to_hub : network.traffic().bytes_to_nodes, sum);
  if (network.bytes_of_nodes(direction).empty()) return;
  EXPECT_THAT(of_nodes, ElementsAreArray(network.bytes_of_nodes(direction)));
}

// Submits transfers as they start, and stops some every millisecond. Odd seeds have large ids.
void check_random_stops(const char* model, std::size_t nodes, std::uint64_t seed) {
  KeyedRandom random(seed, Purpose::test, 2);
  Links links = random_links(nodes, seed);
  for (double& bandwidth_bps : links.bandwidth_bps) bandwidth_bps *= 2e5;
  for (double& latency_s : links.latency_s) latency_s = seconds(duration_from_seconds(latency_s));
  std::vector<Transfer> transfers = random_transfers(150, 8, seed);
  for (Transfer& transfer : transfers) {
    transfer.bytes *= kMega / 5;
    transfer.node = static_cast<std::uint32_t>(transfer.node * nodes / 8);
    transfer.id <<= seed % 2 * 40;
  }
  std::unique_ptr<Network> network = build(model, links);
  std::map<std::uint64_t, VirtualTime> arrived, stopped;
  std::size_t submitted = 0;
  for (VirtualTime until = at(1ms); arrived.size() < transfers.size(); until += 1ms) {
    for (; submitted < transfers.size() && transfers[submitted].start < until; ++submitted)
      network->submit({&transfers[submitted], 1});
    const VirtualTime bound = network->next_event();
    std::vector<Arrival> arrivals;
    network->advance(until, arrivals);
    for (const Arrival& arrival : arrivals) {
      EXPECT_GE(arrival.time, bound);
      EXPECT_TRUE(arrived.emplace(arrival.id, arrival.time).second);
    }
    for (Transfer& transfer : std::span{transfers}.first(submitted)) {
      if (arrived.contains(transfer.id) || random.below(20) != 0) continue;
      transfer.bytes -= network->stop(transfer.id, transfer.direction);
      EXPECT_EQ(network->stop(transfer.id, transfer.direction), 0U);
      stopped[transfer.id] = std::max(until, transfer.start + latency_of(*network, transfer));
    }
    if (random.below(8) != 0) continue;
    Archive saved;
    network->serialize(saved);
    const std::string bytes = std::move(saved).bytes();
    Archive restored{std::string_view{bytes}};
    network = build(model, links);
    network->serialize(restored);
  }
  EXPECT_GT(stopped.size(), 20U);
  for (const auto& [id, time] : stopped) EXPECT_EQ(arrived.at(id), time);
  const std::vector<long double> expected_s = plain_arrivals_s(*network, transfers);
  for (std::size_t i = 0; i < transfers.size(); ++i)
    ASSERT_NEAR(seconds(arrived.at(transfers[i].id)), static_cast<double>(expected_s[i]), 2e-9) << i;
  for (const Direction direction : {Direction::to_node, Direction::to_hub})
    expect_bytes(*network, transfers, direction);
}

TEST(StoppedTransfers, AgreeWithThePlainSolver) {
  for (const char* const model : kModels)
    for (const std::size_t nodes : {8U, 160U})  // Regions and graphs have another solver for many nodes.
      for (std::uint64_t seed = 0; seed < 10; ++seed) {
        SCOPED_TRACE(testing::Message() << model << ", " << nodes << " nodes, seed " << seed);
        check_random_stops(model, nodes, seed);
      }
}

// Each transfer would need the hub for 10 ms. They share it from 1 ms to 5 ms.
TEST(StoppedTransfers, LeaveTheirBandwidthToOthers) {
  for (const char* const model : kModels) {
    ChangingHub network{2, [&](const HubConfig*) { return build(model, wide_links(2)); }};
    const std::uint32_t node = latency_of(network, {}) == 1ms ? 0 : 1;
    for (int request = 1; request <= 2; ++request) {
      network.submit(std::array{Transfer{.id = 0, .sequence = 0, .bytes = 10 * kHubBytesPerMs, .node = node},
                                Transfer{.id = 1, .sequence = 1, .bytes = 10 * kHubBytesPerMs, .node = node}});
      std::vector<Arrival> arrivals;
      network.advance(at(5ms), arrivals);
      EXPECT_EQ(network.stop(1, Direction::to_node), 8 * kHubBytesPerMs);
      EXPECT_THAT(run_whole(network, {}), ElementsAre(Arrival{at(5ms), 1}, Arrival{at(13ms), 0}));
      EXPECT_NEAR(network.traffic().busy_to_nodes_s, request * 0.012, 1e-12);
      network.rewind();
    }
  }
}

// After years, the solvers' times are coarser than a nanosecond.
TEST(StoppedTransfers, NeverArriveBeforeTheirStop) {
  for (const char* const model : kModels)
    for (VirtualTime until = at(100'000h); until < at(100'000h + 100ns); until += 7ns) {
      const auto network = build(model, {{1e-3, 1e-3}, {1, 1}});
      network->submit(std::array{Transfer{.bytes = 1000 * kMega}});
      std::vector<Arrival> arrivals;
      network->advance(until, arrivals);
      EXPECT_EQ(network->stop(0, Direction::to_node), 955 * kMega);
      EXPECT_GE(run_whole(*network, {}).at(0).time, until);
    }
}

// A cost that grew with the square of their number would take minutes.
TEST(StoppedTransfers, MayBeVeryMany) {
  constexpr std::uint32_t kCount = 100'000;
  for (const char* const model : kModels)
    for (const std::uint32_t used_nodes : {1U, 20'000U}) {
      const auto network = build(model, wide_links(std::max(used_nodes, 200U)));
      std::vector<Transfer> transfers(kCount);
      for (std::uint32_t i = 0; i < kCount; ++i)
        transfers[i] = {.id = i, .sequence = i, .bytes = kHubBytesPerMs - i, .node = i % used_nodes};
      network->submit(transfers);
      std::vector<Arrival> arrivals;
      network->advance(at(5ms), arrivals);
      for (const Transfer& transfer : transfers) network->stop(transfer.id, transfer.direction);
      network->advance(at(5ms + 1ns), arrivals);
      EXPECT_EQ(arrivals.size(), kCount);
    }
}

}  // namespace
}  // namespace stakemine::network::stopped_transfers_test

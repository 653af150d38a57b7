// SPDX-License-Identifier: Apache-2.0
#include "network/fluid_star.hpp"
#include "network/fluid_testing.hpp"
#include "network/network_testing.hpp"
#include "network/sharing/load_bound.hpp"
#include "support/block_runners.hpp"

#include <array>

#include <gmock/gmock.h>

namespace stakemine::network::fluid_star_test {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;
using testing::SizeIs;

struct Nodes {
  double capacity_Bps = 1;
  std::vector<Duration> latency;
  std::vector<double> bandwidth_Bps, penalty;

  FluidStar star() const { return {capacity_Bps, {latency, bandwidth_Bps, penalty}}; }
};

struct Transfers {
  std::vector<VirtualTime> start;
  std::vector<std::uint64_t> bytes;
  std::vector<std::uint32_t> node;

  FluidBatch batch() const { return {start, bytes, node}; }
  /// Their ids are consecutive, and also decide the order of simultaneous arrivals.
  std::vector<Transfer> singles(std::uint64_t first_id = 0) const {
    std::vector<Transfer> all;
    for (std::size_t i = 0; i < start.size(); ++i)
      all.push_back({.id = first_id + i, .start = start[i], .sequence = i, .bytes = bytes[i], .node = node[i]});
    return all;
  }
  void add(Duration at_time, std::uint64_t size, std::uint32_t of_node) {
    start.push_back(at(at_time));
    bytes.push_back(size);
    node.push_back(of_node);
  }
};

Nodes random_nodes(std::size_t count, std::uint64_t key) {
  KeyedRandom random(key, Purpose::test, 40);
  Nodes nodes;
  for (std::size_t i = 0; i < count; ++i) {
    nodes.latency.push_back(1ms + Duration{static_cast<std::int64_t>(random.below(30'000'000))});
    nodes.bandwidth_Bps.push_back(1e6 * std::exp(random.normal()));
    nodes.penalty.push_back(seconds(nodes.latency.back()));
  }
  nodes.capacity_Bps = 1e6 * static_cast<double>(count) * (key % 2 == 0 ? 0.3 : 3);
  return nodes;
}

/// Some nodes have many transfers at once. Many starts are equal, some sizes are 0, and some transfers are identical.
Transfers random_batch(std::size_t count, std::size_t nodes, std::uint64_t key) {
  KeyedRandom random(key, Purpose::test, 41);
  Transfers transfers;
  for (std::size_t i = 0; i < count; ++i)
    transfers.add(1ms * static_cast<std::int64_t>(random.below(40)) + 1ns * static_cast<std::int64_t>(random.below(2)),
                  random.below(8) == 0 ? 0 : 1000 * random.below(50),
                  static_cast<std::uint32_t>(random.below(5) == 0 ? 0 : random.below(nodes)));
  return transfers;
}

std::vector<Arrival> run(const FluidStar& links, const Transfers& transfers) {
  TransferTable table;
  FluidStar star = links.make_idle_copy(table);
  std::vector<Arrival> arrivals;
  star.submit(transfers.singles(), Direction::to_node);
  star.advance(kNever, arrivals);
  return arrivals;
}

/// Advances in steps of length `step`, and submits each transfer as late as possible. Transfers must be ordered by
/// start.
std::vector<Arrival> run_in_steps(const FluidStar& links, const Transfers& transfers, Duration step) {
  TransferTable table;
  FluidStar star = links.make_idle_copy(table);
  const std::vector<Transfer> singles = transfers.singles();
  std::vector<Arrival> arrivals;
  for (std::size_t next = 0; next < transfers.start.size() || star.next_event() != kNever;) {
    const VirtualTime departure = next < transfers.start.size() ? transfers.start[next] : kNever;
    const VirtualTime until = std::min(departure, star.next_event()) + step;
    star.advance(until, arrivals);
    std::size_t end = next;
    while (end < transfers.start.size() && transfers.start[end] < until) ++end;
    star.submit(std::span{singles}.subspan(next, end - next), Direction::to_node);
    next = end;
  }
  return arrivals;
}

Transfers in_order(const Transfers& transfers) {
  std::vector<std::size_t> order(transfers.start.size());
  std::iota(order.begin(), order.end(), std::size_t{0});
  std::ranges::stable_sort(order, {}, [&](std::size_t i) { return transfers.start[i]; });
  Transfers sorted;
  for (const std::size_t i : order)
    sorted.add(transfers.start[i].time_since_epoch(), transfers.bytes[i], transfers.node[i]);
  return sorted;
}

/// Two nodes with 10 and 30 ms, 10 and 100 byte/ms, and equal penalties. The hub has 60 byte/ms.
Nodes two_nodes() {
  return {60e3, {10ms, 30ms}, {10e3, 100e3}, {1, 1}};
}

TEST(FluidStar, WaitsForTheLatencyAndThenSharesTheHub) {
  EXPECT_EQ(two_nodes().star().lookahead(), 10ms);
  Transfers transfers;
  transfers.add(0ms, 1000, 0);  // 10 byte/ms from 10 ms on
  transfers.add(0ms, 1000, 1);  // 50 byte/ms from 30 ms on
  EXPECT_THAT(run(two_nodes().star(), transfers), ElementsAre(Arrival{at(50ms), 1}, Arrival{at(110ms), 0}));
}

TEST(FluidStar, TransfersOfANodeShareItsLink) {
  Transfers transfers;
  transfers.add(0ms, 1000, 0);   // 200 bytes until 30 ms, then 5 byte/ms
  transfers.add(20ms, 1000, 0);  // 5 byte/ms from 30 ms on; ends at 190 + 200/10
  EXPECT_THAT(run(two_nodes().star(), transfers), ElementsAre(Arrival{at(190ms), 0}, Arrival{at(210ms), 1}));
}

TEST(FluidStar, RatesFollowThePenalties) {
  Nodes nodes{30e3, {10ms, 10ms}, {1e6, 1e6}, {1, 2}};
  Transfers transfers;
  transfers.add(0ms, 1000, 0);  // 20 byte/ms
  transfers.add(0ms, 1000, 1);  // 10 byte/ms, then 30
  EXPECT_THAT(run(nodes.star(), transfers),
              ElementsAre(Arrival{at(60ms), 0}, Arrival{at(60ms + Duration{16'666'667}), 1}));
}

TEST(FluidStar, EqualsTheOracle) {
  for (std::uint64_t key = 0; key < 12; ++key) {
    const std::size_t count = 6 + 4 * key;
    const Nodes nodes = random_nodes(count, key);
    const Transfers transfers = random_batch(40 * (key + 1), count, key);
    std::vector<reference::FluidTask> tasks;
    std::vector<long double> capacities(nodes.bandwidth_Bps.begin(), nodes.bandwidth_Bps.end());
    capacities.push_back(nodes.capacity_Bps);
    for (std::size_t i = 0; i < transfers.start.size(); ++i) {
      const std::uint32_t node = transfers.node[i];
      const auto joins = (transfers.start[i] + nodes.latency[node]).time_since_epoch().count();
      tasks.push_back({static_cast<long double>(joins) * 1e-9L,
                       static_cast<long double>(transfers.bytes[i]),
                       nodes.bandwidth_Bps[node],
                       nodes.penalty[node],
                       {{node, 1.0L}, {count, 1.0L}}});
    }
    const auto expected = reference::finish_times(tasks, capacities);
    const auto arrivals = run(nodes.star(), transfers);
    ASSERT_THAT(arrivals, SizeIs(tasks.size()));
    EXPECT_TRUE(std::ranges::is_sorted(arrivals, {}, [](const Arrival& a) { return std::pair(a.time, a.id); }));
    for (const Arrival& arrival : arrivals)
      ASSERT_NEAR(static_cast<double>(arrival.time.time_since_epoch().count()),
                  static_cast<double>(expected[arrival.id] * 1e9L), 0.51)
          << key << " " << arrival.id;
  }
}

// Compares with the general solver, because the oracle would take too long. The marks agree to a millionth, and about
// as many transfers are active as fill the link, so most nodes change sides all the time, some with two or three
// transfers.
TEST(FluidStar, EqualsTheGeneralSolverWhenTheLevelPassesMostMarks) {
  constexpr std::uint32_t kNodes = 300;
  KeyedRandom random(1, Purpose::test, 42);
  Nodes nodes;
  nodes.capacity_Bps = 0.3e6 * kNodes;
  for (std::uint32_t i = 0; i < kNodes; ++i) {
    nodes.latency.push_back(1ms);
    nodes.bandwidth_Bps.push_back(1e6 * (1 + 1e-6 * random.uniform()));
    nodes.penalty.push_back(1);
  }
  Transfers transfers;
  for (std::uint32_t i = 0; i < 3000; ++i)
    transfers.add(Duration{static_cast<std::int64_t>(random.below(10'000'000'000))}, 100'000 + random.below(400'000),
                  static_cast<std::uint32_t>(random.below(kNodes)));
  transfers = in_order(transfers);

  std::vector<double> capacities = nodes.bandwidth_Bps, expected_ns(transfers.start.size());
  capacities.push_back(nodes.capacity_Bps);
  FluidSystem system(capacities);
  std::vector<std::size_t> transfer_of(transfers.start.size());
  std::vector<FluidSystem::Id> finished;
  for (std::size_t next = 0; next < transfers.start.size() || system.running() > 0;) {
    const double start =
        next < transfers.start.size() ? seconds(transfers.start[next] + 1ms) : std::numeric_limits<double>::infinity();
    if (start > system.now_s()) {
      finished.clear();
      system.advance(std::min(start, system.next_finish_s()), finished);
      for (const FluidSystem::Id id : finished) expected_ns[transfer_of[id]] = 1e9 * system.now_s();
      continue;
    }
    const std::array<ResourceUse, 2> uses{{{transfers.node[next], 1}, {kNodes, 1}}};
    transfer_of[system.start({.work = static_cast<double>(transfers.bytes[next]), .uses = uses})] = next;
    ++next;
  }
  const auto arrivals = run(nodes.star(), transfers);
  ASSERT_THAT(arrivals, SizeIs(expected_ns.size()));
  for (const Arrival& arrival : arrivals)
    ASSERT_NEAR(static_cast<double>(arrival.time.time_since_epoch().count()), expected_ns[arrival.id], 0.6);
}

TEST(FluidStar, StepsOfAnyLengthGiveTheSameBits) {
  for (std::uint64_t key = 0; key < 4; ++key) {
    const Nodes nodes = random_nodes(30, key);
    const Transfers transfers = in_order(random_batch(1500, 30, key));
    const auto expected = run(nodes.star(), transfers);
    const Duration lookahead = nodes.star().lookahead();
    for (const std::int64_t parts : {1, 3, 200})
      EXPECT_EQ(run_in_steps(nodes.star(), transfers, lookahead / parts), expected) << parts;
  }
}

TEST(FluidStar, ResultsDoNotDependOnTheOrderOfSubmissions) {
  const Nodes nodes = random_nodes(30, 7);
  const Transfers transfers = random_batch(1500, 30, 7);
  std::vector<std::size_t> order(transfers.start.size());
  std::iota(order.begin(), order.end(), std::size_t{0});
  KeyedRandom random(8, Purpose::test);
  shuffle(std::span{order}, random);
  Transfers shuffled;
  for (const std::size_t i : order)
    shuffled.add(transfers.start[i].time_since_epoch(), transfers.bytes[i], transfers.node[i]);
  // Identical transfers may be exchanged, so the test compares the arrival times of all transfers of the same kind.
  const auto times = [&](const Transfers& of, const std::vector<Arrival>& arrivals) {
    std::vector<std::tuple<VirtualTime, std::uint32_t, std::uint64_t, VirtualTime>> list;
    for (const Arrival& a : arrivals) list.emplace_back(of.start[a.id], of.node[a.id], of.bytes[a.id], a.time);
    std::ranges::sort(list);
    return list;
  };
  EXPECT_EQ(times(shuffled, run(nodes.star(), shuffled)), times(transfers, run(nodes.star(), transfers)));
}

TEST(FluidStar, NextEventIsALowerBoundAndMakesProgress) {
  const Nodes nodes = random_nodes(20, 3);
  TransferTable table;
  FluidStar star = nodes.star().make_idle_copy(table);
  EXPECT_EQ(star.next_event(), kNever);
  star.submit(random_batch(300, 20, 3).singles(), Direction::to_node);
  std::vector<Arrival> arrivals;
  std::size_t steps = 0;
  for (VirtualTime bound = star.next_event(); bound != kNever; bound = star.next_event(), ++steps) {
    const std::size_t before = arrivals.size();
    star.advance(bound, arrivals);
    EXPECT_THAT(arrivals, SizeIs(before)) << "next_event() must be a lower bound";
    star.advance(bound + 1ns, arrivals);
    EXPECT_GE(star.next_event(), bound + 1ns);
  }
  EXPECT_THAT(arrivals, SizeIs(300));
  EXPECT_LE(steps, 900U);
}

TEST(FluidStar, CanBeReusedWhenIdle) {
  const Nodes nodes = random_nodes(20, 4);
  TransferTable table;
  FluidStar star = nodes.star().make_idle_copy(table);
  const Transfers transfers = random_batch(300, 20, 4);
  std::vector<Arrival> first, second;
  star.submit(transfers.singles(), Direction::to_node);
  star.advance(at(1h), first);
  Transfers shifted = transfers;
  for (VirtualTime& start : shifted.start) start += 1h;
  EXPECT_EQ(star.submit(shifted.singles(300), Direction::to_node), 300U);
  star.advance(at(3h), second);
  for (Arrival& arrival : second) arrival = {arrival.time - 1h, arrival.id - 300};
  EXPECT_EQ(second, first);
  std::uint64_t bytes = 0;
  for (const std::uint64_t size : transfers.bytes) bytes += 2 * size;
  EXPECT_EQ(star.total_bytes(), bytes);
  EXPECT_DOUBLE_EQ(star.busy_s(), static_cast<double>(bytes) / nodes.capacity_Bps);
}

TEST(FluidStar, CarriesAWholeBatchOrDoesNothing) {
  const Nodes nodes = random_nodes(400, 5);
  Transfers transfers = random_batch(300, 20, 5);
  for (std::uint32_t i = 0; i < 300; ++i) transfers.node[i] = i + i / 4;
  transfers.start[7] = kNever;
  std::vector<VirtualTime> expected(300, kNever), arrivals(300);
  for (const Arrival& arrival : run(nodes.star(), transfers)) expected[arrival.id] = arrival.time;
  VirtualTime last{};
  for (const VirtualTime time : expected)
    if (time != kNever) last = std::max(last, time);

  TransferTable table;
  FluidStar star = nodes.star().make_idle_copy(table);
  EXPECT_FALSE(star.carry(transfers.batch(), last, arrivals));
  EXPECT_EQ(star.next_event(), kNever);
  EXPECT_EQ(star.total_bytes(), 0U);
  EXPECT_TRUE(star.carry(transfers.batch(), last + 1ns, arrivals));
  EXPECT_EQ(arrivals, expected);
  EXPECT_EQ(star.next_event(), kNever);

  Transfers more;
  more.add(last.time_since_epoch(), 5, 0);
  EXPECT_EQ(star.submit(more.singles(), Direction::to_hub), 0U) << "it has another direction";
  EXPECT_EQ(star.submit(more.singles(), Direction::to_node), 1U);
  EXPECT_FALSE(star.carry(more.batch(), kNever, std::span{arrivals}.first(1))) << "a transfer is in transit";
}

/// Four bursts, each followed by single transfers. In the first burst, all transfers reach the link at once.
Transfers bursts(const Nodes& nodes) {
  KeyedRandom random(6, Purpose::test);
  Transfers transfers;
  for (std::uint32_t node = 0; node < nodes.latency.size(); ++node) {
    if (random.below(8) == 0) continue;
    const auto burst = static_cast<std::int64_t>(random.below(4));
    const double delay_s = random.uniform() * (random.below(10) == 0 ? 1000 : static_cast<double>(burst));
    transfers.add(1s + 1000s * burst + duration_from_seconds(delay_s) - nodes.latency[node], 25'000 * random.below(9),
                  node);
  }
  return transfers;
}

TEST(FluidStar, CarriesLargeBatchesLikeSingleTransfersOnAnyThreads) {
  Nodes nodes = random_nodes(50'000, 6);
  const Transfers transfers = bursts(nodes);
  // The hub is full nearly always, in all bursts, in some, never, and it could serve all nodes at once.
  for (const double capacity_Bps : {1e6, 1e7, 7e8, 3e10, 1e12}) {
    nodes.capacity_Bps = capacity_Bps;
    FluidStar star = nodes.star();
    FluidBatch batch = transfers.batch();
    std::vector<VirtualTime> alone(batch.node.size()), shared(alone.size());
    ASSERT_TRUE(star.carry(batch, kNever, alone));
    for (const Arrival& arrival : run(nodes.star(), transfers))
      ASSERT_LE(std::abs((alone[arrival.id] - arrival.time).count()), 1) << capacity_Bps << " " << arrival.id;
    for (const BlockRunner& runner : {on_threads(3), backwards()}) {
      batch.runner = runner;
      ASSERT_TRUE(star.carry(batch, kNever, shared));
      EXPECT_TRUE(shared == alone) << capacity_Bps;
    }
  }
}

TEST(FluidStar, CarriesTransfersThatJoinTogetherExactlyLikeSingleOnes) {
  for (std::uint64_t key = 0; key < 60; ++key) {
    Nodes nodes = random_nodes(key < 3 ? 50'000 : 2 + key * key / 9, key);
    if (key % 2 == 0) std::ranges::fill(nodes.penalty, 0.02);
    // Either nearly all transfers end before any reaches its own rate, or only some of them.
    nodes.capacity_Bps =
        std::ranges::min(nodes.bandwidth_Bps) * (key % 5 < 2 ? 0.5 : 0.1 * static_cast<double>(nodes.latency.size()));
    const std::uint64_t sizes = std::array{1U, 5U, 100'000U}[key % 3];
    KeyedRandom random(key, Purpose::test);
    Transfers transfers;
    for (std::uint32_t node = 0; node < nodes.latency.size(); ++node)
      if (node % 7 != 6) transfers.add(1s - nodes.latency[node], 1000 * (key % 4 + random.below(sizes)), node);
    std::vector<VirtualTime> expected(transfers.node.size()), arrivals(expected.size());
    for (const Arrival& arrival : run(nodes.star(), transfers)) expected[arrival.id] = arrival.time;
    FluidStar star = nodes.star();
    FluidBatch batch = transfers.batch();
    for (const BlockRunner& runner : {BlockRunner{}, on_threads(3)}) {
      batch.runner = runner;
      ASSERT_TRUE(star.carry(batch, kNever, arrivals));
      EXPECT_TRUE(arrivals == expected) << key;
    }
  }
}

TEST(FluidStar, CarriesACrowdOfEqualTransfersExactlyLikeSingleOnes) {
  for (std::uint64_t key = 0; key < 60; ++key) {
    KeyedRandom random(key, Purpose::test);
    Nodes nodes = random_nodes(3000, key);
    std::ranges::fill(nodes.latency, 20ms);
    // With different penalties, a few or many transfers overtake others.
    for (double& penalty : nodes.penalty) penalty = 0.02 + std::array{0.0, 0.0, 1e-4, 0.02}[key % 4] * random.uniform();
    nodes.capacity_Bps = std::ranges::min(nodes.bandwidth_Bps) * std::array{0.5, 10.0, 100.0}[key % 3];
    // The transfers start within a part of the time that the hub needs for all: alone, or in small or large groups.
    const double spread_s = 3000 * 1e5 / nodes.capacity_Bps * (0.01 + 0.5 * random.uniform());
    const std::uint64_t instants = std::array{1U << 30, 1U << 30, 5000U, 500U, 20U}[key % 5];
    Transfers transfers;
    for (std::uint32_t node = 0; node < nodes.latency.size(); ++node) {
      const double share = static_cast<double>(random.below(instants)) / static_cast<double>(instants);
      if (node % 7 != 6) transfers.add(duration_from_seconds(spread_s * share), 100'000, node);
    }
    std::vector<VirtualTime> expected(transfers.node.size()), arrivals(expected.size());
    for (const Arrival& arrival : run(nodes.star(), transfers)) expected[arrival.id] = arrival.time;
    FluidStar star = nodes.star();
    for (int batch = 0; batch < 2; ++batch) {  // The first must leave all slots idle.
      ASSERT_TRUE(star.carry(transfers.batch(), kNever, arrivals));
      EXPECT_TRUE(arrivals == expected) << key;
    }
  }
}

TEST(FluidStar, CarriesUnequalTransfersThatJoinInTurnLikeSingleOnes) {
  for (std::uint64_t key = 0; key < 60; ++key) {
    KeyedRandom random(key, Purpose::test);
    Nodes nodes = random_nodes(2000, key);
    if (key % 2 == 0) std::ranges::fill(nodes.penalty, 0.02);
    // The hub is crowded, or so rarely full that a bound on its load must not miss that.
    const bool is_crowded = key < 30;
    nodes.capacity_Bps = is_crowded ? 3 * std::ranges::min(nodes.bandwidth_Bps) : 8 * std::ranges::max(nodes.bandwidth_Bps);
    const double spread_s = 2000 * 1e5 / nodes.capacity_Bps * (is_crowded ? 1 : 6) * random.uniform();
    Transfers transfers;
    for (std::uint32_t node = 0; node < nodes.latency.size(); ++node) {
      const double share = static_cast<double>(random.below(5000)) / 5000;
      transfers.add(1s + duration_from_seconds(spread_s * share) - nodes.latency[node], 50'000 * random.below(5), node);
    }
    std::vector<VirtualTime> arrivals(transfers.node.size());
    ASSERT_TRUE(nodes.star().carry(transfers.batch(), kNever, arrivals));
    for (const Arrival& arrival : run(nodes.star(), transfers))
      ASSERT_LE(std::abs((arrivals[arrival.id] - arrival.time).count()), is_crowded ? 0 : 1) << key;
  }
}

// The transfers are so long that the last bits of the solver's times are whole nanoseconds.
TEST(FluidStar, CarriesWavesOfLightAndFullLoadExactlyLikeSingleTransfers) {
  for (std::uint64_t key = 0; key < 60; ++key) {
    KeyedRandom random(key, Purpose::test);
    Nodes nodes = random_nodes(3000, key);
    if (key % 4 != 0) std::ranges::fill(nodes.penalty, 0.02);
    for (double& bandwidth_Bps : nodes.bandwidth_Bps) bandwidth_Bps = 1e5 + 9e5 * random.uniform();
    nodes.capacity_Bps = 1e7;
    const std::uint32_t together = std::array{1U, 1U, 3U, 8U, 100U}[key % 5];
    Transfers transfers;
    double start_s = 1;
    for (std::uint32_t node = 0; node < nodes.latency.size(); ++node) {
      const double load = std::array{8.0, 0.2, 0.9, 0.1, 3.0, 0.4}[node / 500];
      if (node % together == 0) start_s += together * 1e5 / load * random.uniform();
      const std::uint64_t bytes = 500'000'000'000 * (key % 3 == 0 ? random.below(3) : 1);
      transfers.add(duration_from_seconds(start_s) - nodes.latency[node], bytes, node);
    }
    std::vector<VirtualTime> expected(transfers.node.size()), arrivals(expected.size());
    for (const Arrival& arrival : run(nodes.star(), transfers)) expected[arrival.id] = arrival.time;
    FluidStar star = nodes.star();
    for (int batch = 0; batch < 2; ++batch) {  // The first must leave all slots idle.
      ASSERT_TRUE(star.carry(transfers.batch(), kNever, arrivals));
      EXPECT_TRUE(arrivals == expected) << key;
    }
  }
}

TEST(LoadBound, CountsTransfersThatOverlapAlsoAcrossTheEndOfItsRing) {
  for (std::uint64_t begin_ns = 0; begin_ns < 300; ++begin_ns)
    for (const std::uint64_t length_ns : {9U, 10U, 40U, 1000U}) {
      LoadBound load{10, 1000, 1};
      const bool fits = load.add(begin_ns, begin_ns + length_ns, 6) && load.add(begin_ns + 10, begin_ns + 20, 6);
      EXPECT_EQ(fits && load.leaves_room(), length_ns < 10) << begin_ns << " " << length_ns;
    }
}

TEST(FluidStar, CarryRefusesTransfersThatOnlySharingMakesEndless) {
  FluidStar star = Nodes{1, {1s, 1s}, {1, 1}, {1, 1}}.star();
  Transfers transfers;
  for (const std::uint32_t node : {0U, 1U}) transfers.add(0s, 6'000'000'000, node);  // 190 years each
  std::vector<VirtualTime> arrivals(2);
  EXPECT_FALSE(star.carry(transfers.batch(), kNever, arrivals));
  transfers.bytes = {1, 2};
  EXPECT_TRUE(star.carry(transfers.batch(), kNever, arrivals));
  EXPECT_THAT(arrivals, ElementsAre(at(3s), at(4s)));
}

TEST(FluidStar, CarryRefusesEndlessTransfers) {
  FluidStar star = Nodes{1e9, {1s, 1s}, {1e-300, 1e9}, {1, 1}}.star();
  Transfers never, soon;
  never.add(0s, 1000, 0);
  never.add(0s, 1000, 1);
  soon.add(0s, 1000, 1);
  std::vector<VirtualTime> arrivals(2);
  EXPECT_FALSE(star.carry(never.batch(), kNever, arrivals));
  EXPECT_EQ(star.next_event(), kNever);
  EXPECT_TRUE(star.carry(soon.batch(), kNever, std::span{arrivals}.first(1)));
  EXPECT_EQ(arrivals[0], at(1s + 1us));
}

TEST(FluidStar, EndlessTransfersNeverArrive) {
  Nodes nodes{1e9, {1s, Duration::max()}, {1e-300, 1e9}, {1, 1}};
  Transfers transfers;
  transfers.add(0s, 1000, 0);
  transfers.add(0s, 1000, 1);
  EXPECT_THAT(run(nodes.star(), transfers), IsEmpty());
}

TEST(FluidStar, AssertsItsPreconditions) {
  TransferTable table;
  FluidStar star = two_nodes().star().make_idle_copy(table);
  std::vector<Arrival> arrivals;
  star.advance(at(1s), arrivals);
  Transfers late, nowhere;
  late.add(1s - 11ms, 1, 0);
  nowhere.add(1s, 1, 2);
  EXPECT_DEATH(star.submit(late.singles(), Direction::to_node), "settled");
  EXPECT_DEATH(star.submit(nowhere.singles(), Direction::to_node), "node");
  EXPECT_DEATH(star.advance(at(999ms), arrivals), "back");
}

}  // namespace
}  // namespace stakemine::network::fluid_star_test

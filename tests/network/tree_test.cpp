// SPDX-License-Identifier: Apache-2.0
#include "stakemine/core/random.hpp"

#include "network/star.hpp"
#include "network/tree/tree_hops.hpp"
#include "network/tree/tree_network.hpp"
#include "support/reference/plain_tree.hpp"

#include <cmath>
#include <numeric>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace stakemine::network::tree_test {
namespace {

using reference::kNoTime;
using reference::PlainNode;
using testing::ElementsAre;

std::vector<std::uint32_t> sizes_of(const TreeOptions& options, const std::vector<std::uint64_t>& miners) {
  const TreeShape shape{options, miners};
  std::vector<std::uint32_t> sizes;
  for (std::uint32_t level = 1; level <= shape.levels(); ++level) sizes.push_back(shape.size_of(level));
  return sizes;
}

TEST(TreeShape, AddsLevelsWhileTheHighestExceedsTheFanIn) {
  EXPECT_THAT(sizes_of({}, {1000}), ElementsAre(1));
  EXPECT_THAT(sizes_of({.aggregators = 25}, {1000}), ElementsAre(25));
  EXPECT_THAT(sizes_of({.fan_in = 10}, {1000}), ElementsAre(100, 10));
  EXPECT_THAT(sizes_of({.fan_in = 10}, {1001}), ElementsAre(101, 11, 2));
  EXPECT_THAT(sizes_of({.aggregators = 25, .fan_in = 4}, {1000}), ElementsAre(25, 7, 2));
}

TEST(TreeShape, GivesEachRegionItsOwnLowestAggregators) {
  const TreeShape shape{{.aggregators = 3, .fan_in = 4}, std::vector<std::uint64_t>{7, 0, 2}};
  EXPECT_EQ(shape.aggregators(), 3U + 2 + 2);
  EXPECT_EQ(shape.region_of(2), 0U);
  EXPECT_EQ(shape.region_of(3), 2U);
  EXPECT_EQ(shape.region_of(5), std::nullopt);
  std::vector<std::uint32_t> of_miners, of_aggregators;
  for (std::uint32_t i = 0; i < 7; ++i) {
    of_miners.push_back(shape.parent_of_miner(0, i));
    of_aggregators.push_back(shape.parent_of(i));
  }
  EXPECT_THAT(of_miners, ElementsAre(0, 0, 0, 1, 1, 2, 2));
  EXPECT_THAT(of_aggregators, ElementsAre(5, 5, 5, 6, 6, 7, 7));
  EXPECT_EQ(shape.children_in(1).fewest, 1U);
  EXPECT_EQ(shape.children_in(1).most, 3U);
}

TEST(TreeHops, FreeLinksAndRepeatedBatchesHaveTheTimesOfANewStar) {
  constexpr std::uint32_t kMiners = 100;
  KeyedRandom random{1, Purpose::test};
  for (const double parent_bps : {1e9, 1e12}) {
    std::vector<double> latency_s, bandwidth_bps;
    HopTransfers transfers;
    for (std::uint32_t miner = 0; miner < kMiners; ++miner) {
      latency_s.push_back(random.uniform());
      bandwidth_bps.push_back(1e6 + 1e8 * random.uniform());
      transfers.children.push_back(miner);
      transfers.starts.emplace_back(duration_from_seconds(random.uniform()));
      transfers.bytes.push_back(random.below(10'000'000'000'000));  // A nanosecond is then near the last bit.
    }
    const TreeSetup setup{.options = {.bandwidth_bps = parent_bps, .latency_s = 0},
                          .miners = {.latency_s = latency_s, .bandwidth_bps = bandwidth_bps}};
    const TreeShape shape{setup.options, std::vector<std::uint64_t>{kMiners}};
    TreeHops hops{setup, shape, std::vector<std::uint32_t>(kMiners)};
    Star::Options star;
    star.tcp.reset();
    star.hub.bandwidth_bps = parent_bps;
    for (int round = 0; round < 12; ++round) {
      for (VirtualTime& start : transfers.starts) start = later(start, Duration{1'234'567'890'123});
      if (round == 3) transfers.bytes[5] /= 2;
      if (round == 6) transfers.starts[5] += Duration{1000};
      if (round == 9) transfers.starts[5] = kNever;
      const TransferBatch batch{.direction = Direction::to_hub,
                                .nodes = transfers.children,
                                .starts = transfers.starts,
                                .bytes = transfers.bytes};
      std::vector<VirtualTime> expected(kMiners);
      ASSERT_TRUE(Star{star}.build(setup.miners)->carry(batch, kNever, expected));
      ASSERT_TRUE(hops.carry(Direction::to_hub, transfers, {}));
      EXPECT_TRUE(transfers.arrivals == expected) << parent_bps << " bit/s, round " << round;
    }
  }
}

// A small tree with random links and faults, both as a TreeSetup and as plain nodes.
class RandomTree {
 public:
  explicit RandomTree(std::uint64_t seed) : random_(seed, Purpose::bootstrap) {
    draw_options();
    draw_regions();
    draw_miners();
    add_aggregators();
    draw_outages();
  }

  // Carries one round both ways, and returns the number of updates that have arrived.
  std::size_t compare(TreeNetwork& network, double start_s) {
    reference::PlainTree tree = with_moves(start_s);
    std::vector<std::uint32_t> miners;
    std::vector<std::uint64_t> bytes;
    for (std::uint32_t miner = 0; miner < latency_s_.size(); ++miner) {
      PlainNode& node = tree.nodes[1 + miner];
      node.takes_part = miner == 0 || !one_in(6);
      node.compute = one_in(25) ? kNoTime : between(0.01, 1);
      node.shard_bytes = random_.below(100'000);
      if (!node.takes_part) continue;
      miners.push_back(miner);
      bytes.push_back(tree.model_bytes + node.shard_bytes);
    }
    const reference::PlainRound expected{tree, start_s};

    const std::uint64_t to_hub_before = network.traffic().bytes_to_hub;
    const std::vector<VirtualTime> start{VirtualTime{duration_from_seconds(start_s)}};
    std::vector<VirtualTime> times(miners.size()), arrivals(miners.size());
    network.begin_round({tree.model_bytes, tree.result_bytes});
    EXPECT_TRUE(network.carry({Direction::to_node, miners, start, bytes}, kNever, times));
    for (std::size_t i = 0; i < miners.size(); ++i) {
      const long double compute_s = tree.nodes[1 + miners[i]].compute;
      times[i] = compute_s == kNoTime ? kNever : later(times[i], duration_from_seconds(static_cast<double>(compute_s)));
    }
    bytes.assign(miners.size(), tree.update_bytes);
    EXPECT_TRUE(network.carry({Direction::to_hub, miners, times, bytes}, kNever, arrivals));

    std::size_t arrived = 0;
    for (std::size_t i = 0; i < miners.size(); ++i) {
      const long double expected_s = expected.arrival[1 + miners[i]];
      EXPECT_EQ(arrivals[i] == kNever, expected_s == kNoTime) << "miner " << miners[i];
      if (arrivals[i] == kNever) continue;
      EXPECT_NEAR(seconds(arrivals[i]), static_cast<double>(expected_s), 1e-7) << "miner " << miners[i];
      ++arrived;
    }
    EXPECT_EQ(network.completes_request() || network.request_ends_at() != kNever, expected.is_complete);
    EXPECT_EQ(network.round_traffic().messages, expected.messages);
    EXPECT_GE(network.round_traffic().bytes, expected.bytes);
    EXPECT_LE(network.round_traffic().bytes, expected.sent_bytes);
    EXPECT_GE(network.traffic().bytes_to_hub - to_hub_before, expected.bytes_to_hub);
    EXPECT_LE(network.traffic().bytes_to_hub - to_hub_before, expected.sent_bytes_to_hub);
    return arrived;
  }

  TreeSetup setup;

 private:
  double between(double low, double high) { return low * std::pow(high / low, random_.uniform()); }
  bool one_in(std::uint64_t count) { return random_.below(count) == 0; }

  void draw_options() {
    TreeOptions& options = setup.options;
    if (one_in(2)) options.aggregators = 1 + random_.below(6);
    if (!one_in(3)) options.fan_in = 2 + random_.below(3);
    if (one_in(2)) options.wait_s = between(0.3, 3);
    options.bandwidth_bps = between(2e6, 1e8);
    options.latency_s = between(1e-3, 0.05);
    setup.hub = {.upload_bps = between(2e6, 1e8), .download_bps = between(2e6, 1e8)};
    if (one_in(2)) setup.deadline = duration_from_seconds(between(2, 10));
    plain_.has_cutoffs = setup.deadline && !options.wait_s;
    if (one_in(3)) quorum_ = between(0.4, 1);
    setup.required = [this](std::uint64_t count) {
      return static_cast<std::uint64_t>(std::ceil(quorum_ * static_cast<double>(count)));
    };
    plain_.model_bytes = 1 + random_.below(200'000);
    plain_.update_bytes = 1 + random_.below(100'000);
    plain_.result_bytes = 1 + random_.below(200'000);
  }

  void draw_regions() {
    const std::size_t count = 1 + random_.below(3);
    has_borders_ = count > 1 && one_in(2);
    RegionMatrix::Rows latency_s(count), limit_bps(count);
    plain_.latency.resize(count);
    plain_.limit.resize(count);
    for (std::size_t from = 0; from < count; ++from) {
      RegionConfig& region = regions_.regions.emplace_back();
      region.name = std::to_string(from);
      if (has_borders_ && !one_in(3)) region.uplink_bps = between(2e6, 2e7);
      if (has_borders_ && !one_in(3)) region.downlink_bps = between(2e6, 2e7);
      plain_.uplink.push_back(region.uplink_bps ? *region.uplink_bps / 8 : kNoTime);
      plain_.downlink.push_back(region.downlink_bps ? *region.downlink_bps / 8 : kNoTime);
      for (std::size_t to = 0; to < count; ++to) {
        plain_.latency[from].push_back(latency_s[from].emplace_back(count > 1 ? between(1e-3, 0.1) : 0));
        plain_.limit[from].push_back(limit_bps[from].emplace_back(count > 1 ? between(5e6, 1e9) : 1e30) / 8);
      }
    }
    const std::size_t home = random_.below(count);
    regions_.hub.region = std::to_string(home);
    regions_.latency_s = latency_s;
    regions_.bandwidth_bps = RegionMatrix{limit_bps};
    if (count > 1) setup.regions = &regions_;
    plain_.nodes.push_back({.region = home,
                            .out = setup.hub.from_hub_bps() / 8,
                            .in = setup.hub.to_hub_bps() / 8,
                            .wait = setup.deadline ? seconds(*setup.deadline) : kNoTime});
  }

  void draw_miners() {
    for (std::uint64_t left = 1 + random_.below(20); left > 0; --left)
      plain_.nodes.push_back({.region = place_.emplace_back(random_.below(regions_.regions.size())),
                              .is_miner = true,
                              .out = upload_bps_.emplace_back(between(2e6, 1e8)) / 8,
                              .in = download_bps_.emplace_back(between(2e6, 1e8)) / 8,
                              .latency = latency_s_.emplace_back(between(1e-3, 0.1))});
    setup.miners = {
        .latency_s = latency_s_, .bandwidth_bps = download_bps_, .upload_bps = upload_bps_, .place = place_};
  }

  // Adds `count` parents for these children to the highest level.
  void add_parents(std::size_t count, const std::vector<std::size_t>& children, std::size_t region) {
    const TreeOptions& options = setup.options;
    for (std::size_t i = 0; i < children.size(); ++i)
      plain_.nodes[children[i]].parent = plain_.nodes.size() + i * count / children.size();
    for (std::size_t i = 0; i < count; ++i) {
      levels_.back().push_back(plain_.nodes.size());
      plain_.nodes.push_back({.region = region,
                              .out = *options.bandwidth_bps / 8,
                              .in = *options.bandwidth_bps / 8,
                              .latency = *options.latency_s,
                              .wait = options.wait_s ? static_cast<double>(levels_.size()) * *options.wait_s : kNoTime,
                              .quorum = levels_.size() == 1 ? quorum_ : 1});
    }
  }

  void add_aggregators() {
    const std::size_t fan_in = setup.options.fan_in.value_or(1000);
    levels_.emplace_back();
    for (std::size_t region = 0; region < regions_.regions.size(); ++region) {
      std::vector<std::size_t> miners;
      for (std::size_t miner = 0; miner < place_.size(); ++miner)
        if (place_[miner] == region) miners.push_back(1 + miner);
      const std::size_t wanted = setup.options.aggregators.value_or((miners.size() + fan_in - 1) / fan_in);
      add_parents(std::min(wanted, miners.size()), miners, region);
    }
    while (levels_.back().size() > fan_in) {
      const std::vector<std::size_t> highest = levels_.back();
      levels_.emplace_back();
      add_parents((highest.size() + fan_in - 1) / fan_in, highest, plain_.nodes[0].region);
    }
  }

  // Miners that have moved across a border share it only with their own level, which the plain version does not know.
  void draw_outages() {
    const std::size_t first = 1 + place_.size();
    leaves_.resize(plain_.nodes.size());
    const bool has_outages = one_in(2);
    for (std::size_t node = first; has_outages && node < plain_.nodes.size(); ++node) {
      if (!one_in(3)) continue;
      const double from_s = (one_in(2) ? 0 : 19) + between(0.1, 4), until_s = from_s + between(0.1, 30);
      plain_.nodes[node].down_from = from_s;
      plain_.nodes[node].down_until = until_s;
      leaves_[node] = !has_borders_ && !one_in(3);
      const auto& processes = OutageProcess::family();
      setup.churn.push_back(
          {.process = {processes.members().at(processes.index_of("window")),
                       std::make_shared<WindowOutage::Options>(WindowOutage::Options{from_s, until_s})},
           .effect = leaves_[node] ? WhenDown::leave : WhenDown::crash,
           .groups = {},
           .aggregators = std::vector{static_cast<std::uint32_t>(node - first)}});
    }
  }

  [[nodiscard]] reference::PlainTree with_moves(double now_s) const {
    const auto has_left = [&](std::size_t node) {
      return leaves_[node] && plain_.nodes[node].down_from <= now_s && now_s < plain_.nodes[node].down_until;
    };
    reference::PlainTree tree = plain_;
    for (const std::vector<std::size_t>& level : levels_)
      for (std::size_t i = 0; i < level.size(); ++i) {
        std::size_t next = i;
        while (next < i + level.size() && has_left(level[next % level.size()])) ++next;
        for (std::size_t child = 1; child < tree.nodes.size(); ++child)
          if (plain_.nodes[child].parent == level[i]) tree.nodes[child].parent = level[next % level.size()];
      }
    return tree;
  }

  KeyedRandom random_;
  reference::PlainTree plain_;
  Regions::Options regions_;
  std::vector<double> latency_s_, download_bps_, upload_bps_;
  std::vector<std::uint32_t> place_;
  std::vector<std::vector<std::size_t>> levels_;
  std::vector<bool> leaves_;
  double quorum_ = 1;
  bool has_borders_ = false;
};

TEST(TreeNetwork, AgreesWithAPlainSimulationOfSingleMessages) {
  std::size_t arrived = 0, complete = 0, rounds = 0;
  for (std::uint64_t seed = 0; seed < 400 && !HasFailure(); ++seed) {
    RandomTree tree{seed};
    TreeNetwork network{tree.setup};
    for (const double start_s : {0.0, 20.0}) {
      SCOPED_TRACE(testing::Message{} << "seed " << seed << " at " << start_s);
      arrived += tree.compare(network, start_s);
      complete += network.completes_request() ? 1 : 0;
      ++rounds;
    }
  }
  EXPECT_GT(arrived, 3 * rounds);
  EXPECT_GT(complete, rounds / 4);
  EXPECT_LT(complete, 3 * rounds / 4);
}

}  // namespace
}  // namespace stakemine::network::tree_test

// SPDX-License-Identifier: Apache-2.0
#include "stakemine/core/random.hpp"

#include "network/sharing/flow_batch.hpp"
#include "network/sharing/lane_traffic.hpp"
#include "network/sharing/shared_routes.hpp"

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <deque>
#include <memory>
#include <vector>

#include <gtest/gtest.h>

namespace stakemine::network::shared_links_test {
namespace {

enum class Shape { tree, any };

// Lanes over random routes, each with a link of its own, and flows on them. Odd seeds have many equal numbers.
class RandomFlows {
 public:
  RandomFlows(std::uint64_t seed, Shape shape, std::size_t lane_count) : seed_(seed), random_(seed, Purpose::test) {
    std::vector<std::vector<ResourceUse>> paths(1 + random_.below(12));
    for (std::uint32_t link = 0; link < paths.size(); ++link) {
      if (link > 0) paths[link] = paths[random_.below(link)];
      paths[link].push_back({link, 1});
      capacities.push_back(random_.below(8) == 0 ? 1e14 : draw(1e6));
    }
    for (std::size_t path = 0; shape == Shape::any && path < paths.size(); ++path) {
      paths[path].clear();
      for (std::uint32_t link = 0; link < paths.size(); ++link)
        if (random_.below(3) == 0) paths[path].push_back({link, random_.below(8) == 0 ? 2.0 : 1.0});
    }
    routes_.resize(lane_count);
    for (std::vector<ResourceUse>& route : routes_) {
      route = paths[random_.below(paths.size())];
      route.push_back({static_cast<std::uint32_t>(capacities.size()), 1});
      capacities.push_back(seed % 5 == 0 ? 1e14 : draw(1e5));
      if (direction() == Direction::to_hub) std::ranges::reverse(route);
      lanes.push_back({.bound = random_.below(4) == 0 ? draw(1e5) : 1e30, .penalty = draw(1e-4), .uses = route});
    }
  }

  [[nodiscard]] Direction direction() const { return seed_ % 3 == 0 ? Direction::to_hub : Direction::to_node; }

  // Each uses one of the first lanes, by chance.
  void add_flows(std::uint32_t count, std::size_t among) {
    for (std::uint32_t i = 0; i < count; ++i) {
      const auto lane = static_cast<std::uint32_t>(random_.below(among));
      flows.push_back({.begins = VirtualTime{duration_from_seconds(draw(1e-2))},
                       .source = i,
                       .handle = i,
                       .lane = lane,
                       .activity = lanes[lane]});
      flows.back().activity.work = random_.below(20) == 0 ? 0 : draw(1e4);
    }
  }

  [[nodiscard]] std::unique_ptr<Traffic> lane_traffic() const {
    auto traffic = make_lane_traffic(capacities, lanes.size(), [this](std::size_t lane) {
      return StreamPath{lanes[lane], direction()};
    });
    EXPECT_EQ(dynamic_cast<FluidTraffic*>(traffic.get()), nullptr);
    return traffic;
  }

  void expect_times_of_general_solver(const std::vector<FlowEnd>& found) const {
    std::vector<FlowEnd> expected;
    FluidTraffic general{capacities};
    for (const Flow& flow : flows) general.add(flow);
    general.run_until(kNever, expected);
    ASSERT_EQ(found.size(), expected.size()) << "seed " << seed_;
    const std::vector<VirtualTime> times = by_handle(found);
    for (const FlowEnd& end : expected)
      ASSERT_NEAR(seconds(times[end.handle]), seconds(end.time), 1.5e-9) << "seed " << seed_;
  }

  [[nodiscard]] std::vector<VirtualTime> by_handle(const std::vector<FlowEnd>& ended) const {
    std::vector<VirtualTime> times(flows.size(), kNever);
    for (const FlowEnd& end : ended) times[end.handle] = end.time;
    return times;
  }

  std::vector<double> capacities;
  std::vector<Activity> lanes;
  std::vector<Flow> flows;

 private:
  double draw(double least) {
    return least * std::pow(10, seed_ % 2 == 1 ? static_cast<double>(random_.below(3)) : 3 * random_.uniform());
  }

  std::uint64_t seed_;
  KeyedRandom random_;
  std::vector<std::vector<ResourceUse>> routes_;
};

class SharedLinksOf : public testing::TestWithParam<Shape> {};
INSTANTIATE_TEST_SUITE_P(Shapes, SharedLinksOf, testing::Values(Shape::tree, Shape::any),
                         [](const auto& shape) { return shape.param == Shape::tree ? "Tree" : "Any"; });

TEST_P(SharedLinksOf, ABatchHasTheTimesOfTheGeneralSolver) {
  for (std::uint64_t seed = 0; seed < 600; ++seed) {
    RandomFlows random{seed, GetParam(), 200};
    random.add_flows(static_cast<std::uint32_t>(1 + seed % 120), 200);
    std::vector<FlowEnd> found;
    ASSERT_TRUE(finish_on_shared_links({random.capacities, random.flows, random.direction()}, {}, found));
    random.expect_times_of_general_solver(found);
  }
}

TEST(LargeBatch, HasInEachBranchTheTimesOfThatBranchAlone) {
  constexpr std::uint32_t kTrees = 90, kFlowsOfTree = 100;
  std::deque<RandomFlows> trees;
  std::deque<std::vector<ResourceUse>> routes;
  std::vector<double> capacities;
  std::vector<Flow> flows;
  for (std::uint64_t tree = 0; tree < kTrees; ++tree) {
    trees.emplace_back(3 * tree + 1, Shape::tree, 200).add_flows(kFlowsOfTree, 200);
    for (Flow flow : trees.back().flows) {
      for (ResourceUse& use : routes.emplace_back(flow.activity.uses.begin(), flow.activity.uses.end()))
        use.resource += static_cast<std::uint32_t>(capacities.size());
      flow.activity.uses = routes.back();
      flows.push_back(flow);
    }
    capacities.insert(capacities.end(), trees.back().capacities.begin(), trees.back().capacities.end());
  }
  std::vector<FlowEnd> found;
  ASSERT_TRUE(finish_on_shared_links({capacities, flows}, {}, found));
  ASSERT_EQ(found.size(), flows.size());
  for (auto first = found.begin(); const RandomFlows& tree : trees) {
    tree.expect_times_of_general_solver({first, first + kFlowsOfTree});
    first += kFlowsOfTree;
  }
}

TEST_P(SharedLinksOf, SingleFlowsHaveTheTimesOfTheGeneralSolver) {
  for (std::uint64_t seed = 0; seed < 300; ++seed) {
    RandomFlows random{seed, GetParam(), 2 * kMinSharedStreams};
    random.add_flows(120, 1 + seed % 100);
    const auto traffic = random.lane_traffic();
    for (const Flow& flow : random.flows) traffic->add(flow);
    std::vector<FlowEnd> found;
    traffic->run_until(kNever, found);
    random.expect_times_of_general_solver(found);
  }
}

TEST_P(SharedLinksOf, StepsCheckpointsAndRewindsChangeNoBit) {
  for (std::uint64_t seed = 0; seed < 20; ++seed) {
    RandomFlows random{seed, GetParam(), 2 * kMinSharedStreams};
    random.add_flows(120, 60);
    auto traffic = random.lane_traffic();
    for (const Flow& flow : random.flows) traffic->add(flow);
    std::vector<FlowEnd> whole, in_steps;
    traffic->run_until(kNever, whole);
    traffic->rewind();
    std::for_each(random.flows.rbegin(), random.flows.rend(), [&](const Flow& flow) { traffic->add(flow); });
    for (const double until_s : {0.05, 0.3, 1.0, 4.0}) {
      traffic->run_until(VirtualTime{duration_from_seconds(until_s)}, in_steps);
      Archive writing;
      traffic->serialize(writing, nullptr);
      Archive reading{writing.bytes()};
      traffic = random.lane_traffic();
      traffic->serialize(reading, nullptr);
      reading.finish();
    }
    traffic->run_until(kNever, in_steps);
    EXPECT_EQ(random.by_handle(in_steps), random.by_handle(whole)) << "seed " << seed;
  }
}

TEST(SharedLinks, ACancelledFlowLeavesItsShareToTheOthers) {
  const std::vector<double> capacities{100};
  const std::vector<ResourceUse> route{{0, 1}};
  const std::vector<Flow> flows{{.handle = 0, .activity = {.work = 1000, .uses = route}},
                                {.handle = 1, .activity = {.work = 300, .uses = route}}};
  const std::vector<VirtualTime> cancelled{VirtualTime{duration_from_seconds(2)}, kNever};
  std::vector<FlowEnd> ended;
  ASSERT_TRUE(finish_on_shared_links({capacities, flows}, cancelled, ended));
  ASSERT_EQ(ended.size(), 1U);
  EXPECT_EQ(ended.front().handle, 1U);
  EXPECT_EQ(seconds(ended.front().time), 4);  // 100 bytes in the first two seconds, and 200 in the next two
}

TEST(SharedRoutes, FormNoTreeIfTheyMeetAgain) {
  const std::vector<double> capacities{1, 1, 1};
  const std::vector<ResourceUse> left{{0, 1}, {2, 1}}, right{{1, 1}, {2, 1}};
  const auto form_tree = [&](Direction direction) {
    const auto path_of = [&](std::size_t stream) { return StreamPath{{.uses = stream < 2 ? left : right}, direction}; };
    return find_shared_routes(capacities, 4, path_of).value().form_tree();
  };
  EXPECT_FALSE(form_tree(Direction::to_node));
  EXPECT_TRUE(form_tree(Direction::to_hub));
}

TEST(SharedLinks, UnusedResourcesChangeNoBit) {
  RandomFlows random{2, Shape::any, 4000};
  random.add_flows(30, 4000);
  std::vector<FlowEnd> found, expected;
  finish_flows({random.capacities, random.flows}, found);
  FluidTraffic general{random.capacities};
  for (const Flow& flow : random.flows) general.add(flow);
  general.run_until(kNever, expected);
  EXPECT_EQ(random.by_handle(found), random.by_handle(expected));
}

}  // namespace
}  // namespace stakemine::network::shared_links_test

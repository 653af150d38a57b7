// SPDX-License-Identifier: Apache-2.0
#include "network/link_tree.hpp"

#include "stakemine/core/random.hpp"

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <vector>

#include <gtest/gtest.h>

namespace stakemine::network {
namespace {

// Flows from the hub over a random tree, each with a link of its own. Odd seeds have many equal numbers.
struct FlowsOnTree {
  FlowsOnTree(std::uint64_t seed, Direction direction) {
    KeyedRandom random{seed, Purpose::test};
    const auto draw = [&](double least) {
      return least * std::pow(10, seed % 2 == 1 ? static_cast<double>(random.below(3)) : 3 * random.uniform());
    };
    std::vector<std::vector<ResourceUse>> paths(1 + random.below(12));
    for (std::uint32_t link = 0; link < paths.size(); ++link) {
      if (link > 0) paths[link] = paths[random.below(link)];
      paths[link].push_back({link, 1});
      capacities.push_back(random.below(8) == 0 ? 1e14 : draw(1e6));
    }
    routes.resize(1 + random.below(120));
    for (std::uint32_t i = 0; i < routes.size(); ++i) {
      routes[i] = paths[random.below(paths.size())];
      routes[i].push_back({static_cast<std::uint32_t>(capacities.size()), 1});
      capacities.push_back(seed % 5 == 0 ? 1e14 : draw(1e5));
      if (direction == Direction::to_hub) std::ranges::reverse(routes[i]);
      flows.push_back({.begins = VirtualTime{duration_from_seconds(draw(1e-2))},
                       .source = i,
                       .handle = i,
                       .activity = {.work = random.below(20) == 0 ? 0 : draw(1e4),
                                    .bound = i % 4 == 0 ? draw(1e5) : 1e30,
                                    .penalty = draw(1e-4),
                                    .uses = routes[i]}});
    }
  }

  std::vector<double> capacities;
  std::vector<std::vector<ResourceUse>> routes;
  std::vector<Flow> flows;
};

TEST(SolverForTrees, GivesTheTimesOfTheGeneralSolver) {
  for (std::uint64_t seed = 0; seed < 600; ++seed) {
    const Direction direction = seed % 3 == 0 ? Direction::to_hub : Direction::to_node;
    const FlowsOnTree tree{seed, direction};
    std::vector<FlowEnd> found, expected;
    ASSERT_TRUE(finish_on_tree(tree.capacities, tree.flows, direction, found));
    FluidTraffic general{tree.capacities};
    for (const Flow& flow : tree.flows) general.add(flow);
    general.run_until(kNever, expected);
    ASSERT_EQ(found.size(), expected.size());
    for (const FlowEnd& end : expected)
      ASSERT_NEAR(seconds(found[end.handle].time), seconds(end.time), 1.5e-9) << "seed " << seed;
  }
}

TEST(SolverForTrees, DeclinesRoutesThatMeetAgain) {
  const std::vector<double> capacities{1, 1, 1};
  const std::vector<ResourceUse> left{{0, 1}, {2, 1}}, right{{1, 1}, {2, 1}};
  std::vector<Flow> flows;
  for (const auto* route : {&left, &left, &right, &right})
    flows.push_back({.activity = {.work = 1, .bound = 1, .penalty = 1, .uses = *route}});
  std::vector<FlowEnd> ended;
  EXPECT_FALSE(finish_on_tree(capacities, flows, Direction::to_node, ended));
  EXPECT_TRUE(ended.empty());
}

}  // namespace

}  // namespace stakemine::network

// SPDX-License-Identifier: Apache-2.0
// A user's own actors on the links of a config: a message gets its right time, or an error.
#include "stakemine/core/error.hpp"
#include "stakemine/engine/runtime.hpp"
#include "stakemine/protocol/network_transport.hpp"

#include "network/star.hpp"
#include "protocol/faulty_transport.hpp"
#include "protocol/link_delay.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace stakemine::protocol::hub_route_test {
namespace {

using engine::ActorId;

enum class Path { message, batch, link_delay };

struct OneSender final : engine::ActorGroup {
  OneSender(ActorId from, ActorId to, Path chosen) : source(from), target(to), path(chosen) {}

  [[nodiscard]] engine::Guarantee guarantee() const override { return engine::Guarantee::responds_only; }
  void start(engine::Context& context) override {
    if (context.self() != source) return;
    if (path == Path::batch) {
      engine::ScatterRequest request;
      request.targets = {&target, 1};
      request.bytes = {&bytes, 1};
      context.scatter(request);
    } else {
      context.send(target, 1, {}, bytes);
    }
  }
  void receive(const engine::Message&, engine::Context& context) override { arrival = context.now(); }

  ActorId source, target;
  Path path;
  std::uint64_t bytes = 1'000'000;
  VirtualTime arrival = kNever;
};

// The actors 1 and 2 have links of 1 MB/s and 20 ms, and actor 3 has none.
double arrival_s(ActorId source, ActorId target, Path path, std::optional<double> loss = {}) {
  Population nodes;
  nodes.latency_s.assign(2, 0.02);
  nodes.bandwidth_bps.assign(2, 8e6);
  const auto links = network::Star{{.hub = {}, .link = {}, .tcp = std::nullopt}}.build(
      {.latency_s = nodes.latency_s, .bandwidth_bps = nodes.bandwidth_bps});
  NetworkTransport plain{*links};
  const std::vector<std::uint32_t> groups(2);
  const std::vector<std::string> names{"all"};
  network::FaultsConfig config;
  config.loss.rate = loss.value_or(0);
  network::MessageFaults faults{config, {.group = groups, .names = names}};
  RequestFaults tallies;
  FaultyTransport faulty{plain, faults, tallies};
  engine::Transport& transport = loss ? static_cast<engine::Transport&>(faulty) : plain;
  const LinkDelay delay{nodes};
  OneSender actors{source, target, path};
  engine::Program program;
  for (ActorId actor = 0; actor < 4; ++actor)
    program.add(1, actors, actor == source ? engine::Placement::coordinator_thread : engine::Placement::arena);
  const auto runtime =
      path == Path::link_delay ? engine::make_virtual_runtime({}, delay) : engine::make_virtual_runtime({}, transport);
  runtime->run(program);
  return seconds(actors.arrival);
}

void expect_remedy(ActorId source, ActorId target, Path path, const char* remedy) {
  for (const std::optional<double> loss : std::vector<std::optional<double>>{std::nullopt, 0.5, 1.0})
    EXPECT_THAT([&] { arrival_s(source, target, path, loss); },
                testing::ThrowsMessage<UserError>(testing::HasSubstr(remedy)));
}

TEST(HubRoute, AMessageBetweenTheHubAndANodeTakesTheTimeOfItsLink) {
  for (const Path path : {Path::message, Path::batch, Path::link_delay}) {
    EXPECT_DOUBLE_EQ(arrival_s(0, 2, path), 1.02);
    EXPECT_DOUBLE_EQ(arrival_s(2, 0, path), 1.02);
    EXPECT_DOUBLE_EQ(arrival_s(1, 3, path), 1.02);
  }
}

TEST(HubRoute, FaultsKeepTheRoutes) {
  for (const Path path : {Path::message, Path::batch}) {
    EXPECT_DOUBLE_EQ(arrival_s(0, 2, path, 1e-9), 1.02);
    EXPECT_DOUBLE_EQ(arrival_s(2, 0, path, 1e-9), 1.02);
    EXPECT_DOUBLE_EQ(arrival_s(1, 3, path, 1e-9), 1.02);
  }
  EXPECT_EQ(arrival_s(2, 0, Path::message, 1.0), seconds(kNever));
}

TEST(HubRoute, AnyOtherMessageIsRefusedWithARemedy) {
  for (const Path path : {Path::message, Path::batch, Path::link_delay}) {
    expect_remedy(1, 2, path, "(actors 1 to 2); relay the message");
    expect_remedy(0, 0, path, "use a timer");
    expect_remedy(1, 1, path, "use a timer");
    expect_remedy(0, 3, path, "a link for each node");
    expect_remedy(3, 0, path, "a link for each node");
    expect_remedy(3, 1, path, "a link for each node");
  }
}

}  // namespace
}  // namespace stakemine::protocol::hub_route_test

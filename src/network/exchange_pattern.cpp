// SPDX-License-Identifier: Apache-2.0
#include "stakemine/network/exchange_pattern.hpp"

#include "stakemine/config/description.hpp"
#include "stakemine/core/assert.hpp"

#include "config/member_calls.hpp"
#include "core/interruption.hpp"
#include "network/fluid_simulation.hpp"
#include "network/rings/describe_ring.hpp"
#include "network/rings/ring.hpp"
#include "network/rings/ring_paths.hpp"
#include "network/tree/tree.hpp"

#include <algorithm>
#include <functional>
#include <numeric>

namespace stakemine::network {
namespace {

/// Transfers between the hub and one miner each, all in one direction.
struct HubTransfers {
  double hub_Bps;
  double PeerLink::*rate;         ///< the direction of the miners' links
  std::span<const double> bytes;  ///< [miners]
  std::span<const double> start_s;
};

std::vector<double> arrivals_over_hub(const Exchange& exchange, const HubTransfers& transfers) {
  Platform platform{{}};
  const Platform::Host hub = platform.add_host(1, 1);
  const Platform::Link hub_link = platform.add_link(transfers.hub_Bps, 0, LinkSharing::shared);
  std::vector<Platform::Host> miners;
  for (const PeerLink& link : exchange.links) {
    miners.push_back(platform.add_host(1, 1));
    const Platform::Link route[] = {hub_link,
                                    platform.add_link(link.*transfers.rate, link.latency_s, LinkSharing::shared)};
    platform.add_route(hub, miners.back(), route, Symmetry::one_way);
  }
  FluidSimulation simulation{platform};
  for (std::size_t miner = 0; miner < miners.size(); ++miner)
    simulation.transfer(transfers.start_s[miner], hub, miners[miner], transfers.bytes[miner], miner);
  std::vector<double> arrivals(miners.size());
  std::vector<FluidSimulation::Completion> completions;
  for (; simulation.advance(completions); completions.clear()) {
    interruption_point();
    for (const FluidSimulation::Completion& completion : completions) arrivals[completion.tag] = completion.time_s;
  }
  return arrivals;
}

// The miners send their updates to the hub, which sends `received` back when it has all of them.
ExchangeCost through_hub(const Exchange& exchange, std::vector<double> received) {
  const std::vector<double> sent = arrivals_over_hub(exchange, {.hub_Bps = exchange.hub.download_Bps,
                                                                .rate = &PeerLink::upload_Bps,
                                                                .bytes = exchange.bytes,
                                                                .start_s = exchange.ready_s});
  const std::vector<double> complete(sent.size(), sent.empty() ? 0 : *std::ranges::max_element(sent));
  return {.finish_s = arrivals_over_hub(exchange, {.hub_Bps = exchange.hub.upload_Bps,
                                                   .rate = &PeerLink::download_Bps,
                                                   .bytes = received,
                                                   .start_s = complete}),
          .sent_bytes = {exchange.bytes.begin(), exchange.bytes.end()},
          .received_bytes = std::move(received)};
}

std::vector<std::uint32_t> all_of(std::size_t count) {
  std::vector<std::uint32_t> all(count);
  std::iota(all.begin(), all.end(), 0U);
  return all;
}

}  // namespace

const config::ObjectDescription& AllGather::Options::description() {
  static const auto described =
      config::Description<Options>("all_gather", "Each miner gets all others' updates.")
          .field("ring", &Options::ring,
                 "Whether miners pass the updates around a ring, in n − 1 steps, and use no store. Default: false.")
          .field("handshake", &Options::handshake, kHandshakeText)
          .check([](const Options& options, const config::ReportError& report_error) {
            if (options.handshake.value_or(false) && !options.ring.value_or(false))
              report_error("handshake", R"(is only for rings; add "ring": true, or remove it)");
          });
  return described;
}

const config::ObjectDescription& AllReduce::Options::description() {
  static const auto described =
      config::Description<Options>("all_reduce", "Miners add up their updates in a ring.")
          .field("handshake", &Options::handshake, kHandshakeText)
          .field("all_to_all", &Options::all_to_all,
                 "Whether each miner exchanges slices with all others at once, as in hivemind, instead of passing them "
                 "around the ring. The streams share the links, but TCP's window and the bandwidth between two regions "
                 "limit each stream separately. Default: false.");
  return described;
}

const config::Family<ExchangePattern>& ExchangePattern::family() {
  using config::member;
  static const config::Family<ExchangePattern> all{
      "exchange",
      "How updates travel.",
      {
          member<HubExchange, ExchangePattern>("hub",
                                               "Miners send updates to the coordinator, which sends the model back.",
                                               "McMahan et al. 2017, arXiv:1602.05629"),
          member<AllGather, ExchangePattern>(
              "all_gather", "Miners put updates into a store; when all are there, each fetches all others'.",
              "Sarfi et al. 2025, arXiv:2508.15706"),
          member<AllReduce, ExchangePattern>("all_reduce", "Miners add up their updates in a ring.",
                                             "Patarasuk and Yuan 2009, doi:10.1016/j.jpdc.2008.09.002"),
          member<Gossip, ExchangePattern>(
              "gossip",
              "Miners average their models in groups. Models are averaged whole and uncompressed, and an absent miner "
              "keeps its own model. Attacks apply to the attacker's update, which here is the difference between its "
              "model after and before training.",
              "Ryabinin et al. 2021, arXiv:2103.03239"),
          member<TreeExchange, ExchangePattern>(
              "tree", "Aggregators between the coordinator and the miners pass the model on, and combine updates.",
              "Bonawitz et al. 2019, arXiv:1902.01046, section 4.4"),
      }};
  return all;
}

ExchangeCost ExchangePattern::cost(const Exchange& exchange) const {
  STAKEMINE_ASSERT(exchange.links.size() == exchange.bytes.size() && exchange.links.size() == exchange.ready_s.size());
  return config::call_member(*this, [&] { return do_cost(exchange); });
}

ExchangeCost HubExchange::do_cost(const Exchange& exchange) const {
  return through_hub(exchange, std::vector<double>(exchange.links.size(), exchange.model_bytes));
}

ExchangeCost AllGather::do_cost(const Exchange& exchange) const {
  if (const auto rules = ring_rules()) return cost_of_ring(exchange, *rules);
  const double total = std::accumulate(exchange.bytes.begin(), exchange.bytes.end(), 0.0);
  std::vector<double> others(exchange.bytes.begin(), exchange.bytes.end());
  for (double& bytes : others) bytes = total - bytes;
  return through_hub(exchange, std::move(others));
}

ExchangeCost AllReduce::do_cost(const Exchange& exchange) const {
  return cost_of_ring(exchange, *ring_rules());
}

ExchangeCost Gossip::do_cost(const Exchange& exchange) const {
  const std::vector<std::uint32_t> miners = all_of(exchange.links.size());
  if (options_.formation == GossipFormation::random)
    return cost_of_rings(exchange, random_groups(miners, options_.size), *ring_rules());
  std::vector<std::uint64_t> places(exchange.places.begin(), exchange.places.end());
  if (places.empty()) places.assign(miners.begin(), miners.end());
  return cost_of_rings(exchange, grid_groups(miners, places, options_, exchange.round), *ring_rules());
}

std::vector<double> ring_times(std::span<const double> piece_s, std::span<const double> ready_s) {
  const std::size_t count = piece_s.size();
  STAKEMINE_ASSERT(count >= 2 && ready_s.size() == count);
  // Node i is at i + 1, and at 0 is a copy of the last one.
  std::vector<double> now(count + 1), next(count + 1);
  for (std::size_t i = 0; i < count; ++i) now[i + 1] = ready_s[(i + count - 1) % count] + piece_s[i];
  if (std::adjacent_find(piece_s.begin(), piece_s.end(), std::not_equal_to<>{}) == piece_s.end()) {
    // The latest piece passes every node, and none overtakes it. Adding step by step gives the bits of the loop below.
    double last_s = *std::max_element(now.begin() + 1, now.end());
    for (std::size_t step = 1; step < 2 * (count - 1); ++step) last_s += piece_s.front();
    next.assign(count, last_s);
    return next;
  }
  if (count >= kLeastNodesOfClosedForm) {
    std::vector<double> departs_s(count);
    std::rotate_copy(ready_s.begin(), ready_s.end() - 1, ready_s.end(), departs_s.begin());
    return longest_ring_paths(piece_s, departs_s, 2 * (count - 1));
  }
  for (std::size_t step = 1; step < 2 * (count - 1); ++step) {
    interruption_point();
    now[0] = now[count];
    const double *const before = now.data(), *const piece = piece_s.data();
    double* const after = next.data() + 1;
    for (std::size_t i = 0; i < count; ++i)
      after[i] = (before[i] > before[i + 1] ? before[i] : before[i + 1]) + piece[i];
    now.swap(next);
  }
  return {now.begin() + 1, now.end()};
}

}  // namespace stakemine::network

// SPDX-License-Identifier: Apache-2.0
#include "network/rings/ring.hpp"

#include "core/interruption.hpp"
#include "network/rings/piece_hop.hpp"
#include "network/rings/ring_paths.hpp"
#include "network/tcp.hpp"

#include <algorithm>
#include <numeric>

namespace stakemine::network {

std::vector<PieceHop> piece_hops(const Exchange& exchange, std::span<const std::uint32_t> members, std::uint64_t size,
                                 RingRules rules, std::size_t distance) {
  constexpr double kWithAcknowledgements = 1.05;
  const auto streams = static_cast<double>(streams_per_member(size, rules));
  std::vector<PieceHop> hops;
  hops.reserve(members.size());
  for (std::size_t i = 0; i < members.size(); ++i) {
    const std::uint32_t from = members[(i + members.size() - distance) % members.size()], to = members[i];
    const PeerLink &sender = exchange.links[from], &receiver = exchange.links[to];
    const RingHop between = exchange.hops.empty() ? RingHop{.rate_Bps = sender.upload_Bps} : exchange.hops[to];
    const double latency_s = sender.latency_s + receiver.latency_s + between.latency_s;
    PieceHop hop{.fixed_s = rules.handshake ? 2 * latency_s : latency_s,
                 .rate_Bps = std::min({sender.upload_Bps / streams, receiver.download_Bps / streams, between.rate_Bps}),
                 .piece_bytes = exchange.bytes[from] / static_cast<double>(rules.adds_up ? size : 1),
                 .departs_s = exchange.ready_s[from]};
    if (const TcpConfig* const tcp = exchange.tcp.config) {
      hop.rate_Bps = connection_rate_Bps(*tcp, {latency_s, hop.rate_Bps / kWithAcknowledgements});
      if (starts_slowly(exchange.tcp, from, latency_s))
        hop.departs_s += restart_s(*tcp, hop.piece_bytes, {latency_s, hop.rate_Bps},
                                   halvings_after(exchange.tcp.pause_s[from], latency_s));
    }
    hops.push_back(hop);
  }
  return hops;
}

namespace {

// Each hop carries pieces of its sender's size.
std::vector<double> reduce_times(std::span<const PieceHop> hops) {
  std::vector<double> piece_s, departs_s;
  for (std::size_t i = 0; i < hops.size(); ++i) {
    piece_s.push_back(hops[i].step_s(hops[i].piece_bytes));
    departs_s.push_back(hops[(i + 1) % hops.size()].departs_s);
  }
  return ring_times(piece_s, departs_s);
}

std::vector<double> gather_times_of_one_size(std::span<const PieceHop> hops) {
  std::vector<double> piece_s, departs_s;
  for (const PieceHop& hop : hops) {
    piece_s.push_back(hop.step_s(hop.piece_bytes));
    departs_s.push_back(hop.departs_s);
  }
  return longest_ring_paths(piece_s, departs_s, hops.size() - 1);
}

// This is the recurrence of ring_times(), but each update keeps its size on its way around the ring.
std::vector<double> gather_times(std::span<const PieceHop> hops) {
  const std::size_t count = hops.size();
  const auto has_first_size = [&](const PieceHop& hop) { return hop.piece_bytes == hops.front().piece_bytes; };
  if (count >= kLeastNodesOfClosedForm && std::ranges::all_of(hops, has_first_size))
    return gather_times_of_one_size(hops);
  std::vector<double> arrived_s(count), bytes(2 * count);  // The sizes are there twice, so that no index wraps.
  for (std::size_t i = 0; i < count; ++i) {
    bytes[i] = bytes[count + i] = hops[i].piece_bytes;
    arrived_s[i] = hops[i].departs_s + hops[i].step_s(bytes[i]);
  }
  for (std::size_t step = 1; step + 1 < count; ++step) {
    interruption_point();
    double at_sender_s = arrived_s.back();
    for (std::size_t i = 0; i < count; ++i) {
      const double earlier_s = arrived_s[i];
      arrived_s[i] = std::max(at_sender_s, earlier_s) + hops[i].step_s(bytes[count + i - step]);
      at_sender_s = earlier_s;
    }
  }
  return arrived_s;
}

// When the members are done, if they begin together and each step or phase waits for its slowest piece.
double lockstep_end_s(const Exchange& exchange, std::span<const std::uint32_t> members, std::uint64_t size,
                      RingRules rules) {
  double departs_s = 0, step_s = 0;
  for (std::size_t distance = 1; distance <= streams_per_member(members.size(), rules); ++distance) {
    interruption_point();
    for (const PieceHop& hop : piece_hops(exchange, members, size, rules, distance)) {
      departs_s = std::max(departs_s, hop.departs_s);
      step_s = std::max(step_s, hop.step_s(hop.piece_bytes));
    }
  }
  const std::uint64_t phases = ring_steps(size, rules) / streams_per_member(size, rules);
  return departs_s + static_cast<double>(phases) * step_s;
}

void add_cost_of_ring(const Exchange& exchange, std::span<const std::uint32_t> members, RingRules rules,
                      ExchangeCost& cost) {
  const std::size_t count = members.size();
  for (const std::uint32_t miner : members) cost.finish_s[miner] = exchange.ready_s[miner];
  if (count < 2) return;
  const std::vector<PieceHop> hops = piece_hops(exchange, members, count, rules);
  std::vector<double> arrived_s;
  if (rules.all_to_all)
    arrived_s.assign(count, lockstep_end_s(exchange, members, count, rules));
  else
    arrived_s = rules.adds_up ? reduce_times(hops) : gather_times(hops);
  double all_bytes = 0;
  for (const PieceHop& hop : hops) all_bytes += hop.piece_bytes;
  for (std::size_t i = 0; i < count; ++i) {
    const std::uint32_t from = members[(i + count - 1) % count], to = members[i];
    cost.finish_s[to] = std::max(cost.finish_s[to], arrived_s[i]);
    cost.sent_bytes[from] = cost.received_bytes[to] =
        rules.adds_up ? static_cast<double>(ring_steps(count, rules)) * hops[i].piece_bytes
                      : all_bytes - exchange.bytes[to];
  }
}

std::vector<std::uint32_t> all_members(const Exchange& exchange) {
  std::vector<std::uint32_t> members(exchange.links.size());
  std::iota(members.begin(), members.end(), 0U);
  return members;
}

}  // namespace

ExchangeCost cost_of_rings(const Exchange& exchange, const GossipGroups& groups, RingRules rules) {
  const std::vector<double> zeros(exchange.links.size());
  ExchangeCost cost{.finish_s = zeros, .sent_bytes = zeros, .received_bytes = zeros};
  for (const std::vector<std::uint32_t>& group : groups) add_cost_of_ring(exchange, group, rules, cost);
  return cost;
}

ExchangeCost cost_of_ring(const Exchange& exchange, RingRules rules) {
  return cost_of_rings(exchange, {all_members(exchange)}, rules);
}

}  // namespace stakemine::network

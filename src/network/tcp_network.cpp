// SPDX-License-Identifier: Apache-2.0
#include "network/tcp_network.hpp"

#include "core/reused_list.hpp"
#include "network/link_clock.hpp"
#include "network/message_queue.hpp"

#include <algorithm>
#include <iterator>
#include <tuple>
#include <utility>

namespace stakemine::network {
namespace {

double equal_part(std::size_t nodes) {
  return 1 / static_cast<double>(std::max<std::size_t>(1, nodes));
}

}  // namespace

HubConfig usable_hub(const HubConfig& hub, const LinkColumns& links) {
  const double share = share_of_common_links(links);
  const HubConfig& link = links.hub != nullptr ? *links.hub : hub;
  return {.upload_bps = share * link.from_hub_bps(), .download_bps = share * link.to_hub_bps()};
}

TcpNetwork::TcpNetwork(std::unique_ptr<Network> fluid, TcpRoutes routes, const TcpConnections& connections)
    : Network(static_cast<std::uint32_t>(routes.to_nodes.size())),
      fluid_(std::move(fluid)),
      tcp_(*connections.config),
      routes_(std::move(routes)),
      part_of_singles_(equal_part(connections.simultaneous > 0 ? connections.simultaneous : routes_.to_nodes.size())),
      singles_(tcp_, routes_.from_hub_Bps) {
  halvings_.resize(routes_.to_nodes.size());
  for (std::uint32_t node = 0; node < halvings_.size(); ++node) set_pause(node, connections);
}

void TcpNetwork::set_pause(std::uint32_t node, const TcpConnections& connections) {
  TcpConnections of_all_servers = connections;
  of_all_servers.config = &tcp_;  // It has the windows of all servers.
  halvings_[node] = halvings_of(of_all_servers, node, path_of(node, Direction::to_node, part_of_singles_),
                                path_of(node, Direction::to_hub, part_of_singles_));
}

TcpPath TcpNetwork::path_of(std::size_t node, Direction direction, double part) const {
  const bool is_like_down = direction == Direction::to_node || routes_.to_hub.empty();
  const TcpRoute& route = (is_like_down ? routes_.to_nodes : routes_.to_hub)[node];
  return {.latency_s = route.alone.latency_s, .rate_Bps = std::min(route.alone.rate_Bps, part * route.common_Bps)};
}

VirtualTime TcpNetwork::delayed_start(const Transfer& transfer, double part, FirstWindows& queue) const {
  if (transfer.start == kNever || transfer.continues) return transfer.start;
  const bool is_to_node = transfer.direction == Direction::to_node;
  const auto bytes = static_cast<double>(transfer.bytes);
  const Halvings halvings = halvings_[transfer.node];
  const double wait_s = restart_s(tcp_, bytes, path_of(transfer.node, transfer.direction, part),
                                  is_to_node ? halvings.to_node : halvings.to_hub);
  VirtualTime start = is_to_node ? queue.start(transfer.start, bytes) : transfer.start;
  if (wait_s > 0) start = seconds_later(start, wait_s);
  return std::min(start, kNever - Duration{1});  // kNever would mean that there is no transfer.
}

std::optional<Duration> TcpNetwork::time_alone(const Transfer& transfer) const {
  const std::optional<Duration> flows = fluid_->time_alone(transfer);
  if (!flows) return std::nullopt;
  FirstWindows empty{tcp_, routes_.from_hub_Bps};
  return later(delayed_start(transfer, 1, empty), *flows) - transfer.start;
}

void TcpNetwork::do_submit(std::span<const Transfer> transfers) {
  // The hub sends one transfer after another, so only the order of its transfers matters.
  const auto is_of_hub = [](const Transfer& transfer) { return transfer.direction == Direction::to_node; };
  const auto comes_before = [](const Transfer& a, const Transfer& b) {
    return std::tie(a.start, a.source, a.sequence) < std::tie(b.start, b.source, b.sequence);
  };
  clear_for_reuse(delayed_);
  std::ranges::copy_if(transfers, std::back_inserter(delayed_), is_of_hub);
  if (!std::ranges::is_sorted(delayed_, comes_before)) std::ranges::sort(delayed_, comes_before);
  std::ranges::remove_copy_if(transfers, std::back_inserter(delayed_), is_of_hub);
  for (Transfer& transfer : delayed_) transfer.start = delayed_start(transfer, part_of_singles_, singles_);
  fluid_->submit(delayed_);
}

[[gnu::flatten]] bool TcpNetwork::carry(const TransferBatch& batch, VirtualTime before,
                                        std::span<VirtualTime> arrivals) {
  const double part = equal_part(batch.nodes.size());
  FirstWindows queue{tcp_, routes_.from_hub_Bps};
  starts_.resize(batch.nodes.size());
  const auto delay = [&](std::size_t i) {
    starts_[i] = delayed_start({.start = batch.starts[batch.starts.size() == 1 ? 0 : i],
                                .bytes = batch.bytes[i],
                                .node = batch.nodes[i],
                                .direction = batch.direction},
                               part, queue);
  };
  if (batch.direction == Direction::to_node && batch.starts.size() > 1) {
    for (const KeyedIndex& next : in_order_of_time(batch.starts)) delay(next.index);
  } else if (batch.direction == Direction::to_node && batch.tie_seed != 0) {
    for (const KeyedIndex& next : in_drawn_order(starts_.size(), {.tie_seed = batch.tie_seed})) delay(next.index);
  } else {
    for (std::size_t left = starts_.size(), i = batch.first; left > 0; --left, i = i + 1 == starts_.size() ? 0 : i + 1)
      delay(i);
  }
  TransferBatch delayed = batch;
  delayed.starts = starts_;
  return fluid_->carry(delayed, before, arrivals);
}

}  // namespace stakemine::network

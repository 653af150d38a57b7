// SPDX-License-Identifier: Apache-2.0
#include "protocol/link_delay.hpp"

#include "network/tcp.hpp"
#include "protocol/messages.hpp"
#include "protocol/transport/hub_route.hpp"

#include <algorithm>

namespace stakemine::protocol {

double own_link_s(const Population& population, const network::TcpConnections& tcp, std::uint32_t node,
                  const Population::LinkBytes& bytes) {
  if (tcp.config == nullptr) return population.transmission_s(node, bytes);
  const network::TcpConfig of_all_servers = network::side_by_side(*tcp.config, tcp.servers);
  network::TcpConnections connections = tcp;
  connections.config = &of_all_servers;
  const auto path_with = [&](double bandwidth_bps) {
    constexpr double kBitsPerByte = 8;
    network::TcpPath path{.latency_s = population.latency_s[node], .rate_Bps = bandwidth_bps / kBitsPerByte};
    path.rate_Bps = network::connection_rate_Bps(of_all_servers, path);
    return path;
  };
  const network::TcpPath down = path_with(population.bandwidth_bps[node]);
  const network::TcpPath up = population.upload_bps.empty() ? down : path_with(population.upload_bps[node]);
  const network::Halvings halvings = network::halvings_of(connections, node, down, up);
  const auto one_way_s = [&](double size, const network::TcpPath& path, std::uint8_t halved) {
    return size / path.rate_Bps + network::restart_s(of_all_servers, size, path, halved);
  };
  return one_way_s(bytes.to_node, down, halvings.to_node) + one_way_s(bytes.from_node, up, halvings.to_hub);
}

VirtualTime LinkDelay::arrival(const engine::Message& departure) const {
  require_hub_route(departure.source, departure.target, population_.latency_s.size());
  const bool outward = departure.source == kCoordinator;
  const MinerIndex miner = miner_of(outward ? departure.target : departure.source);
  const auto bytes = static_cast<double>(departure.bytes);
  const double transmission_s =
      own_link_s(population_, tcp_, miner,
                 outward ? Population::LinkBytes{.to_node = bytes} : Population::LinkBytes{.from_node = bytes});
  const Duration delay = duration_from_seconds(population_.latency_s[miner] + transmission_s);
  return later(departure.time, std::max(delay, lookahead()));
}

}  // namespace stakemine::protocol

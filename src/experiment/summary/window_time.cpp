// SPDX-License-Identifier: Apache-2.0
#include "experiment/summary/window_time.hpp"

#include "experiment/config/network_defaults.hpp"
#include "network/regions.hpp"
#include "network/tcp.hpp"

#include <algorithm>
#include <optional>
#include <vector>

namespace stakemine::experiment {
namespace {

constexpr double kBitsInByte = 8;

double time_of_wait_s(const Summary& summary, protocol::WaitKind wait) {
  return summary.waits->times_s.at(static_cast<std::size_t>(wait));
}

// Returns the longest time that a message of mean size needs between the hub and a miner, if it meets no other.
double slowest_message_s(const Network& network, const Summary& summary, const network::TcpConfig& tcp) {
  const protocol::Population& population = network.population;
  const double turns = std::max(static_cast<double>(summary.messages) / (2.0 * population.size()), 1.0);
  const std::vector<double> pause_s(population.latency_s.size(),
                                    time_of_wait_s(summary, protocol::WaitKind::compute) / turns);
  const auto links = build_links_to_hub(network, {.config = &tcp, .pause_s = pause_s});
  Duration slowest{};
  for (std::uint32_t miner = 0; miner < population.size(); ++miner) {
    for (const network::Direction direction : {network::Direction::to_node, network::Direction::to_hub}) {
      const network::Transfer message{.bytes = summary.bytes / summary.messages, .node = miner, .direction = direction};
      slowest = std::max(slowest, links->time_alone(message).value_or(Duration{}));
    }
  }
  return seconds(slowest);
}

// Returns the rate of the slowest connection from a miner to the next one, in bytes per second.
double slowest_hop_rate(const Network& network, const network::TcpConfig& tcp) {
  const protocol::Population& population = network.population;
  const std::vector<double>& upload_bps =
      population.upload_bps.empty() ? population.bandwidth_bps : population.upload_bps;
  const std::vector<std::uint32_t> region = places_of_nodes(network);
  std::optional<network::RegionPairs> pairs;
  if (const auto* const regions = network.config.network.options_as<network::Regions::Options>())
    pairs.emplace(*regions);
  double slowest_Bps = network::kUnlimited_bps;
  for (std::uint32_t sender = 0; sender < population.size(); ++sender) {
    const std::uint32_t receiver = (sender + 1) % population.size();
    double latency_s = population.latency_s[sender] + population.latency_s[receiver];
    double rate_bps = std::min(upload_bps[sender], population.bandwidth_bps[receiver]);
    if (pairs) {
      latency_s += pairs->latency_s(region[sender], region[receiver]);
      rate_bps = std::min(rate_bps, pairs->limit_bps(region[sender], region[receiver]));
    }
    slowest_Bps = std::min(slowest_Bps, network::connection_rate_Bps(tcp, {latency_s, rate_bps / kBitsInByte}));
  }
  return slowest_Bps;
}

// Returns the time that the bytes on the hub's link need at its full bandwidth.
double time_of_full_hub_s(const Summary& summary) {
  const HubUse hub = summary.hub.value_or(HubUse{});
  return std::max(hub.utilisation_to_nodes, hub.utilisation_to_hub) * summary.virtual_time_s;
}

}  // namespace

double time_of_window_s(const Network& network, const Summary& summary) {
  constexpr double kNotableShare = 0.25;
  using enum protocol::WaitKind;
  const double messages_s = time_of_wait_s(summary, download) + time_of_wait_s(summary, upload);
  const double shared_s = time_of_wait_s(summary, shared_link);
  // Messages that wait for a shared link are already slower than their window allows.
  if (messages_s <= kNotableShare * summary.virtual_time_s || shared_s > kNotableShare * messages_s) return 0;

  const network::TcpConfig usual = tcp_of(network.config).value_or(network::TcpConfig{});
  network::TcpConfig unlimited = usual;
  unlimited.max_window_bytes = network::kUnlimitedWindow_bytes;
  if (network.config.exchange.is_direct()) {
    const double bytes_of_miner = static_cast<double>(summary.bytes) / network.population.size();
    const double sending_s = std::min(messages_s, bytes_of_miner / slowest_hop_rate(network, usual));
    return sending_s - bytes_of_miner / slowest_hop_rate(network, unlimited);
  }

  // Far below the window, a message spends most of its time on the latency. This test spares building the links.
  const double mean_bytes = static_cast<double>(summary.bytes) / static_cast<double>(summary.messages);
  if (mean_bytes < kNotableShare * usual.window_bytes()) return 0;
  const double usual_s = slowest_message_s(network, summary, usual);
  if (usual_s <= 0) return 0;
  const double saved_share = 1 - slowest_message_s(network, summary, unlimited) / usual_s;
  return std::min(saved_share * messages_s, messages_s + shared_s - time_of_full_hub_s(summary));
}

}  // namespace stakemine::experiment

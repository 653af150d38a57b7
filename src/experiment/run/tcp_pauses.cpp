// SPDX-License-Identifier: Apache-2.0
#include "experiment/run/tcp_pauses.hpp"

#include <algorithm>
#include <cmath>

namespace stakemine::experiment {

std::uint64_t usual_assignment_bytes(const protocol::Workload& workload, protocol::ShardRange shards) {
  const std::optional<std::uint64_t> change_bytes = workload.model_change_bytes();
  const std::uint64_t bytes = workload.assignment_bytes(shards);
  return change_bytes ? bytes - workload.assignment_bytes({}) + *change_bytes : bytes;
}

network::UsualBytes usual_bytes_of(const Network& network, const protocol::Workload& workload) {
  const protocol::ExchangeConfig& exchange = network.config.exchange;
  const std::uint64_t miners = std::max<std::uint64_t>(1, network.population.size());
  const auto update_bytes = static_cast<double>(workload.update_message_bytes());
  // Without a coordinator, a miner fetches the updates of all others.
  if (!exchange.is_hub() && !exchange.is_tree()) return {static_cast<double>(miners - 1) * update_bytes, update_bytes};
  if (exchange.fragments > 1) return {static_cast<double>(workload.uncompressed_update_bytes()), update_bytes};
  const protocol::ShardRange shards{.first = 0, .count = std::max<std::uint64_t>(1, workload.shards() / miners)};
  return {static_cast<double>(usual_assignment_bytes(workload, shards)), update_bytes};
}

TcpPauses::TcpPauses(const Network& network, const protocol::Workload& workload)
    : config_(network.model->tcp()),
      miners_(network.population.size()),
      servers_(network.config.exchange.is_tree() ? 1 : network.model->servers()) {
  if (config_ == nullptr || !config_->slow_start) return;
  bytes_ = usual_bytes_of(network, workload);
  const protocol::Population& population = network.population;
  const bool follows_speed = network.config.allocation_or_default().speed != stake::SpeedSource::none;
  const auto weight_of = [&, weights = network.allocation_weights()](MinerIndex miner) {
    constexpr double kFastest_flops = 1e250;  // The sum of the weights must stay finite.
    return static_cast<double>(weights[miner]) *
           (follows_speed ? std::min(kFastest_flops, population.nominal_speed_flops(miner)) : 1);
  };
  const std::span<const protocol::ShardRange> held = workload.shards_of_miners();
  double total_weight = 0;
  for (MinerIndex miner = 0; miner < population.size(); ++miner) total_weight += weight_of(miner);
  const double shards_per_weight = total_weight > 0 ? static_cast<double>(workload.shards()) / total_weight : 0;
  const auto usual_shards = [&](MinerIndex miner) -> protocol::ShardRange {
    if (!held.empty()) return held[miner];
    const auto rounded = static_cast<std::uint64_t>(std::llround(shards_per_weight * weight_of(miner)));
    return {.first = 0, .count = std::clamp<std::uint64_t>(rounded, 1, workload.shards())};
  };
  pause_s_.reserve(population.latency_s.size());
  double longest_s = 0;
  for (MinerIndex miner = 0; miner < population.size(); ++miner) {
    const protocol::ShardRange shards = usual_shards(miner);
    const double flops = shards.count == 0 ? 0 : population.work_share(miner) * workload.flops(miner, shards);
    pause_s_.push_back(population.usual_compute_s({.miner = miner, .flops = flops, .shards = shards.count}));
    longest_s = std::max(longest_s, pause_s_.back());
  }
  pause_s_.resize(population.latency_s.size(), longest_s);
}

}  // namespace stakemine::experiment

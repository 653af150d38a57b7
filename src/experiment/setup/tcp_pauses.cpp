// SPDX-License-Identifier: Apache-2.0
#include "experiment/setup/tcp_pauses.hpp"

#include "experiment/config/network_defaults.hpp"
#include "experiment/run/faulty_network.hpp"
#include "experiment/summary/cost.hpp"
#include "protocol/dispatch/shard_lengths.hpp"
#include "protocol/link_delay.hpp"

#include <algorithm>
#include <cmath>
#include <numeric>

namespace stakemine::experiment {
namespace {

// All but those that are absent for the whole run. If that leaves none, the first miner stands in.
std::vector<MinerIndex> miners_that_join(const Network& network) {
  std::vector<MinerIndex> miners(network.population.size());
  std::iota(miners.begin(), miners.end(), MinerIndex{0});
  FaultyNetwork faults{network.config, *network.model, network.population};
  if (network::Availability* const known = faults.known())
    std::erase_if(miners, [&](MinerIndex miner) {
      return known->has_left(miner, {}) && known->next_return(miner, {}) == kNever;
    });
  if (miners.empty()) miners.push_back(0);
  return miners;
}

// The size of an assignment for a miner that has the model of the round before.
std::uint64_t usual_assignment_bytes(const protocol::Workload& workload, protocol::ShardRange shards) {
  const std::optional<std::uint64_t> change_bytes = workload.model_change_bytes();
  const std::uint64_t bytes = protocol::bytes_at_mean_length(workload, shards);
  return change_bytes ? bytes - workload.assignment_bytes({}) + *change_bytes : bytes;
}

// The number of miners that work at the same time: `clients_per_round`, or all. At least 1.
std::uint64_t usual_clients(std::uint64_t miners, const protocol::Workload& workload) {
  miners = std::max<std::uint64_t>(1, miners);
  const auto clients = workload.clients();
  return clients ? std::clamp<std::uint64_t>(clients->among(miners), 1, miners) : miners;
}

// Returns how long a miner waits on average until it is drawn again, if the clients change after `turn_s`.
double usual_rest_s(std::uint64_t miners, const protocol::Workload& workload, double turn_s) {
  constexpr double kLongestTurn_s = 1e6;  // It keeps the rest finite.
  const double turns = static_cast<double>(miners) / static_cast<double>(usual_clients(miners, workload));
  return (turns - 1) * std::min(kLongestTurn_s, turn_s);
}

// The sizes of the messages of a miner with an average amount of work.
network::UsualBytes usual_bytes_of(const Network& network, const protocol::Workload& workload, std::uint64_t present) {
  const protocol::ExchangeConfig& exchange = network.config.exchange;
  const std::uint64_t miners = usual_clients(present, workload);
  const auto update_bytes = static_cast<double>(workload.update_message_bytes());
  // Without a coordinator, a miner fetches the updates of all others.
  if (!exchange.is_hub() && !exchange.is_tree()) return {static_cast<double>(miners - 1) * update_bytes, update_bytes};
  if (exchange.fragments > 1) return {static_cast<double>(workload.uncompressed_update_bytes()), update_bytes};
  const std::uint64_t shards = std::max<std::uint64_t>(1, workload.shards() / miners);
  return {static_cast<double>(usual_assignment_bytes(workload, {0, std::min(workload.shards(), shards)})),
          update_bytes};
}

}  // namespace

TcpPauses::TcpPauses(const Network& network, const protocol::Workload& workload)
    : config_(tcp_of(network.config)),
      miners_(config_ ? miners_that_join(network) : std::vector<MinerIndex>{}),
      clients_(usual_clients(miners_.size(), workload)),
      servers_(network.config.exchange.is_tree() ? 1 : network.model->servers()) {
  if (!config_ || !config_->slow_start) return;
  bytes_ = usual_bytes_of(network, workload, miners_.size());
  const protocol::Population& population = network.population;
  const bool follows_speed = network.config.allocation_or_default().speed_source() != stake::SpeedSource::none;
  const auto weight_of = [&, weights = network.allocation_weights()](MinerIndex miner) {
    constexpr double kFastest_flops = 1e250;  // The sum of the weights must stay finite.
    return static_cast<double>(weights[miner]) *
           (follows_speed ? std::min(kFastest_flops, population.nominal_speed_flops(miner)) : 1);
  };
  const std::span<const protocol::ShardRange> held = workload.shards_of_miners();
  double total_weight = 0;
  for (const MinerIndex miner : miners_) total_weight += weight_of(miner);
  total_weight *= static_cast<double>(clients_) / static_cast<double>(miners_.size());
  const double shards_per_weight = total_weight > 0 ? static_cast<double>(workload.shards()) / total_weight : 0;
  const auto usual_shards = [&](MinerIndex miner) -> protocol::ShardRange {
    if (!held.empty()) return held[miner];
    const auto rounded = static_cast<std::uint64_t>(std::llround(shards_per_weight * weight_of(miner)));
    return {0, std::min(workload.shards(), std::max<std::uint64_t>(1, rounded))};
  };
  pause_s_.reserve(population.latency_s.size());
  pause_s_.resize(population.size());
  double longest_s = 0;
  for (const MinerIndex miner : miners_) {
    const protocol::ShardRange shards = usual_shards(miner);
    const double flops =
        shards.count == 0 ? 0 : population.work_share(miner) * protocol::flops_at_mean_length(workload, miner, shards);
    pause_s_[miner] = population.usual_compute_s({.miner = miner, .flops = flops, .shards = shards.count});
    longest_s = std::max(longest_s, pause_s_[miner]);
  }
  pause_s_.resize(population.latency_s.size(), longest_s);
  if (clients_ < miners_.size()) add_rests(network, workload);
}

double TcpPauses::usual_turn_s(const Network& network) const {
  constexpr double kBitsPerByte = 8;
  const protocol::Population& population = network.population;
  const protocol::ProtocolConfig& rules = network.config.protocol;
  std::vector<double> response_s;
  response_s.reserve(miners_.size());
  for (const MinerIndex miner : miners_)
    response_s.push_back(pause_s_[miner] - rest_s_ + 2 * population.latency_s[miner] +
                         protocol::own_link_s(population, connections(), miner,
                                              {.to_node = bytes_.to_node, .from_node = bytes_.to_hub}));
  double turn_s = 0;
  if (rules.is_asynchronous()) {
    turn_s = std::accumulate(response_s.begin(), response_s.end(), 0.0) / static_cast<double>(miners_.size());
  } else {  // The r-th fastest of k drawn miners is expected at the quantile r / (k + 1) of all.
    const std::uint64_t rank = std::min(clients_, rules.required_responses(clients_));
    const auto last = response_s.begin() + static_cast<std::ptrdiff_t>(rank * response_s.size() / (clients_ + 1));
    std::ranges::nth_element(response_s, last);
    turn_s = *last;
  }
  if (network.config.exchange.is_hub()) {
    const network::HubConfig hub = hub_of_config(network.config);
    turn_s = std::max(turn_s, kBitsPerByte * static_cast<double>(clients_) *
                                  (bytes_.to_node / hub.from_hub_bps() + bytes_.to_hub / hub.to_hub_bps()));
  }
  return std::min(turn_s, rules.deadline_s.value_or(turn_s));
}

// Rests make transfers start slowly, and that makes the rests longer. The estimate begins with long rests, as
// a real connection begins with its smallest window.
void TcpPauses::add_rests(const Network& network, const protocol::Workload& workload) {
  constexpr double kLongRest_s = 64;
  for (int pass = 0; pass < 3; ++pass) {
    const double rest_s = pass == 0 ? kLongRest_s : usual_rest_s(miners_.size(), workload, usual_turn_s(network));
    for (double& pause_s : std::span{pause_s_}.first(network.population.size())) pause_s += rest_s - rest_s_;
    rest_s_ = rest_s;
  }
}

}  // namespace stakemine::experiment

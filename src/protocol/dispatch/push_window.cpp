// SPDX-License-Identifier: Apache-2.0
#include "protocol/dispatch/push_window.hpp"

#include "protocol/dispatch/chunk_queues.hpp"
#include "protocol/dispatch/shard_lengths.hpp"

#include <algorithm>
#include <cmath>

namespace stakemine::protocol {
namespace {

constexpr std::uint32_t kMinPushedAhead = 3;

}  // namespace

std::uint32_t largest_window(double workers, std::uint64_t requests) {
  constexpr double kLargest = 4000;  // Each request costs time in proportion to the open ones of its core.
  constexpr double kSlotsOfSmallNetwork = 50'000;
  constexpr double kSlotsOfLargeNetwork = 1e6;
  constexpr double kLargestInLargeNetwork = 251;
  const double small_slots = std::min(kSlotsOfSmallNetwork, static_cast<double>(requests));
  const double in_small_network = std::min(small_slots / workers, kLargest);
  const double in_large_network =
      std::clamp<double>(kSlotsOfLargeNetwork / workers, 1 + kMinPushedAhead, kLargestInLargeNetwork);
  return static_cast<std::uint32_t>(std::max(in_small_network, in_large_network));
}

double mean_service_s(const Population& population, const Workload& workload, MinerIndex miner) {
  const double flops = flops_at_mean_length(workload, miner, {.first = 0, .count = 1});
  return population.usual_compute_s({.miner = miner, .flops = flops, .shards = 1});
}

double mean_round_trip_s(const Population& population, const Workload& workload, MinerIndex miner) {
  const auto request_bytes = static_cast<double>(bytes_at_mean_length(workload, {.first = 0, .count = 1}));
  const auto result_bytes = static_cast<double>(workload.update_message_bytes());
  const double transfers_s = population.transmission_s(miner, {.to_node = request_bytes, .from_node = result_bytes});
  return 2 * population.latency_s[miner] + transfers_s;
}

double mean_link_time_s(const Population& population, const Workload& workload, MinerIndex miner) {
  const auto request_bytes = static_cast<double>(bytes_at_mean_length(workload, {.first = 0, .count = 1}));
  const auto result_bytes = static_cast<double>(workload.update_message_bytes());
  return std::max(population.transmission_s(miner, {.to_node = request_bytes}),
                  population.transmission_s(miner, {.from_node = result_bytes}));
}

std::uint32_t used_prefetch(const ProtocolConfig& protocol, const Population& population, const Workload& workload) {
  const DispatchConfig& rules = *protocol.dispatch;
  if (!workload.has_arrivals() || rules.steal || rules.prefetch > 0) return rules.prefetch;
  double most_in_round_trip = 0;  // the requests that a core finishes while one travels
  double workers = 0;
  for (MinerIndex miner = 0; miner < population.size(); ++miner) {
    const double trip_s = mean_round_trip_s(population, workload, miner) + 2 * protocol.message_time_s.value_or(0);
    const double pace_s =
        std::max({1e-9, mean_service_s(population, workload, miner), mean_link_time_s(population, workload, miner),
                  protocol.message_time_s.value_or(0)});
    most_in_round_trip = std::max(most_in_round_trip, trip_s / pace_s);
    const double cores = population.groups[population.group[miner]].host.cores;
    workers += static_cast<double>(workers_of(rules, cores, workload.shards()));
  }
  // The margin is for a series of short requests, and for delays on shared links.
  const double wanted = std::ceil(2 * most_in_round_trip) + kMinPushedAhead;
  const double affordable = largest_window(workers, workload.shards()) - 1;
  return static_cast<std::uint32_t>(std::min(wanted, affordable));
}

}  // namespace stakemine::protocol

// SPDX-License-Identifier: Apache-2.0
#include "protocol/dispatch/push_window.hpp"

#include "stakemine/core/error.hpp"

#include "protocol/dispatch/chunk_queues.hpp"
#include "protocol/dispatch/shard_lengths.hpp"

#include <algorithm>
#include <cmath>
#include <vector>

#include <fmt/core.h>

namespace stakemine::protocol {
namespace {

constexpr std::uint32_t kMinPushedAhead = 3;
constexpr double kMargin = 2;  // for a series of short requests, and for delays on shared links

double workers_of_miner(const ProtocolConfig& protocol, const Population& population, const Workload& workload,
                        MinerIndex miner) {
  const double cores = population.groups[population.group[miner]].host.cores;
  return static_cast<double>(workers_of(*protocol.dispatch, cores, workload.shards()));
}

// Returns the number of requests that a core can finish while one travels.
double finished_in_round_trip(const ProtocolConfig& protocol, const Population& population, const Workload& workload,
                              MinerIndex miner) {
  const double message_s = protocol.message_time_s.value_or(0);
  const double trip_s = mean_round_trip_s(population, workload, miner) + 2 * message_s;
  const double service_s = mean_service_s(population, workload, miner);
  return trip_s / std::max({1e-9, service_s, mean_link_time_s(population, workload, miner), message_s});
}

// Returns the highest rate per second at which the first round's requests arrive, over intervals of this length.
double peak_rate(const Workload& workload, double interval_s) {
  const std::vector<VirtualTime> arrivals = workload.arrivals(1, {});
  std::size_t most = 0;
  std::size_t first = 0;
  for (std::size_t last = 0; last < arrivals.size(); ++last) {
    while (seconds(arrivals[last] - arrivals[first]) > interval_s) ++first;
    most = std::max(most, last - first + 1);
  }
  return static_cast<double>(most) / interval_s;
}

// Refuses a window that would leave a core idle while further requests wait for it at the coordinator.
void check_window(double window, const ProtocolConfig& protocol, const Population& population, const Workload& workload,
                  std::span<const std::uint64_t> weights) {
  const auto open_s = [&](MinerIndex miner) {
    return mean_round_trip_s(population, workload, miner) + mean_service_s(population, workload, miner);
  };
  double longest_open_s = 1e-9;
  double all_weights = 0;
  for (MinerIndex miner = 0; miner < population.size(); ++miner) {
    longest_open_s = std::max(longest_open_s, open_s(miner));
    all_weights += static_cast<double>(weights[miner]);
  }
  const double rate = peak_rate(workload, longest_open_s);
  MinerIndex neediest = 0;
  double most_needed = 0;
  for (MinerIndex miner = 0; miner < population.size(); ++miner) {
    if (weights[miner] == 0) continue;
    const double workers = workers_of_miner(protocol, population, workload, miner);
    const double share_of_core = static_cast<double>(weights[miner]) / all_weights / workers;
    const double open = std::min(kMargin * rate * open_s(miner), static_cast<double>(workload.shards()));
    const double to_stay_busy = 1 + finished_in_round_trip(protocol, population, workload, miner);
    const double needed = std::min(share_of_core * open, to_stay_busy);
    if (needed <= most_needed) continue;
    neediest = miner;
    most_needed = needed;
  }
  if (most_needed <= window) return;
  throw UserError(fmt::format(
      R"(/protocol/dispatch: each core of miner {0} needs room for {1} open requests, but in a network of this size, )"
      R"(a core has room for {2}; set "prefetch" to {1} and "steal" to false, which needs more memory)",
      neediest, std::ceil(most_needed), window));
}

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

std::uint32_t used_prefetch(const ProtocolConfig& protocol, const Population& population, const Workload& workload,
                            std::span<const std::uint64_t> weights) {
  const DispatchConfig& rules = *protocol.dispatch;
  if (!workload.has_arrivals() || rules.steal || rules.prefetch > 0) return rules.prefetch;
  double most_finished = 0;
  double workers = 0;
  for (MinerIndex miner = 0; miner < population.size(); ++miner) {
    most_finished = std::max(most_finished, finished_in_round_trip(protocol, population, workload, miner));
    workers += workers_of_miner(protocol, population, workload, miner);
  }
  const double wanted = std::ceil(kMargin * most_finished) + kMinPushedAhead;
  const std::uint32_t window = largest_window(workers, workload.shards());
  if (wanted < window) return static_cast<std::uint32_t>(wanted);
  check_window(window, protocol, population, workload, weights);
  return window - 1;
}

}  // namespace stakemine::protocol

// SPDX-License-Identifier: Apache-2.0
#include "protocol/dispatch/push_window.hpp"

#include "protocol/dispatch/chunk_queues.hpp"
#include "protocol/dispatch/shard_lengths.hpp"
#include "protocol/run_parts.hpp"

#include <algorithm>

namespace stakemine::protocol {
namespace {

constexpr double kRoundTrips = 2;  // The second one is for delays on shared links.

Population::LinkBytes mean_link_bytes(const Workload& workload) {
  return {.to_node = static_cast<double>(bytes_at_mean_length(workload, {.first = 0, .count = 1})),
          .from_node = static_cast<double>(workload.update_message_bytes())};
}

double wanted_work_s(const ProtocolConfig& protocol, const Population& population, const Workload& workload,
                     MinerIndex miner) {
  const double messages_s = 2 * protocol.message_time_s.value_or(0);
  return kRoundTrips * (mean_round_trip_s(population, workload, miner) + messages_s);
}

// Returns the most requests of the first round that arrive within an interval of this length.
std::size_t most_arrivals_within(const Workload& workload, double interval_s) {
  const std::vector<VirtualTime> arrivals = workload.arrivals(1, {});
  std::size_t most = 0;
  std::size_t first = 0;
  for (std::size_t last = 0; last < arrivals.size(); ++last) {
    while (seconds(arrivals[last] - arrivals[first]) > interval_s) ++first;
    most = std::max(most, last - first + 1);
  }
  return most;
}

}  // namespace

double mean_service_s(const Population& population, const Workload& workload, MinerIndex miner) {
  const double flops = flops_at_mean_length(workload, miner, {.first = 0, .count = 1});
  return population.usual_compute_s({.miner = miner, .flops = flops, .shards = 1});
}

double mean_round_trip_s(const Population& population, const Workload& workload, MinerIndex miner) {
  return 2 * population.latency_s[miner] + population.transmission_s(miner, mean_link_bytes(workload));
}

double link_time_s(const Population& population, MinerIndex miner, const Population::LinkBytes& bytes) {
  return std::max(population.transmission_s(miner, {.to_node = bytes.to_node}),
                  population.transmission_s(miner, {.from_node = bytes.from_node}));
}

double mean_link_time_s(const Population& population, const Workload& workload, MinerIndex miner) {
  return link_time_s(population, miner, mean_link_bytes(workload));
}

double held_work_s(const ProtocolConfig& protocol, const Population& population, const Workload& workload,
                   MinerIndex miner) {
  constexpr double kDoneOfFirst = 0.5;
  const DispatchConfig& rules = *protocol.dispatch;
  const double requests = has_growing_windows(rules) ? kSmallestWindow : 1 + rules.prefetch;
  return (requests - kDoneOfFirst) * mean_service_s(population, workload, miner);
}

// The windows fill up only if the requests arrive faster than they are done. Otherwise the traffic limits them.
double further_pushed_requests(const ProtocolConfig& protocol, const Population& population, const Workload& workload) {
  double in_full_windows = 0;
  double longest_s = 0;
  for (MinerIndex miner = 0; miner < population.size(); ++miner) {
    const double cores = population.groups[population.group[miner]].host.cores;
    const auto workers = static_cast<double>(workers_of(*protocol.dispatch, cores, workload.shards()));
    const double wanted_s = wanted_work_s(protocol, population, workload, miner);
    const double busy_s =
        std::max({1e-9, mean_service_s(population, workload, miner), mean_link_time_s(population, workload, miner),
                  protocol.message_time_s.value_or(0)});
    in_full_windows += workers * wanted_s / busy_s;
    longest_s = std::max(longest_s, wanted_s);
  }
  constexpr double kNegligible = 10'000;  // It is not worth drawing the arrivals.
  if (in_full_windows < kNegligible) return in_full_windows;
  return std::min(in_full_windows, static_cast<double>(most_arrivals_within(workload, longest_s)));
}

PushWindows::PushWindows(const RunParts& parts, const WorkerPool& workers)
    : workers_(workers), message_s_(parts.setup.protocol.message_time_s.value_or(0)), open_work_s_(workers.size()) {
  wanted_work_s_.reserve(workers.miners().size());
  for (const MinerIndex miner : workers.miners())
    wanted_work_s_.push_back(wanted_work_s(parts.setup.protocol, parts.population, parts.workload, miner));
}

void PushWindows::add(WorkerIndex index, std::uint32_t slot, double busy_s) {
  if (slot >= work_s_.size()) work_s_.resize(slot + std::size_t{1});
  // A very long request would leave a rounding error in the sum.
  const double enough_s = 2 * wanted_work_s_[workers_[index].place];
  work_s_[slot] = std::min(std::max(busy_s, message_s_), enough_s);
  open_work_s_[index] += work_s_[slot];
}

}  // namespace stakemine::protocol

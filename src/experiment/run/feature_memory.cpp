// SPDX-License-Identifier: Apache-2.0
#include "experiment/run/feature_memory.hpp"

#include "stakemine/core/error.hpp"
#include "stakemine/experiment/memory.hpp"
#include "stakemine/network/regions.hpp"

#include "experiment/run/network_run.hpp"
#include "experiment/run/streaming.hpp"
#include "network/whole_graph.hpp"
#include "protocol/work/chunk_queues.hpp"

#include <algorithm>
#include <limits>

#include <fmt/core.h>

namespace stakemine::experiment {
namespace {

constexpr double kTimerBytes = 250;
constexpr double kDispatchedMinerBytes = 2600;  // with a few chunks; check_chunks() counts more

struct RouteShape {
  double links = 0;  // that the longest route shares; 0 in a star
  bool couples_directions = false;
};

RouteShape route_shape(const ExperimentConfig& config) {
  if (const auto* const typed = config.network.options_as<network::Graph::Options>()) {
    const network::WholeGraph graph{*typed};
    std::size_t longest = 0;
    for (const auto& route : graph.routes) longest = std::max(longest, route ? route->size() : 0);
    return {1 + static_cast<double>(longest), std::ranges::count(graph.options.links, network::GraphSharing::shared,
                                                                 &network::GraphLinkConfig::sharing) > 0};
  }
  const auto* const options = config.network.options_as<network::Regions::Options>();
  if (options == nullptr) return {};
  const network::RegionPairs pairs{*options};
  const std::size_t home = pairs.hub_region();
  for (std::size_t region = 0; region < options->regions.size(); ++region)
    if (options->regions[region].uplink_bps || options->regions[region].downlink_bps ||
        pairs.latency_s(home, region) != pairs.latency_s(region, home))
      return {.links = 3};
  return {};
}

double asynchronous_updates(const ExperimentConfig& config) {
  const auto buffer = static_cast<double>(config.protocol.asynchronous.value_or(protocol::AsynchronousConfig{}).buffer);
  return buffer * static_cast<double>(config.rounds);
}

// An asynchronous assignment keeps its timer until the deadline, even if it has ended long before.
double timers_per_miner(const ExperimentConfig& config) {
  constexpr double kUpdatesWithinDeadline = 20;
  if (!config.protocol.is_asynchronous() || !config.protocol.deadline_s) return 0;
  const double updates = asynchronous_updates(config) / static_cast<double>(config.miner_count());
  return 1 + std::min(updates, kUpdatesWithinDeadline);
}

double estimated_run_bytes(const Network& network, std::size_t ranks) {
  double bytes = 0;
  for (const tasks::MemoryNeed& need : memory_needs_of_rank(network.config, *network.task, ranks)) bytes += need.bytes;
  return bytes;
}

}  // namespace

double feature_bytes_per_miner(const ExperimentConfig& config) {
  const protocol::ProtocolConfig& protocol = config.protocol;
  double bytes = kTimerBytes * timers_per_miner(config);
  if (const RouteShape routes = route_shape(config); routes.links > 0) {
    bytes += 700 + 100 * routes.links;
    const bool has_single_transfers = protocol.is_asynchronous() || protocol.dispatch || routes.couples_directions;
    if (has_single_transfers) bytes += 1000;
  }
  if (protocol.is_asynchronous()) bytes += 1200;
  if (protocol.dispatch) bytes += kDispatchedMinerBytes;
  if (config.faults.any()) bytes += 400;
  if (config.exchange.has_own_clocks() || config.exchange.is_direct() || config.exchange.is_tree()) bytes += 400;
  if (config.privacy || config.exchange.compressor().has_residual()) bytes += 300;
  if (config.runtime.clock == Clock::wall) bytes += 500;
  if (!config.incentives.delegation.empty()) bytes += 1400;
  // Rules, attacks and verification have lists and copies of the round's updates.
  if (update_storage(config) == protocol::UpdateStorage::stored) bytes += 500;
  if (!config.consensus || !config.consensus.make()->ratings()) return bytes;
  // A validator without a sample has further lists of all miners.
  for (const ValidatorGroupConfig& group : config.validators)
    if (!group.sample) bytes += 32 * static_cast<double>(group.count);
  return bytes + 500;
}

double comparison_bytes(const ExperimentConfig& config, const tasks::TaskNeeds& task, double checkpoint_bytes) {
  constexpr double kResultBytes = 500, kAttackBaselines = 3, kFaultBaselines = 7;
  double baselines = config.privacy && config.report.privacy_costs ? 1 : 0;
  if (config.report.attack_baselines && task.update_bytes > 0 && !all_are_honest(config)) baselines += kAttackBaselines;
  if (config.report.fault_baselines && config.faults.any()) baselines += kFaultBaselines;
  if (baselines == 0 && !compares_splitting(config)) return 0;
  double bytes = static_cast<double>(config.miner_count()) * kResultBytes + baselines * checkpoint_bytes;
  if (compares_splitting(config))  // These runs place the data anew.
    for (const tasks::MemoryNeed& need : task.data) bytes += need.bytes;
  return bytes;
}

void check_chunks(const Network& network, const protocol::Workload& workload, std::size_t ranks) {
  const ExperimentConfig& config = network.config;
  if (!config.protocol.dispatch) return;
  // An open chunk has its messages. Each chunk has entries in the plan, the books and the history, and an update that
  // attackers may need twice.
  constexpr double kOpenChunkBytes = 1500, kChunkBytes = 400, kNumberBytes = 16, kUsableShare = 0.8;
  const protocol::DispatchConfig& rules = *config.protocol.dispatch;
  const double copies = config.protocol.verification ? config.protocol.verification.make()->most_updates() : 1;
  const double chunks =
      copies * static_cast<double>(protocol::most_chunks(config.protocol, workload.shards(), config.miner_count()));
  double open_chunks = 0;
  for (const protocol::PopulationGroup& group : network.population.groups)
    open_chunks += static_cast<double>(protocol::workers_of(rules, group.host.cores, workload.shards())) * group.count *
                   (1 + rules.prefetch);
  double bytes = kOpenChunkBytes * open_chunks +
                 chunks * (kChunkBytes + kNumberBytes * static_cast<double>(workload.update_size()));
  // A given limit is for the whole run, whereas the free memory is what the data and the population have left.
  if (config.runtime.memory_limit_bytes)
    bytes += estimated_run_bytes(network, ranks) - kDispatchedMinerBytes * network.population.size();
  const double limit = config.runtime.memory_limit_bytes.value_or(
      kUsableShare * free_memory_bytes().value_or(std::numeric_limits<double>::infinity()));
  if (bytes <= limit && open_chunks < 0x1p32) return;
  const auto in_gigabytes = [](double size) {
    return size < 1e11 ? fmt::format("{:.3g} GB", size / 1e9) : fmt::format("{:.0f} GB", size / 1e9);
  };
  throw UserError(fmt::format(
      "{}: /protocol/dispatch/chunk: with up to {:.0f} chunks in a round, the run would need about {} of memory, and "
      "{} may be used; choose larger chunks, or fewer copies, backups or miners{}",
      config.file, chunks, in_gigabytes(bytes), in_gigabytes(limit),
      rules.per_core || rules.prefetch > 0 ? ", or remove per_core and prefetch" : ""));
}

void check_timers(const Network& network, std::size_t ranks) {
  const ExperimentConfig& config = network.config;
  const double miners = network.population.size(), counted = miners * timers_per_miner(config);
  if (counted == 0 || !config.runtime.memory_limit_bytes) return;
  double round_trips = 0;
  for (MinerIndex miner = 0; miner < network.population.size(); ++miner)
    round_trips += *config.protocol.deadline_s / std::max(1e-9, 2 * network.population.latency_s[miner]);
  const double timers = std::min(round_trips, asynchronous_updates(config));
  if (timers <= counted) return;
  const double bytes = kTimerBytes * (miners + timers - counted) + estimated_run_bytes(network, ranks);
  if (bytes <= *config.runtime.memory_limit_bytes) return;
  throw UserError(fmt::format(
      "{}: /protocol/deadline: each assignment keeps a timer for so long, so the run may need {:.3g} GB of memory, and "
      "{:.3g} GB may be used; shorten the deadline, run fewer rounds, or raise /runtime/memory_limit",
      config.file, bytes / 1e9, *config.runtime.memory_limit_bytes / 1e9));
}

}  // namespace stakemine::experiment

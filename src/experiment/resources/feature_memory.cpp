// SPDX-License-Identifier: Apache-2.0
#include "experiment/resources/feature_memory.hpp"

#include "stakemine/core/error.hpp"

#include "core/memory_limit.hpp"
#include "core/out_of_memory.hpp"
#include "experiment/config/protocol_defaults.hpp"
#include "experiment/config/usable_cores.hpp"
#include "experiment/run/memory.hpp"
#include "experiment/run/network_run.hpp"
#include "experiment/run/streaming.hpp"
#include "learning/placement/coordinator_placement.hpp"
#include "network/readers/whole_graph.hpp"
#include "network/regions.hpp"
#include "protocol/dispatch/chunk_queues.hpp"
#include "protocol/dispatch/extra_work.hpp"
#include "protocol/dispatch/push_window.hpp"
#include "protocol/dispatch/queue_properties.hpp"
#include "stake/capped_stakes.hpp"
#include "stake/weighting/capped_share.hpp"
#include "tasks/arrival_times.hpp"
#include "tasks/draw_lengths.hpp"
#include "tasks/setup_of_task.hpp"
#include "tasks/timing_task.hpp"

#include <algorithm>

#include <fmt/core.h>

namespace stakemine::experiment {
namespace {

constexpr double kTimerBytes = 250, kChunkBytes = 400;
constexpr double kOpenChunkBytes = 1500;
constexpr double kDispatchedMinerBytes = 2600;  // with a few chunks; chunk_bytes() counts more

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
  const auto buffer = static_cast<double>(buffer_size(config));
  return buffer * static_cast<double>(config.rounds);
}

// An asynchronous assignment keeps its timer until the deadline, even if it has ended long before.
double timers_per_miner(const ExperimentConfig& config) {
  constexpr double kUpdatesWithinDeadline = 20;
  if (!config.protocol.is_asynchronous() || !config.protocol.deadline_s) return 0;
  const double updates = asynchronous_updates(config) / static_cast<double>(config.miner_count());
  return 1 + std::min(updates, kUpdatesWithinDeadline);
}

// The data decide the exact number.
std::uint64_t most_shards_of_task(const ExperimentConfig& config, const tasks::TaskNeeds& task) {
  const std::uint64_t miners = config.miner_count();
  if (const auto* const synthetic = config.task.options_as<tasks::SyntheticTask::Options>())
    return tasks::shards_of(*synthetic, miners);
  if (const auto* const timing = config.task.options_as<tasks::TimingTask::Options>())
    return timing->shards.value_or(miners);
  using Placement = learning::CoordinatorPlacement;
  if (const auto* const learns = config.task.options_as<tasks::LearningTask::Options>())
    if (const auto* const cut = learns->placement.options_as<Placement::Options>())
      return cut->shards.value_or(miners * cut->shards_per_miner.value_or(Placement::kDefaultShardsPerMiner));
  const bool is_known = task.most_updates > 0 && task.most_updates < kMaximumMiners;
  return is_known ? static_cast<std::uint64_t>(task.most_updates) : miners;
}

double most_open_chunks(const ExperimentConfig& config, std::uint64_t shards) {
  const protocol::DispatchConfig rules = *protocol_with_defaults(config).dispatch;
  double workers = 0;
  for (const MinerGroup& group : config.miners)
    workers +=
        static_cast<double>(protocol::workers_of(rules, static_cast<double>(usable_cores(config, group)), shards)) *
        static_cast<double>(group.nodes());
  const bool pushes = tasks::arrivals_of(config.task) != nullptr && protocol::has_growing_windows(rules);
  return workers * (pushes ? protocol::kSmallestWindow : 1 + rules.prefetch);
}

// An open chunk has its messages. Each chunk has entries in the plan, the books and the history, and an update that
// attackers may need twice.
double chunk_bytes(const ExperimentConfig& config, std::uint64_t shards, double update_bytes, double copies) {
  const protocol::ProtocolConfig rules = protocol_with_defaults(config);
  const auto chunks = static_cast<double>(protocol::most_chunks(rules, shards, config.miner_count()));
  // A request needs less memory than a chunk, because a service records no critical path.
  constexpr double kRequestBytes = 130;
  const bool are_plain_requests = tasks::arrivals_of(config.task) != nullptr && !config.protocol.verification;
  const double bytes_of_each = (are_plain_requests ? kRequestBytes : kChunkBytes) + 2 * update_bytes;
  return kOpenChunkBytes * most_open_chunks(config, shards) + copies * chunks * bytes_of_each;
}

std::string in_gigabytes(double bytes) {
  return bytes < 1e11 ? fmt::format("{:.3g} GB", bytes / 1e9) : fmt::format("{:.0f} GB", bytes / 1e9);
}

// The requests that are on their way follow from the latencies and the traffic.
void check_requests(const Network& network, const protocol::Workload& workload, double other_bytes) {
  const protocol::ProtocolConfig rules = protocol_with_defaults(network.config);
  double bytes = other_bytes;
  if (protocol::has_growing_windows(*rules.dispatch))
    bytes += kOpenChunkBytes * protocol::further_pushed_requests(rules, network.population, workload);
  const double limit = limit_or_usable_bytes(network.config.runtime.memory_limit_bytes);
  if (bytes <= limit) return;
  throw OutOfMemory<UserError>(fmt::format(
      "{}: /task/arrivals: with its {} requests and those that are open at once, the run may need {} of memory, and {} "
      "may be used; simulate a part of the miners with their part of the requests",
      network.config.file, workload.shards(), in_gigabytes(bytes), in_gigabytes(limit)));
}

// The number of pieces follows from the stakes, so the config alone does not tell it.
void check_pieces(const Network& network, const protocol::Workload& workload) {
  const ExperimentConfig& config = network.config;
  if (!config.protocol.pieces || !config.protocol.verification) return;
  const auto rule = config.protocol.verification.make();
  const stake::CappedStakes stakes{network.stake_weighting.get(), network.population.stake.units};
  const double cap = stake::cap_on_extra_work(network.stake_weighting.get());
  const std::uint64_t pieces =
      workload.shards() / protocol::largest_piece(config.protocol, rule.get(), stakes.all(), workload.shards(), cap);
  const double update_bytes = sizeof(double) * static_cast<double>(workload.update_size());
  const double bytes = static_cast<double>(pieces) * rule->most_updates() * (kChunkBytes + 2 * update_bytes);
  if (const double limit = limit_or_usable_bytes(config.runtime.memory_limit_bytes); bytes > limit)
    throw OutOfMemory<UserError>(fmt::format(
        "{}: /protocol/pieces: with {} pieces in a round, the run would need about {} of memory, and {} may be used; "
        "choose fewer shards or copies",
        config.file, pieces, in_gigabytes(bytes), in_gigabytes(limit)));
}

}  // namespace

double feature_bytes_per_miner(const ExperimentConfig& config) {
  const protocol::ProtocolConfig& protocol = config.protocol;
  double bytes = kTimerBytes * timers_per_miner(config);
  if (const RouteShape routes = route_shape(config); routes.links > 0) {
    bytes += 700 + 100 * routes.links;
    const bool has_single_transfers =
        protocol.is_asynchronous() || protocol.dispatch || protocol.accumulate || routes.couples_directions;
    if (has_single_transfers) bytes += 1000;
  }
  if (protocol.is_asynchronous()) bytes += 1200;
  if (protocol.dispatch) bytes += kDispatchedMinerBytes;
  if (protocol.accumulate) bytes += 1200;
  if (tasks::setup_of(config.task) != nullptr) bytes += 1500;
  if (config.faults.any()) bytes += 400;
  if (config.exchange.has_own_clocks() || config.exchange.is_direct() || config.exchange.is_tree()) bytes += 400;
  if (config.privacy || config.exchange.compressor().has_residual()) bytes += 300;
  if (config.runtime.clock == Clock::wall) bytes += 500;
  if (!config.incentives.delegation.empty()) bytes += 700;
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

double further_chunk_bytes(const ExperimentConfig& config, const tasks::TaskNeeds& task) {
  if (!config.protocol.dispatch) return 0;
  const double copies = config.protocol.verification ? config.protocol.verification.make()->most_updates() : 1;
  return std::max(0.0, chunk_bytes(config, most_shards_of_task(config, task), task.update_bytes, copies) -
                           kDispatchedMinerBytes * static_cast<double>(config.miner_count()));
}

double further_timer_bytes(const ExperimentConfig& config) {
  const auto miners = static_cast<double>(config.miner_count());
  const double counted = miners * timers_per_miner(config);
  return counted == 0 ? 0 : kTimerBytes * std::max(0.0, miners + asynchronous_updates(config) - counted);
}

void check_chunks(const Network& network, const protocol::Workload& workload) {
  const ExperimentConfig& config = network.config;
  check_pieces(network, workload);
  if (!config.protocol.dispatch) return;
  const protocol::DispatchConfig rules = *protocol_with_defaults(config).dispatch;
  const std::uint64_t chunks =
      protocol::most_chunks(protocol_with_defaults(config), workload.shards(), config.miner_count());
  const double bytes =
      chunk_bytes(config, workload.shards(), sizeof(double) * static_cast<double>(workload.update_size()), 1);
  if (workload.has_arrivals()) check_requests(network, workload, bytes);
  const double limit = limit_or_usable_bytes(config.runtime.memory_limit_bytes);
  if (bytes <= limit && most_open_chunks(config, workload.shards()) < 0x1p32) return;
  const bool sizes_chunks = protocol::queue_of(config.protocol).sizes_chunks;
  throw OutOfMemory<UserError>(fmt::format(
      "{}: /protocol/dispatch/{}: with up to {} chunks in a round, the run would need about {} of memory, and "
      "{} may be used; choose {}, or fewer backups or miners{}",
      config.file, sizes_chunks ? "queue" : "chunk", chunks, in_gigabytes(bytes), in_gigabytes(limit),
      sizes_chunks ? "a round without dispatch" : "larger chunks",
      rules.is_per_core() || rules.prefetch > 0 ? ", or set per_core to false and remove prefetch" : ""));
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
  const double bytes = kTimerBytes * (miners + timers - counted) +
                       total_bytes(usual_memory_needs(config, task_needs_of_rank(config, *network.task, ranks)));
  if (bytes <= *config.runtime.memory_limit_bytes) return;
  throw OutOfMemory<UserError>(fmt::format(
      "{}: /protocol/deadline: each assignment keeps a timer for so long, so the run may need {:.3g} GB of memory, and "
      "{:.3g} GB may be used; shorten the deadline, run fewer rounds, or raise /runtime/memory_limit",
      config.file, bytes / 1e9, *config.runtime.memory_limit_bytes / 1e9));
}

}  // namespace stakemine::experiment

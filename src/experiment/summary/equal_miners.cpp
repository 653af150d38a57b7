// SPDX-License-Identifier: Apache-2.0
#include "experiment/summary/equal_miners.hpp"

#include "experiment/run/network_run.hpp"

#include <algorithm>
#include <functional>
#include <numeric>

#include <fmt/core.h>

namespace stakemine::experiment {
namespace {

// A link that is used for less of the time delays little.
constexpr double kNotableLinkUse = 0.1;

bool has_equal_shards(const protocol::Workload& workload) {
  constexpr std::uint64_t kSample = 16;
  if (!workload.shards_of_miners().empty()) return true;
  for (std::uint64_t shard = 1; shard < std::min(kSample, workload.shards()); ++shard)
    if (workload.flops(0, {.first = shard, .count = 1}) != workload.flops(0, {.first = 0, .count = 1})) return false;
  return true;
}

}  // namespace

bool may_stay_in_step(const ExperimentConfig& config) {
  if (config.runtime.clock == Clock::wall || config.miner_count() < 2) return false;
  if (!config.protocol.dispatch && !config.protocol.is_asynchronous()) return false;
  return std::ranges::all_of(config.miners, [](const MinerGroup& group) {
    return group.speed.is_constant() && group.slowdown.make()->keeps_speed();
  });
}

bool shares_a_link(const Summary& summary) {
  if (summary.lengths || summary.destroyed_work) return false;  // Unequal shards and faults break the step.
  if (summary.graph || !summary.regions.empty()) return true;
  return summary.hub && std::max(summary.hub->utilisation_to_nodes, summary.hub->utilisation_to_hub) >= kNotableLinkUse;
}

std::vector<config::Override> speed_noise(const ExperimentConfig& config) {
  const config::Value noise = config::Value::make_object({{"type", "lognormal"}, {"sigma", 0.05}});
  std::vector<config::Override> changes;
  for (std::size_t group = 0; group < config.miners.size(); ++group)
    changes.push_back({{"miners", std::to_string(group), "slowdown"}, noise});
  return changes;
}

std::string miners_in_step(const Network& network, const NetworkRun& run, const protocol::Workload& workload) {
  constexpr double kFewestTurns = 3, kBitsPerByte = 8;
  const protocol::Population& miners = network.population;
  const double end_s = run.totals["virtual_time_s"].last, count = miners.size();
  if (!run.hub || end_s <= 0 || !may_stay_in_step(network.config) || network.model->link().jitter_s) return {};
  const auto is_common = [&](const std::vector<double>& column) {
    return std::all_of(column.begin(), column.begin() + miners.size(), [&](double one) { return one == column[0]; });
  };
  if (!is_common(miners.speed_flops) || !is_common(miners.bandwidth_bps) || !has_equal_shards(workload)) return {};
  // Every synchronous round begins in step, also with real miners.
  const double beginnings = network.config.protocol.is_asynchronous() ? 1 : static_cast<double>(run.totals.rounds());
  if (run.totals["results"].sum.value() < kFewestTurns * count * beginnings) return {};

  const bool sends_more = run.hub->busy_to_nodes_s >= run.hub->busy_to_hub_s;
  const double full_s = sends_more ? run.hub->busy_to_nodes_s : run.hub->busy_to_hub_s;
  const double own_bps = sends_more || miners.upload_bps.empty() ? miners.bandwidth_bps[0] : miners.upload_bps[0];
  const double alone_s = kBitsPerByte * (sends_more ? run.hub->sent_bytes : run.hub->received_bytes) / count / own_bps;
  const double computing_s = std::reduce(run.compute_s.begin(), run.compute_s.end()) / count;
  // Miners in step wait for each other's transfers, and the link is idle while they compute.
  if (std::min({full_s - alone_s, end_s - full_s, computing_s}) < kNotableLinkUse * end_s) return {};
  return fmt::format(
      R"(the hub's link is full for {:.0f} % of the time and then idle, because exactly equal miners stay in step; )"
      R"(real ones drift apart, so give them "slowdown": {{"type": "lognormal", "sigma": 0.05}})",
      100 * full_s / end_s);
}

}  // namespace stakemine::experiment

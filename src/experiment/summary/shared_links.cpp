// SPDX-License-Identifier: Apache-2.0
#include "experiment/summary/shared_links.hpp"

#include "experiment/summary/equal_miners.hpp"
#include "experiment/tally/wait_totals.hpp"
#include "input/text/cell_text.hpp"
#include "network/star.hpp"
#include "network/tree/tree.hpp"

#include <algorithm>
#include <map>
#include <numeric>

#include <fmt/core.h>

namespace stakemine::experiment {
namespace {

// A wait, a pause or a computation matters from this share of the run on.
constexpr double kNotableShareOfRun = 0.1;

std::string words_for_link(const std::string& name) {
  return name == kHubLink ? "the hub's link" : fmt::format("the link \"{}\"", config::shown_text(name));
}

// Adds the bytes of each node to the links of its route that have a name. Only these are shared.
void add_loads(const network::Network& links, network::Direction direction, std::map<std::size_t, LinkLoad>& loads) {
  const std::span<const std::uint64_t> bytes = links.bytes_of_nodes(direction);
  std::vector<network::RouteLink> route;
  for (std::uint32_t node = 0; node < bytes.size(); ++node) {
    route.clear();
    links.add_route(node, direction, route);
    for (const network::RouteLink& link : route) {
      if (link.name.empty()) continue;
      LinkLoad& load = loads[link.id];
      if (load.name.empty()) load.name = link.name;
      load.busy_s += static_cast<double>(bytes[node]) / link.bandwidth_Bps;
    }
  }
}

// The latencies of up to a thousand miners whose updates pass this link.
std::vector<std::pair<MinerIndex, double>> latencies_behind(const std::string& name, const network::Network& links,
                                                            MinerIndex miners) {
  constexpr MinerIndex kSample = 1000;
  std::vector<std::pair<MinerIndex, double>> latencies;
  std::vector<network::RouteLink> route;
  const std::uint64_t count = std::min(miners, kSample);
  for (std::uint64_t i = 0; i < count; ++i) {
    const auto miner = static_cast<MinerIndex>(i * miners / count);
    route.clear();
    if (name != kHubLink) links.add_route(miner, network::Direction::to_hub, route);
    if (name != kHubLink && std::ranges::count(route, name, &network::RouteLink::name) == 0) continue;
    if (const auto latency = links.time_alone({.node = miner, .direction = network::Direction::to_hub}))
      latencies.emplace_back(miner, seconds(*latency));
  }
  return latencies;
}

std::string miners_in_step(const Network& network, const NetworkRun& run, const RunResult& result) {
  constexpr double kMinTurns = 3;
  const protocol::Population& miners = network.population;
  const auto& jitter_s = network.model->link().jitter_s;
  if (!may_stay_in_step(network.config) || !shares_a_link(result.summary) || (jitter_s && !jitter_s->is_constant()))
    return {};
  const auto is_common = [&](const std::vector<double>& column) {
    return std::all_of(column.begin(), column.begin() + miners.size(),
                       [&](double value) { return value == column[0]; });
  };
  if (!is_common(miners.speed_flops) || !is_common(miners.bandwidth_bps)) return {};
  // Every synchronous round begins in step, also with real miners.
  const double beginnings = network.config.protocol.is_asynchronous() ? 1 : static_cast<double>(run.totals.rounds());
  const double end_s = result.summary.virtual_time_s, count = miners.size(), full_s = run.busiest_link.busy_s;
  if (run.totals["results"].sum.value() < kMinTurns * count * beginnings) return {};
  // Miners in step wait for each other's transfers, and the link is idle while they compute.
  const double computing_s = std::reduce(result.miners.compute_s.begin(), result.miners.compute_s.end()) / count;
  if (std::min({full_s, end_s - full_s, computing_s}) < kNotableShareOfRun * end_s) return {};
  return fmt::format(R"({} is full for {:.0f} % of the time and then idle, because exactly equal miners stay in step; )"
                     R"(real ones drift apart, so give them "slowdown": {{"type": "lognormal", "sigma": 0.05}})",
                     words_for_link(run.busiest_link.name), 100 * full_s / end_s);
}

// Updates that fill a link overflow its queue, and TCP needs several round trips to recover. Distant senders suffer
// most if they compete with near ones. docs/reference/validation.md has the measurements behind these numbers.
std::string packet_loss(const Network& network, const NetworkRun& run, const RunResult& result) {
  const Summary& summary = result.summary;
  constexpr double kFullShare = 1.0 / 3, kRoundTrips = 8, kNotableIfUnequal = 0.1, kNotableIfEqual = 0.25;
  constexpr double kMinOverload = 2, kBitsPerByte = 8;
  const double full_s = run.upload_link.busy_s;
  if (full_s < kFullShare * summary.virtual_time_s) return {};
  // Miners that work at their own pace may use a link in turns.
  const bool is_asynchronous = network.config.protocol.is_asynchronous();
  if ((is_asynchronous || network.config.protocol.dispatch) && shared_link_wait(summary) < kNotableShareOfRun)
    return {};
  const protocol::Population& miners = network.population;
  std::vector<double> latencies_s;
  double own_bps = 0;
  for (const auto& [miner, latency_s] : run.upload_latencies_s) {
    if (result.miners.results[miner] == 0) continue;
    latencies_s.push_back(latency_s);
    own_bps += (miners.upload_bps.empty() ? miners.bandwidth_bps : miners.upload_bps)[miner];
  }
  if (latencies_s.size() < 2) return {};
  // No queue overflows unless the miners' own links are together much wider than the shared one.
  const double own_bits = kBitsPerByte * run.hub.value_or(network::HubTraffic{}).received_bytes / miners.size();
  if (full_s < kMinOverload * own_bits * static_cast<double>(latencies_s.size()) / own_bps) return {};
  // In asynchronous mode, a miner's turn takes the place of a round.
  const auto workers = std::ranges::count_if(result.miners.results, [](std::uint64_t results) { return results > 0; });
  const double turns = is_asynchronous ? run.totals["results"].sum.value() / static_cast<double>(workers)
                                       : static_cast<double>(run.totals.rounds());
  const auto [nearest_s, farthest_s] = std::ranges::minmax(latencies_s);
  const double excess = kRoundTrips * 2 * farthest_s * turns / summary.virtual_time_s;
  if (excess < (farthest_s >= 2 * nearest_s ? kNotableIfUnequal : kNotableIfEqual)) return {};
  return fmt::format(
      "real rounds may take about {:.0f} % longer: distant miners fill {} with their updates, and TCP's recovery from "
      "lost packets is not simulated",
      100 * excess, words_for_link(run.upload_link.name));
}

// In a sorted list of stakes, the miners that get work stand together.
std::string uneven_aggregators(const Network& network, const NetworkRun& run, const RunResult& result) {
  constexpr double kNotableImbalance = 2;
  const auto* const tree = network.config.exchange.pattern.options_as<network::TreeOptions>();
  if (tree == nullptr || tree->assignment || run.imbalance_of_aggregators < kNotableImbalance ||
      shared_link_wait(result.summary) < kNotableShareOfRun)
    return {};
  return fmt::format(R"(one aggregator serves {:.1f} times its share of the updates, because each has consecutive )"
                     R"(miners, and not all miners work (/exchange/assignment))",
                     run.imbalance_of_aggregators);
}

}  // namespace

void keep_busiest_links(const Network& network, const network::Network& links, NetworkRun& run) {
  const network::HubTraffic hub = links.traffic();
  run.upload_link = {std::string{kHubLink}, hub.busy_to_hub_s};
  run.busiest_link = {std::string{kHubLink}, std::max(hub.busy_to_hub_s, hub.busy_to_nodes_s)};
  if (network.config.exchange.is_tree() || network.config.exchange.is_direct()) return;
  if (!network.config.network.is<network::Star>()) {
    std::map<std::size_t, LinkLoad> loads;  // A link may carry both directions together.
    for (const auto& [direction, busiest] : {std::pair{network::Direction::to_hub, &run.upload_link},
                                             std::pair{network::Direction::to_node, &run.busiest_link}}) {
      add_loads(links, direction, loads);
      for (const auto& [id, load] : loads)
        if (load.busy_s > busiest->busy_s) *busiest = load;
    }
  }
  run.upload_latencies_s = latencies_behind(run.upload_link.name, links, network.population.size());
}

void warn_of_shared_links(const Network& network, const NetworkRun& run, RunResult& result) {
  if (!run.hub || result.summary.virtual_time_s <= 0) return;
  add_warning(result.summary, "miners_in_step", miners_in_step(network, run, result));
  add_warning(result.summary, "packet_loss", packet_loss(network, run, result));
  add_warning(result.summary, "uneven_aggregators", uneven_aggregators(network, run, result));
}

}  // namespace stakemine::experiment

// SPDX-License-Identifier: Apache-2.0
#include "experiment/summary/hub_place.hpp"

#include "experiment/config/leaders.hpp"
#include "experiment/summary/assumed_values.hpp"
#include "input/text/cell_text.hpp"
#include "network/regions.hpp"

#include <algorithm>
#include <vector>

#include <fmt/core.h>

namespace stakemine::experiment {
namespace {

double waited_for_links_s(const Summary& summary, const std::vector<std::string>& links) {
  if (!summary.waits) return 0;
  for (const WaitCause& cause : summary.waits->causes)
    if (std::ranges::count(links, cause.link) > 0) return cause.time_s;
  return 0;
}

DefaultHubPlace first_region(const network::Regions::Options& options, const RunResult& result) {
  const std::string& name = options.regions.front().name;
  const network::RegionPairs pairs{options};
  double farthest_s = 0;
  for (const std::uint32_t region : result.miners.place) farthest_s = std::max(farthest_s, pairs.latency_s(0, region));
  return {.text = fmt::format(R"(coordinator in the first region, "{}")", config::shown_text(name)),
          .latency_s = std::max(0.0, farthest_s - pairs.latency_s(0, 0)),
          .shared_link_s = waited_for_links_s(result.summary, {"uplink of " + name, "downlink of " + name})};
}

DefaultHubPlace first_node(const RunResult& result) {
  const std::string& name = result.summary.graph->hub;
  const MinerTable& miners = result.miners;
  double farthest_s = 0;
  for (std::size_t miner = 0; miner < miners.path_latency_s.size(); ++miner)
    farthest_s = std::max(farthest_s, miners.path_latency_s[miner] - miners.latency_s[miner]);
  std::vector<std::string> links;
  for (const LinkReport& link : result.links)
    if (link.from == name || link.to == name) links.push_back(link.name);
  return {.text = fmt::format(R"(coordinator at the first node, "{}")", config::shown_text(name)),
          .latency_s = farthest_s,
          .shared_link_s = waited_for_links_s(result.summary, links)};
}

}  // namespace

std::optional<DefaultHubPlace> default_hub_place(const Network& network, const RunResult& result) {
  const ExperimentConfig& config = network.config;
  const std::vector<std::string>& places = result.miners.place_names;
  if (places.size() < 2 || leader_options(config) || config.exchange.is_direct()) return std::nullopt;
  if (const auto* const options = config.network.options_as<network::Regions::Options>()) {
    if (options->hub.region) return std::nullopt;
    return first_region(*options, result);
  }
  if (!result.summary.graph || is_written(config, "/network/hub/node")) return std::nullopt;
  return first_node(result);
}

}  // namespace stakemine::experiment

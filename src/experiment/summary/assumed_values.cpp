// SPDX-License-Identifier: Apache-2.0
#include "experiment/summary/assumed_values.hpp"

#include "stakemine/network/full_mesh.hpp"

#include "experiment/config/leaders.hpp"
#include "experiment/config/network_defaults.hpp"
#include "input/text/cell_text.hpp"
#include "network/readers/whole_graph.hpp"
#include "network/regions.hpp"
#include "network/star.hpp"

#include <algorithm>
#include <optional>
#include <string_view>
#include <vector>

#include <fmt/core.h>

namespace stakemine::experiment {
namespace {

using config::Dimension;

std::string default_in_words(double value, Dimension dimension) {
  return "the default of " + config::format_quantity(value, dimension);
}

// A value that some or all miners have for their own link.
struct AssumedLink {
  double value = 0;
  std::string words{};
  bool is_for_all = false;

  [[nodiscard]] std::string text() const { return is_for_all ? words : words + " where no other value is given"; }
};

bool has_value(const config::Quantity& quantity, double value) {
  return quantity.is_constant() && quantity.constant() == value;
}

// Whether the config states no window, and its runs have one that may limit them.
bool has_assumed_window(const ExperimentConfig& config, const network::NetworkModel& model) {
  const std::optional<network::TcpConfig> tcp = tcp_of(config);
  return tcp && !model.tcp()->max_window_bytes && tcp->window_bytes() < network::kUnlimitedWindow_bytes;
}

std::optional<AssumedLink> assumed_bandwidth(const ExperimentConfig& config, const network::LinkConfig& link) {
  const double usual_bps = network::LinkConfig{}.bandwidth_bps.constant();
  if (!has_value(link.bandwidth_bps, usual_bps)) return std::nullopt;
  std::size_t directions = 0;
  for (const MinerGroup& group : config.miners)
    if (!group.bandwidth)
      directions += (group.upload || link.upload_bps ? 0U : 1U) + (group.download || link.download_bps ? 0U : 1U);
  if (directions == 0) return std::nullopt;
  return AssumedLink{.value = link.bandwidth_bps.constant(),
                     .words = default_in_words(usual_bps, Dimension::bandwidth),
                     .is_for_all = directions == 2 * config.miners.size()};
}

std::optional<AssumedLink> assumed_latency(const ExperimentConfig& config, const network::LinkConfig& link) {
  const double usual_s = network::LinkConfig{}.latency_s.constant();
  const auto groups = std::ranges::count_if(config.miners, [](const MinerGroup& group) { return !group.latency; });
  if (groups == 0 || !has_value(link.latency_s, usual_s)) return std::nullopt;
  const bool is_only_latency = config.network.options_as<network::Star::Options>() != nullptr && !link.jitter_s;
  return AssumedLink{.value = usual_s,
                     .words = default_in_words(usual_s, Dimension::duration),
                     .is_for_all = is_only_latency && groups == std::ssize(config.miners)};
}

template <class... Models>
const network::HubConfig* hub_among(const ExperimentConfig& config) {
  const network::HubConfig* hub = nullptr;
  const auto take = [&](const auto* options) { hub = options != nullptr ? &options->hub : hub; };
  (take(config.network.options_as<typename Models::Options>()), ...);
  return hub;
}

std::string assumed_hub(const ExperimentConfig& config) {
  if (leaders_use_own_links(config)) return "the bandwidth of the validator that leads";
  const auto* const hub = hub_among<network::Star, network::Regions, network::Graph, network::FullMesh>(config);
  const double usual_bps = network::HubConfig{}.bandwidth_bps;
  if (hub == nullptr || hub->bandwidth_bps != usual_bps || hub->upload_bps || hub->download_bps) return {};
  return default_in_words(usual_bps, Dimension::bandwidth) + (hub->servers > 1U ? " for each server" : "");
}

// [links] of the whole graph: their bandwidth in words, or nothing if it is given.
std::vector<std::string> assumed_bandwidths_of_links(const network::WholeGraph& graph) {
  const std::vector<network::GraphLinkConfig>& links = graph.options.links;
  const std::optional<network::TopologyConfig>& topology = graph.options.topology;
  const std::size_t typed = links.size() - (topology ? topology->content->links.size() : 0);
  std::vector<std::string> words(links.size());
  for (std::size_t link = 0; link < links.size(); ++link) {
    const double bandwidth_bps = links[link].bandwidth_bps;
    if (link < typed ? bandwidth_bps == network::GraphLinkConfig{}.bandwidth_bps
                     : topology->content->lacks_bandwidth[link - typed] && bandwidth_bps == topology->bandwidth_bps)
      words[link] = default_in_words(bandwidth_bps, Dimension::bandwidth) +
                    (link < typed ? "" : " for links whose bandwidth the file lacks");
  }
  return words;
}

void add_assumed_graph(const network::WholeGraph& graph, std::map<std::string, std::string>& values) {
  const std::vector<std::string> words = assumed_bandwidths_of_links(graph);
  const std::vector<bool> used = graph.used_links();
  const std::optional<network::TopologyConfig>& topology = graph.options.topology;
  const std::size_t typed = words.size() - (topology ? topology->content->links.size() : 0);
  for (std::size_t link = 0; link < words.size(); ++link) {
    if (!used[link]) continue;
    if (link < typed) {
      values[fmt::format(R"(the link "{}")", config::shown_text(graph.options.links[link].name))] = words[link];
      continue;
    }
    if (!words[link].empty()) values["the graph's links"] = words[link];
    if (topology->content->lacks_latency[link - typed])
      values["latency"] =
          default_in_words(topology->latency_s, Dimension::duration) + " for links whose latency the file lacks";
  }
}

std::string assumed_time_of_messages(const ExperimentConfig& config, const Summary& summary) {
  if (!summary.waits || !summary.hub || summary.messages == 0) return {};
  const auto model = config.network.make();
  double messages_s = 0;
  for (const WaitCause& cause : summary.waits->causes)
    if (cause.name == "messages" || cause.name == "large_transfer") messages_s += cause.time_s;
  const bool has_slow_link = std::ranges::count(summary.waits->causes, "slow_link", &WaitCause::name) > 0;
  if (messages_s == 0 || has_slow_link || config.protocol.is_asynchronous()) return {};
  const double one_way_s = messages_s / static_cast<double>(2 * summary.rounds);
  const double message_bits = 8 * static_cast<double>(summary.bytes) / static_cast<double>(summary.messages);
  if (const auto link = assumed_bandwidth(config, model->link());
      link && link->is_for_all && 2 * message_bits / link->value > one_way_s)
    return link->words;
  const auto link = assumed_latency(config, model->link());
  return link && link->is_for_all && 2 * link->value > one_way_s ? link->words + " for latency" : "";
}

}  // namespace

bool is_written(const ExperimentConfig& config, std::string_view pointer) {
  return std::ranges::count(config.written, pointer) > 0;
}

std::vector<UsedDefault> defaults_of_network(const ExperimentConfig& config) {
  using enum UsedDefault::Effect;
  std::vector<UsedDefault> defaults;
  const auto add = [&](const char* name, const std::string& field, double value, UsedDefault::Effect effect) {
    Dimension dimension = Dimension::bandwidth;
    if (effect == latency) dimension = Dimension::duration;
    if (effect == window) dimension = Dimension::size;
    const std::string text = fmt::format("{} {}", name, config::format_quantity(value, dimension));
    if (!is_written(config, "/network/" + field) && std::ranges::count(defaults, text, &UsedDefault::text) == 0)
      defaults.push_back({text, value, effect});
  };
  const auto model = config.network.make();
  if (const auto link = assumed_latency(config, model->link())) add("latency", "link/latency", link->value, latency);
  if (const auto link = assumed_bandwidth(config, model->link()))
    add("bandwidth", "link/bandwidth", link->value, own_link);
  if (!assumed_hub(config).empty() && !leaders_use_own_links(config) && !config.exchange.is_direct())
    add("coordinator's link", "hub/bandwidth", network::HubConfig{}.bandwidth_bps, hub_link);
  if (has_assumed_window(config, *model)) add("TCP window", "tcp/max_window", network::kUsualWindow_bytes, window);
  const auto* const graph = config.network.options_as<network::Graph::Options>();
  if (graph == nullptr) return defaults;
  for (std::size_t link = 0; link < std::min(graph->links.size(), kWrittenElements); ++link)
    if (const double rate_bps = graph->links[link].bandwidth_bps; rate_bps == network::GraphLinkConfig{}.bandwidth_bps)
      add("links without a bandwidth", fmt::format("links/{}/bandwidth", link), rate_bps, graph_link);
  if (const auto& file = graph->topology) {
    if (std::ranges::count(file->content->lacks_bandwidth, true) > 0)
      add("links without a bandwidth", "topology/bandwidth", file->bandwidth_bps, graph_link);
    if (std::ranges::count(file->content->lacks_latency, true) > 0)
      add("links without a latency", "topology/latency", file->latency_s, latency);
  }
  return defaults;
}

std::map<std::string, std::string> assumed_values_of_limits(const ExperimentConfig& config) {
  const auto model = config.network.make();
  std::map<std::string, std::string> values{{"the coordinator's link", assumed_hub(config)}};
  if (const auto link = assumed_bandwidth(config, model->link())) values["the nodes' links"] = link->text();
  if (const auto link = assumed_latency(config, model->link())) values["latency"] = link->text();
  if (has_assumed_window(config, *model))
    values["TCP's window"] = default_in_words(network::kUsualWindow_bytes, Dimension::size);
  if (const auto* const graph = config.network.options_as<network::Graph::Options>())
    add_assumed_graph(network::WholeGraph{*graph}, values);
  std::erase_if(values, [](const auto& entry) { return entry.second.empty(); });
  return values;
}

AssumedValues assumed_values_of_run(const ExperimentConfig& config, const Summary& summary) {
  AssumedValues values{.hub = summary.hub ? assumed_hub(config) : "",
                       .messages = assumed_time_of_messages(config, summary)};
  const auto* const options = config.network.options_as<network::Graph::Options>();
  if (options == nullptr || !summary.graph || summary.graph->links.empty()) return values;
  const network::WholeGraph graph{*options};
  const auto busiest =
      std::ranges::find(graph.options.links, summary.graph->links.front().name, &network::GraphLinkConfig::name);
  values.busiest_link =
      assumed_bandwidths_of_links(graph).at(static_cast<std::size_t>(busiest - graph.options.links.begin()));
  return values;
}

}  // namespace stakemine::experiment

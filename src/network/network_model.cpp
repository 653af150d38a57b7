// SPDX-License-Identifier: Apache-2.0
#include "stakemine/network/network_model.hpp"

#include "stakemine/config/description.hpp"
#include "stakemine/core/error.hpp"
#include "stakemine/network/full_mesh.hpp"

#include "config/member_calls.hpp"
#include "network/describe_hub.hpp"
#include "network/graph.hpp"
#include "network/regions.hpp"
#include "network/star.hpp"
#include "network/tcp.hpp"

#include <cmath>
#include <limits>
#include <string_view>

#include <fmt/core.h>

namespace stakemine::network {
namespace {

void check_column(std::span<const double> values, std::string_view field, const config::Range& range,
                  config::Dimension dimension) {
  for (std::size_t node = 0; node < values.size(); ++node) {
    if (std::isfinite(values[node]) && range.contains(values[node])) continue;
    throw UserError(
        fmt::format("network: {} of node {} must be {}, but is {}", field, node, range.text(dimension), values[node]));
  }
}

struct LinkTexts {
  std::string_view name, bandwidth, latency;
};

template <class Link>
void check_link(const Link& link, const config::ReportError& report_error) {
  const auto refuse_list = [&](std::string_view key, const std::optional<config::Quantity>& quantity) {
    if (quantity) config::refuse_list(key, *quantity, report_error);
  };
  refuse_list("bandwidth", link.bandwidth_bps);
  refuse_list("upload", link.upload_bps);
  refuse_list("download", link.download_bps);
  refuse_list("latency", link.latency_s);
  refuse_list("jitter", link.jitter_s);
}

// \tparam Link LinkConfig or WrittenLink.
template <class Link>
config::Description<Link> describe_link(const LinkTexts& texts) {
  const config::FieldOptions rate{.dimension = config::Dimension::bandwidth,
                                  .range = config::above(0),
                                  .relief = config::rises("the nodes' links")};
  const config::FieldOptions delay{
      .dimension = config::Dimension::duration, .range = config::at_least(0), .relief = config::falls("latency")};
  return config::Description<Link>(texts.name, "The link of each node.")
      .field("bandwidth", &Link::bandwidth_bps, texts.bandwidth, rate)
      .field("upload", &Link::upload_bps, "Capacity from the node. Default: bandwidth.", rate)
      .field("download", &Link::download_bps, "Capacity to the node. Default: bandwidth.", rate)
      .field("latency", &Link::latency_s, texts.latency, delay)
      .field("jitter", &Link::jitter_s,
             "Extra latency of each message, drawn per message and added after its transfer; none if absent. Only "
             "a distribution varies. Under the wall clock, it needs a delay_scale.",
             delay)
      .check(check_link<Link>);
}

}  // namespace

const config::ObjectDescription& HubConfig::description() {
  static const auto described = with_hub_fields(config::Description<HubConfig>("hub", "The coordinator's own link."));
  return described;
}

const config::ObjectDescription& LinkConfig::description() {
  static const auto described = describe_link<LinkConfig>(
      {.name = "node_link",
       .bandwidth = "Capacity in each direction.",
       .latency = "Latency in one direction, in addition to the transmission time."});
  return described;
}

const config::ObjectDescription& WrittenLink::description() {
  static const auto described = describe_link<WrittenLink>(
      {.name = "link",
       .bandwidth = "Capacity in each direction. Default: 100 Mbit/s, or no limit if regions or a graph state the "
                    "bandwidths of the paths.",
       .latency = "Latency in one direction, in addition to the transmission time. Default: 20 ms, or 0 if regions, "
                  "a graph or a full mesh state the latencies of the paths."});
  return described;
}

LinkConfig WrittenLink::with_defaults(StatedByPaths stated) const {
  LinkConfig link;
  if (stated.bandwidth) link.bandwidth_bps = config::Quantity{kUnlimited_bps};
  if (stated.latency) link.latency_s = config::Quantity{0.0};
  if (bandwidth_bps) link.bandwidth_bps = *bandwidth_bps;
  if (latency_s) link.latency_s = *latency_s;
  link.upload_bps = upload_bps;
  link.download_bps = download_bps;
  link.jitter_s = jitter_s;
  return link;
}

const config::Family<NetworkModel>& NetworkModel::family() {
  using config::member;
  static const config::Family<NetworkModel> all{
      "network",
      "The network model, which determines how long messages take.",
      {
          member<Star, NetworkModel>(
              "star", "One link per node; on a full hub, half the latency gives twice the rate, as with TCP.",
              "Bertsekas and Gallager 1992, Data Networks, 6.5.2; Velho, Schnorr, Casanova, "
              "Legrand 2013, doi:10.1145/2517448"),
          member<Regions, NetworkModel>("regions",
                                        "Regions with latencies between them, and uplinks shared by their nodes.",
                                        "Bertsekas and Gallager 1992, Data Networks, 6.5.2; Velho, Schnorr, Casanova, "
                                        "Legrand 2013, doi:10.1145/2517448"),
          member<Graph, NetworkModel>("graph", "Named nodes, links between them, and routes over these links.",
                                      "Bertsekas and Gallager 1992, Data Networks, 6.5.2; Dijkstra 1959, "
                                      "doi:10.1007/BF01386390"),
          member<FullMesh, NetworkModel>("full_mesh", "Every node has a direct path to the hub, with its own latency.",
                                         "Dabek, Cox, Kaashoek, Morris 2004, doi:10.1145/1030194.1015471"),
      }};
  return all;
}

std::unique_ptr<Network> NetworkModel::build(const LinkColumns& links) const {
  STAKEMINE_ASSERT(
      links.latency_s.size() == links.bandwidth_bps.size() && links.latency_s.size() == links.from_nodes_bps().size(),
      "columns must have the same length");
  STAKEMINE_ASSERT(links.latency_s.size() <= std::numeric_limits<std::uint32_t>::max());
  check_column(links.latency_s, "the latency", config::at_least(0), config::Dimension::duration);
  check_column(links.bandwidth_bps, "the bandwidth", config::above(0), config::Dimension::bandwidth);
  check_column(links.upload_bps, "the upload", config::above(0), config::Dimension::bandwidth);
  LinkColumns connected = links;
  if (connected.tcp.config == nullptr) connected.tcp.config = tcp();
  TcpConfig of_all_servers;
  if (connected.tcp.config != nullptr) {
    of_all_servers = side_by_side(*connected.tcp.config, links.hub != nullptr ? 1 : servers());
    connected.tcp.config = &of_all_servers;
  }
  return config::call_member(*this, [&] { return do_build(connected); });
}

}  // namespace stakemine::network

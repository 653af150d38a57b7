// SPDX-License-Identifier: Apache-2.0
#include "stakemine/network/network_model.hpp"

#include "stakemine/config/description.hpp"
#include "stakemine/core/error.hpp"
#include "stakemine/network/full_mesh.hpp"
#include "stakemine/network/graph.hpp"
#include "stakemine/network/regions.hpp"
#include "stakemine/network/star.hpp"
#include "stakemine/network/tcp.hpp"

#include "config/member_calls.hpp"
#include "network/describe_hub.hpp"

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

}  // namespace

const config::ObjectDescription& HubConfig::description() {
  static const auto described = with_hub_fields(config::Description<HubConfig>("hub", "The coordinator's own link."));
  return described;
}

const config::ObjectDescription& LinkConfig::description() {
  static const auto described =
      config::Description<LinkConfig>("link", "The link of each node.")
          .field("bandwidth", &LinkConfig::bandwidth_bps, "Capacity in each direction.",
                 {.dimension = config::Dimension::bandwidth,
                  .range = config::above(0),
                  .relief = config::rises("the nodes' links")})
          .field("upload", &LinkConfig::upload_bps, "Capacity from the node. Default: bandwidth.",
                 {.dimension = config::Dimension::bandwidth,
                  .range = config::above(0),
                  .relief = config::rises("the nodes' links")})
          .field("download", &LinkConfig::download_bps, "Capacity to the node. Default: bandwidth.",
                 {.dimension = config::Dimension::bandwidth,
                  .range = config::above(0),
                  .relief = config::rises("the nodes' links")})
          .field("latency", &LinkConfig::latency_s, "Latency in one direction, in addition to the transmission time.",
                 {.dimension = config::Dimension::duration,
                  .range = config::at_least(0),
                  .relief = config::falls("latency")})
          .field(
              "jitter", &LinkConfig::jitter_s,
              "Extra latency of each message, drawn per message and added after its transfer; none if absent. Only "
              "a distribution varies. Under the wall clock, it needs a delay_scale.",
              {.dimension = config::Dimension::duration,
               .range = config::at_least(0),
               .relief = config::falls("latency")})
          .check([](const LinkConfig& link, const config::ReportError& report_error) {
            config::refuse_list("bandwidth", link.bandwidth_bps, report_error);
            if (link.upload_bps) config::refuse_list("upload", *link.upload_bps, report_error);
            if (link.download_bps) config::refuse_list("download", *link.download_bps, report_error);
            config::refuse_list("latency", link.latency_s, report_error);
            if (link.jitter_s) config::refuse_list("jitter", *link.jitter_s, report_error);
          });
  return described;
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

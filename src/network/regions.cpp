// SPDX-License-Identifier: Apache-2.0
#include "network/regions.hpp"

#include "stakemine/core/error.hpp"

#include "core/interruption.hpp"
#include "network/describe_hub.hpp"
#include "network/describe_place.hpp"
#include "network/fluid_network.hpp"
#include "network/fluid_units.hpp"
#include "network/star_network.hpp"
#include "network/tcp_field.hpp"
#include "network/tcp_network.hpp"

#include <algorithm>

#include <fmt/core.h>

namespace stakemine::network {
namespace {

std::size_t region_of_hub(const Regions::Options& options) {
  return options.hub.region ? place_named(places_of(options.regions), *options.hub.region) : 0;
}

std::vector<std::string> region_names(const Regions::Options& options) {
  std::vector<std::string> names;
  for (const RegionConfig& region : options.regions) names.push_back(region.name);
  return names;
}

bool has_rows(const RegionMatrix& matrix) {
  return matrix.file || (!matrix.between_all && !matrix.empty());
}

// \param key "latency" or "bandwidth".
void check_matrix(const Regions::Options& options, const RegionMatrix& matrix, std::string_view key,
                  const config::ReportError& report_error) {
  const std::size_t regions = options.regions.size();
  const std::string expected = fmt::format("expected {0} rows of {0} {1}, one for each region", regions,
                                           key == "latency" ? "latencies" : "bandwidths");
  if (!matrix.has_values()) {
    if (regions > 1) report_error(key, "is missing; " + expected);
    return;
  }
  if (!has_rows(matrix)) return;
  try {
    const RegionMatrix::Rows rows = matrix.rows_for(region_names(options), 0);
    const bool is_square =
        rows.size() == regions && std::ranges::all_of(rows, [&](const auto& row) { return row.size() == regions; });
    if (!is_square) report_error(key, "has the wrong shape; " + expected);
  } catch (const UserError& error) {
    report_error(key, error.lines().front());
  }
}

void check_options(const Regions::Options& options, const config::ReportError& report_error) {
  if (options.regions.empty()) return report_error("regions", "is empty; expected at least one region");
  check_places(places_of(options.regions), "regions", report_error);
  check_matrix(options, options.latency_s, "latency", report_error);
  if (options.bandwidth_bps) check_matrix(options, *options.bandwidth_bps, "bandwidth", report_error);
  if (region_of_hub(options) == options.regions.size())
    report_error(
        "hub", fmt::format("is in \"{}\", which is not a region; expected the name of a region", *options.hub.region));
}

// Whether each region other than the coordinator's has a link at its border, and there is such a region.
bool has_links_at_all_borders(const Regions::Options& options) {
  const std::size_t home = region_of_hub(options);
  for (std::size_t index = 0; index < options.regions.size(); ++index) {
    const RegionConfig& region = options.regions[index];
    if (index != home && !region.uplink_bps && !region.downlink_bps) return false;
  }
  return options.regions.size() > 1;
}

StatedByPaths stated_by_regions(const Regions::Options& options) {
  const bool has_matrix_of_bandwidths = options.bandwidth_bps && options.bandwidth_bps->has_values();
  return {.latency = options.latency_s.has_values(),
          .bandwidth = has_matrix_of_bandwidths || has_links_at_all_borders(options)};
}

// Without links at the borders, and with equal latencies in both directions, regions are a star.
std::unique_ptr<Network> star_of_regions(const Regions::Options& options, const RegionPairs& pairs,
                                         std::span<const std::uint32_t> region_of, LinkColumns links) {
  const std::size_t home = pairs.hub_region();
  std::vector<double> latency_s(links.latency_s.begin(), links.latency_s.end()), down_bps, up_bps;
  for (std::size_t node = 0; node < region_of.size(); ++node) latency_s[node] += pairs.latency_s(home, region_of[node]);
  links.latency_s = latency_s;
  if (!options.bandwidth_bps) return make_star(options.hub, links);
  for (std::size_t node = 0; node < region_of.size(); ++node) {
    down_bps.push_back(std::min(links.bandwidth_bps[node], pairs.limit_bps(home, region_of[node])));
    up_bps.push_back(std::min(links.from_nodes_bps()[node], pairs.limit_bps(region_of[node], home)));
  }
  links.bandwidth_bps = down_bps;
  links.upload_bps = up_bps;
  return make_star(options.hub, links);
}

}  // namespace

const config::ObjectDescription& RegionConfig::description() {
  static const auto described =
      place_description<RegionConfig>("region", "A region, whose nodes are close to each other.")
          .field("uplink", &RegionConfig::uplink_bps,
                 "Bandwidth out of the region, shared by its nodes; unlimited if absent.",
                 {.dimension = config::Dimension::bandwidth,
                  .range = config::above(0),
                  .relief = config::rises("the nodes' links")})
          .field("downlink", &RegionConfig::downlink_bps,
                 "Bandwidth into the region, shared by its nodes; unlimited if absent.",
                 {.dimension = config::Dimension::bandwidth,
                  .range = config::above(0),
                  .relief = config::rises("the nodes' links")});
  return described;
}

const config::ObjectDescription& RegionHubConfig::description() {
  static const auto described = with_hub_fields(
      config::Description<RegionHubConfig>("region_hub", "The coordinator's own link and position.")
          .field("region", &RegionHubConfig::region, "The coordinator's region; the first one if absent."));
  return described;
}

const config::ObjectDescription& Regions::Options::description() {
  static const auto described =
      config::Description<Options>("regions", "Regions with latencies between them, and shared links at their borders.")
          .field("hub", &Options::hub, "The coordinator's own link and position.")
          .field("link", &Options::link, "The link of each node; its latency is added to that between regions.")
          .field("regions", &Options::regions,
                 "The list of places, with their miners: counts, shares (which must add up to 1) or names of groups."
                 R"( Example: "network": {"type": "regions", "hub": {"region": "eu"}, "regions": [{"name": "eu",)"
                 R"( "groups": ["near"]}, {"name": "us", "groups": ["far"], "uplink": "1 Gbit/s" /* shared */}],)"
                 R"( "latency": [["5 ms", "50 ms"], ["50 ms", "5 ms"]]}, "miners": [{"name": "near"},)"
                 R"( {"name": "far", "bandwidth": "20 Mbit/s"}])",
                 {.required = true})
          .field("latency", &Options::latency_s,
                 "Latencies between regions in one direction: one row per region that a message leaves, one column per "
                 "region that it enters, in the order of the list. Or a table, or one latency between all regions.",
                 {.dimension = config::Dimension::duration,
                  .range = config::at_least(0),
                  .relief = {.kind = config::Relief::Kind::falls,
                             .limit = "latency",
                             .caution = "Distance sets the latency between regions, so the machines must move closer together."}})
          .field("bandwidth", &Options::bandwidth_bps,
                 "The highest rate of each single transfer between two regions, in the same forms as the latencies; "
                 "null in a row means no limit. Default: no limits.",
                 {.dimension = config::Dimension::bandwidth,
                  .range = config::above(0),
                  .relief = config::rises("the nodes' links")})
          .field(TcpField<Options>{})
          .check(check_options);
  return described;
}

RegionPairs::RegionPairs(const Regions::Options& options)
    : hub_region_(region_of_hub(options)),
      latency_s_(values_of(options, options.latency_s, 0)),
      limit_bps_(values_of(options, options.bandwidth_bps.value_or(RegionMatrix{}), kNoLimit)) {}

RegionPairs::Values RegionPairs::values_of(const Regions::Options& options, const RegionMatrix& matrix,
                                           double neutral) {
  return {.rows = has_rows(matrix) ? matrix.rows_for(region_names(options), neutral) : RegionMatrix::Rows{},
          .inside = neutral,
          .between = matrix.between_all.value_or(neutral)};
}

double RegionPairs::memory_bytes(const Regions::Options& options) {
  const auto regions = static_cast<double>(options.regions.size());
  const double matrices =
      (has_rows(options.latency_s) ? 1 : 0) + (options.bandwidth_bps && has_rows(*options.bandwidth_bps) ? 1 : 0);
  return matrices * regions * regions * sizeof(double);
}

Regions::Regions(const Options& options)
    : options_(options), link_(options.link.with_defaults(stated_by_regions(options))) {}

bool Regions::states_latency() const {
  return options_.link.latency_s || stated_by_regions(options_).latency;
}

std::vector<std::string> Regions::places() const {
  return region_names(options_);
}

std::vector<std::uint32_t> Regions::place_of_nodes(const LinkColumns& links) const {
  if (!links.place.empty()) return {links.place.begin(), links.place.end()};
  return place_nodes(places_of(options_.regions), "regions", links);
}

std::unique_ptr<Network> Regions::do_build(const LinkColumns& links) const {
  const std::vector<std::uint32_t> region_of = place_of_nodes(links);
  const RegionPairs pairs{options_};
  const std::size_t home = pairs.hub_region();
  const std::size_t nodes = region_of.size();
  const bool has_borders = std::ranges::any_of(
      options_.regions, [](const RegionConfig& region) { return region.uplink_bps || region.downlink_bps; });
  const auto symmetric = [&](std::size_t region) {
    return pairs.latency_s(home, region) == pairs.latency_s(region, home);
  };
  bool is_star = !has_borders;
  for (std::size_t region = 0; region < options_.regions.size(); ++region) is_star = is_star && symmetric(region);
  if (is_star) return star_of_regions(options_, pairs, region_of, links);

  Platform platform = platform_for(links);
  const HubConfig hub = usable_hub(options_.hub, links);
  const double payload = payload_share(links), common = share_of_common_links(links);
  const auto shared = [&](double bandwidth_bps, double latency_s) {
    return platform.add_link(bandwidth_bps / kBitsPerByte, latency_s, LinkSharing::shared);
  };
  const Platform::Link out = shared(hub.from_hub_bps(), 0), in = shared(hub.to_hub_bps(), 0);
  std::vector<std::string> names(platform.capacities().size(), "hub");
  std::vector<std::optional<Platform::Link>> up(options_.regions.size()), down(options_.regions.size());
  for (std::size_t region = 0; region < options_.regions.size(); ++region) {
    if (options_.regions[region].uplink_bps) up[region] = shared(common * *options_.regions[region].uplink_bps, 0);
    names.resize(platform.capacities().size(), "uplink of " + options_.regions[region].name);
    if (options_.regions[region].downlink_bps)
      down[region] = shared(common * *options_.regions[region].downlink_bps, 0);
    names.resize(platform.capacities().size(), "downlink of " + options_.regions[region].name);
  }
  FluidEnds ends{.hub = platform.add_host(1, 1), .nodes = {}, .hub_link = hub, .shared_links = std::move(names)};
  std::vector<Platform::Link> route;
  const auto border = [&](std::size_t from, std::size_t to) {
    if (from == to) return;
    if (up[from]) route.push_back(*up[from]);
    if (down[to]) route.push_back(*down[to]);
  };
  for (std::size_t node = 0; node < nodes; ++node) {
    interruption_point();
    const std::size_t region = region_of[node];
    ends.nodes.push_back(platform.add_host(1, 1));
    route = {out};
    border(home, region);
    route.push_back(shared(payload * std::min(links.bandwidth_bps[node], pairs.limit_bps(home, region)),
                           links.latency_s[node] + pairs.latency_s(home, region)));
    platform.add_route(ends.hub, ends.nodes.back(), route, Symmetry::one_way);
    route = {shared(payload * std::min(links.from_nodes_bps()[node], pairs.limit_bps(region, home)),
                    links.latency_s[node] + pairs.latency_s(region, home))};
    border(region, home);
    route.push_back(in);
    platform.add_route(ends.nodes.back(), ends.hub, route, Symmetry::one_way);
  }
  return make_fluid_network(platform, ends, links);
}

}  // namespace stakemine::network

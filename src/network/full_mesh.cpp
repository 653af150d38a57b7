// SPDX-License-Identifier: Apache-2.0
#include "stakemine/network/full_mesh.hpp"

#include "stakemine/config/description.hpp"
#include "stakemine/core/assert.hpp"

#include "config/member_calls.hpp"
#include "network/star_network.hpp"
#include "network/tcp_field.hpp"

#include <cmath>

namespace stakemine::network {
namespace {

KeyedRandom path_random(std::uint64_t seed, std::uint32_t node) {
  return {seed, Purpose::path_latency, node};
}

}  // namespace

const config::Family<PairLatency>& PairLatency::family() {
  using config::member;
  static const config::Family<PairLatency> all{
      "latency_model",
      "Latencies of the paths in a full mesh.",
      {
          member<DrawnLatency, PairLatency>("drawn", "Drawn independently for each path.", "—"),
          member<Coordinates, PairLatency>("coordinates", "Distances from the hub at the centre of a cube.",
                                           "Dabek, Cox, Kaashoek, Morris 2004, doi:10.1145/1030194.1015471"),
      }};
  return all;
}

double PairLatency::latency_s(std::uint64_t seed, std::uint32_t node) const {
  const double latency = config::call_member(*this, [&] { return do_latency_s(seed, node); });
  if (!(std::isfinite(latency) && latency >= 0))
    config::refuse_result(*this, "gave node {} a latency of {} s; expected a finite number ≥ 0", node, latency);
  return latency;
}

const config::ObjectDescription& DrawnLatency::Options::description() {
  static const auto described =
      config::Description<Options>("drawn", "Latencies that are drawn independently for each path.")
          .field("latency", &Options::latency_s, "Latency of each path, in one direction.",
                 {.dimension = config::Dimension::duration,
                  .range = config::at_least(0),
                  .relief = config::falls("latency")})
          .check([](const Options& options, const config::ReportError& report_error) {
            config::refuse_list("latency", options.latency_s, report_error);
          });
  return described;
}

double DrawnLatency::do_latency_s(std::uint64_t seed, std::uint32_t node) const {
  KeyedRandom random = path_random(seed, node);
  return latency_->sample(node, random);
}

const config::ObjectDescription& Coordinates::Options::description() {
  static const auto described =
      config::Description<Options>("coordinates",
                                   "Nodes are uniformly distributed in a cube with the hub at its centre.")
          .field(
              "side", &Options::side_s, "Side length of the cube, as a latency.",
              {.dimension = config::Dimension::duration, .range = config::above(0), .relief = config::falls("latency")})
          .field("dimensions", &Options::dimensions, "Number of dimensions of the cube.",
                 {.range = config::between(1, 8)});
  return described;
}

double Coordinates::do_latency_s(std::uint64_t seed, std::uint32_t node) const {
  KeyedRandom random = path_random(seed, node);
  double squares = 0;
  for (std::uint32_t axis = 0; axis < options_.dimensions; ++axis) {
    const double offset = random.uniform() - 0.5;
    squares += offset * offset;
  }
  return options_.side_s * std::sqrt(squares);
}

const config::ObjectDescription& FullMesh::Options::description() {
  static const auto described =
      config::Description<Options>("full_mesh", "A separate path between the hub and every node.")
          .field("hub", &Options::hub, "The coordinator's own link.")
          .field("link", &Options::link, "The link of each node; its latency is added to that of the path.")
          .field("latency_model", &Options::paths, "Latencies of the paths.")
          .field(TcpField<Options>{});
  return described;
}

FullMesh::FullMesh(const Options& options) : options_(options), link_(options.link.with_defaults({.latency = true})) {}

std::unique_ptr<Network> FullMesh::do_build(const LinkColumns& links) const {
  const auto paths = options_.paths.make();
  std::vector<double> latency_s(links.latency_s.begin(), links.latency_s.end());
  for (std::uint32_t node = 0; node < latency_s.size(); ++node) latency_s[node] += paths->latency_s(links.seed, node);
  LinkColumns with_paths = links;
  with_paths.latency_s = latency_s;
  return make_star(options_.hub, with_paths);
}

}  // namespace stakemine::network

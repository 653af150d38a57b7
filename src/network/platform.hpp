// SPDX-License-Identifier: Apache-2.0
/// Hosts, links and the routes between hosts, for transfers and executions in the fluid model. This folder's README.md
/// has the formulas.
#pragma once

#include "network/fluid_system.hpp"

#include <cstdint>
#include <limits>
#include <optional>
#include <span>
#include <unordered_map>
#include <utility>
#include <vector>

namespace stakemine::network {

/// Parameters of all transfers. The defaults give the plain model.
struct FluidModel {
  double latency_factor = 1;               ///< ≥ 0
  double bandwidth_factor = 1;             ///< > 0
  double weight_s_bytes = 0;               ///< ≥ 0; increases a transfer's penalty on links with a low bandwidth
  std::optional<double> tcp_window_bytes;  ///< > 0: limits the rate of a transfer to window / (2 latency)
  /// Whether a transfer also loads the links of the reverse route, by 5 %, for its acknowledgements.
  bool cross_traffic = false;
};

enum class LinkSharing : std::uint8_t {
  shared,  ///< the bandwidth limits the sum of all transfers
  fatpipe  ///< the bandwidth limits each transfer separately
};
enum class Symmetry : std::uint8_t { one_way, both_ways };

/// Set up by the add functions; afterwards constant, and thread-safe to read. All numbers must be finite.
class Platform {
 public:
  using Host = std::uint32_t;
  using Link = std::uint32_t;
  /// The two directions of a split-duplex link.
  struct Duplex {
    Link up, down;
  };

  explicit Platform(const FluidModel& model) : model_(model) {}

  /// Adds a host on which n executions run at min(speed, cores · speed / n) each. speed > 0, cores > 0.
  Host add_host(double speed_flops, double cores);
  /// Adds a link. bandwidth > 0, latency ≥ 0.
  Link add_link(double bandwidth_Bps, double latency_s, LinkSharing sharing);
  /// Adds a link whose directions have a bandwidth each, shared by all transfers.
  Duplex add_split_duplex_link(double up_Bps, double down_Bps, double latency_s);
  /// Adds a route over `links`, in order; not empty, and a link may occur more than once. Symmetry::both_ways also adds
  /// the reverse route over the same links (over the other direction of split-duplex links). Returns false and adds
  /// nothing if there already is a route from src to dst (or back).
  bool add_route(Host src, Host dst, std::span<const Link> links, Symmetry symmetry);
  [[nodiscard]] bool has_route(Host src, Host dst) const { return routes_.contains({src, dst}); }

  /// Capacities of all resources, as input for a FluidSystem.
  [[nodiscard]] std::span<const double> capacities() const { return capacities_; }

  /// A transfer over an existing route: it waits for `latency_s`, then it is an activity with these properties.
  struct Transfer {
    double latency_s = 0;
    double bound_Bps = std::numeric_limits<double>::infinity();
    double penalty = 1;
    std::vector<ResourceUse> uses;
  };
  /// \param rate_cap_Bps > 0; infinity: unlimited.
  [[nodiscard]] Transfer transfer(Host src, Host dst, double rate_cap_Bps) const;
  /// The only resource of an execution, and the bound on its rate.
  [[nodiscard]] ResourceUse execution_use(Host host) const { return {hosts_[host].resource, 1}; }
  [[nodiscard]] double execution_bound_flops(Host host) const { return hosts_[host].speed_flops; }
  [[nodiscard]] const FluidModel& model() const { return model_; }

 private:
  struct HostState {
    double speed_flops;
    std::uint32_t resource;
  };
  struct LinkState {
    double bandwidth_Bps, latency_s;
    LinkSharing sharing;
    std::uint32_t resource;  ///< for shared links
    Link reverse;            ///< itself, or the other direction of a split-duplex link
  };
  using Ends = std::pair<Host, Host>;
  /// The routes between a hub and consecutive hosts get consecutive values, which saves cache misses.
  struct EndsHash {
    [[nodiscard]] std::size_t operator()(const Ends& ends) const noexcept;
  };
  struct Route {
    std::size_t first, count;  ///< in route_links_
  };
  /// Empty if there is no route.
  [[nodiscard]] std::span<const Link> route(Host src, Host dst) const;
  void load(Transfer& transfer, Link link, double share) const;

  FluidModel model_;
  std::vector<HostState> hosts_;
  std::vector<LinkState> links_;
  std::vector<double> capacities_;
  std::unordered_map<Ends, Route, EndsHash> routes_;
  std::vector<Link> route_links_;
};

}  // namespace stakemine::network

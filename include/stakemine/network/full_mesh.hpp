// SPDX-License-Identifier: Apache-2.0
/// A full mesh: every pair has its own path, so only the links at the two ends are shared. A latency model determines
/// the latency of each path.
#pragma once

#include "stakemine/network/network_model.hpp"

namespace stakemine::network {

/// Latencies of the paths between the hub and each node. Immutable; thread-safe.
class PairLatency {
 public:
  virtual ~PairLatency() = default;
  [[nodiscard]] static const config::Family<PairLatency>& family();

  /// Latency in one direction, equal in both: finite, ≥ 0. A function of (seed, node).
  [[nodiscard]] double latency_s(std::uint64_t seed, std::uint32_t node) const;

 private:
  [[nodiscard]] virtual double do_latency_s(std::uint64_t seed, std::uint32_t node) const = 0;
};

/// Draws the latency of each path independently.
class DrawnLatency final : public PairLatency {
 public:
  struct Options {
    config::Quantity latency_s{0.020};  ///< ≥ 0
    static const config::ObjectDescription& description();
  };
  explicit DrawnLatency(const Options& options) : latency_(options.latency_s.make()) {}

 private:
  [[nodiscard]] double do_latency_s(std::uint64_t seed, std::uint32_t node) const override;
  std::unique_ptr<config::Distribution> latency_;
};

/// Nodes are uniformly distributed in a cube with the hub at its centre, and the latency is the distance (Dabek, Cox,
/// Kaashoek, Morris 2004, doi:10.1145/1030194.1015471: coordinates in few dimensions predict latencies well).
class Coordinates final : public PairLatency {
 public:
  struct Options {
    double side_s = 0.1;           ///< side length of the cube, as a latency, > 0
    std::uint32_t dimensions = 2;  ///< in [1, 8]
    static const config::ObjectDescription& description();
  };
  explicit Coordinates(const Options& options) : options_(options) {}

 private:
  [[nodiscard]] double do_latency_s(std::uint64_t seed, std::uint32_t node) const override;
  Options options_;
};

/// A star in which the latency L_i of node i is the sum of its link's latency and its path's latency.
class FullMesh final : public NetworkModel {
 public:
  struct Options {
    HubConfig hub;
    WrittenLink link;
    config::Choice<PairLatency> paths = PairLatency::family().choose("coordinates");
    std::optional<TcpConfig> tcp = TcpConfig{};  ///< absent: transfers are plain fluids
    static const config::ObjectDescription& description();
  };
  explicit FullMesh(const Options& options);

  [[nodiscard]] const LinkConfig& link() const override { return link_; }
  [[nodiscard]] const TcpConfig* tcp() const override { return options_.tcp ? &*options_.tcp : nullptr; }
  [[nodiscard]] std::uint32_t servers() const override { return options_.hub.servers.value_or(1); }

 private:
  [[nodiscard]] std::unique_ptr<Network> do_build(const LinkColumns& links) const override;

  Options options_;
  LinkConfig link_;
};

}  // namespace stakemine::network

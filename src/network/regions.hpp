// SPDX-License-Identifier: Apache-2.0
/// Regions with latencies between them, and links at their borders that all of their nodes share.
#pragma once

#include "stakemine/network/network_model.hpp"

#include "network/placing.hpp"
#include "network/readers/region_matrix.hpp"

#include <limits>

namespace stakemine::network {

struct RegionConfig : PlaceConfig {
  std::optional<double> uplink_bps, downlink_bps;  ///< out of and into the region; > 0; absent: unlimited
  static const config::ObjectDescription& description();
};

/// The coordinator's own link, and its region.
struct RegionHubConfig : HubConfig {
  std::optional<std::string> region;  ///< absent: the first region
  static const config::ObjectDescription& description();
};

/// A message between the hub in region h and node i in region r has the latency L_i + M[from][to]. It uses the
/// following links, which are shared as README.md says: the hub's link, the node's own link and, if r ≠ h, the
/// uplink of the region that it leaves and the downlink of the region that it enters. The directions are independent.
/// Without uplinks and downlinks, this is a star with different latencies, and as fast as a star; otherwise it is a
/// FluidNetwork.
class Regions final : public NetworkModel {
 public:
  struct Options {
    RegionHubConfig hub;
    WrittenLink link;
    std::vector<RegionConfig> regions;  ///< empty: one region with all nodes
    RegionMatrix latency_s;             ///< in one direction, ≥ 0; empty: 0. RegionPairs reads all its forms.
    std::optional<RegionMatrix> bandwidth_bps{};  ///< limits each node's transfers, > 0; absent: no limits
    std::optional<TcpConfig> tcp = TcpConfig{};  ///< absent: transfers are plain fluids
    static const config::ObjectDescription& description();
  };
  explicit Regions(const Options& options);

  [[nodiscard]] const LinkConfig& link() const override { return link_; }
  [[nodiscard]] bool states_latency() const override;
  [[nodiscard]] bool supports_trees() const override { return true; }
  [[nodiscard]] const TcpConfig* tcp() const override { return options_.tcp ? &*options_.tcp : nullptr; }
  [[nodiscard]] std::uint32_t servers() const override { return options_.hub.servers.value_or(1); }
  [[nodiscard]] std::vector<std::string> places() const override;
  [[nodiscard]] std::vector<std::uint32_t> place_of_nodes(const LinkColumns& links) const override;

 private:
  [[nodiscard]] std::unique_ptr<Network> do_build(const LinkColumns& links) const override;

  Options options_;
  LinkConfig link_;
};

/// The latency and the limit of a transfer between two regions, which are indices into the options' list.
class RegionPairs {
 public:
  static constexpr double kNoLimit = std::numeric_limits<double>::infinity();

  /// \param options have passed their checks.
  explicit RegionPairs(const Regions::Options& options);

  [[nodiscard]] std::size_t hub_region() const { return hub_region_; }
  [[nodiscard]] double latency_s(std::size_t from, std::size_t to) const { return latency_s_.at(from, to); }
  [[nodiscard]] double limit_bps(std::size_t from, std::size_t to) const { return limit_bps_.at(from, to); }

  /// The memory that a RegionPairs of these options needs.
  [[nodiscard]] static double memory_bytes(const Regions::Options& options);

 private:
  /// One value for all pairs needs no rows.
  struct Values {
    RegionMatrix::Rows rows;
    double inside = 0, between = 0;

    [[nodiscard]] double at(std::size_t from, std::size_t to) const {
      if (!rows.empty()) return rows[from][to];
      return from == to ? inside : between;
    }
  };
  [[nodiscard]] static Values values_of(const Regions::Options& options, const RegionMatrix& matrix, double neutral);

  std::size_t hub_region_;
  Values latency_s_, limit_bps_;
};

}  // namespace stakemine::network

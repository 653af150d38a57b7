// SPDX-License-Identifier: Apache-2.0
/// The config section "network": the network model, and the links of the hub and the nodes.
#pragma once

#include "stakemine/config/quantity.hpp"
#include "stakemine/network/network.hpp"
#include "stakemine/network/tcp_config.hpp"

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace stakemine::network {

/// The coordinator's own link.
struct HubConfig {
  double bandwidth_bps = 10e9;                     ///< in each direction, > 0
  std::optional<double> upload_bps, download_bps;  ///< replace the bandwidth from and to the coordinator, > 0
  /// Parameter servers, ≥ 1; absent: 1. Each has this link, and carries an equal slice of every message.
  std::optional<std::uint32_t> servers{};
  bool has_server_per_miner = false;  ///< if so, reading or rescaling a config sets `servers` to its number of miners
  static const config::ObjectDescription& description();

  /// The capacities of all servers together.
  [[nodiscard]] double from_hub_bps() const { return upload_bps.value_or(bandwidth_bps) * servers.value_or(1); }
  [[nodiscard]] double to_hub_bps() const { return download_bps.value_or(bandwidth_bps) * servers.value_or(1); }
  void serialize(Archive& archive) { archive(bandwidth_bps, upload_bps, download_bps, servers); }
};

/// The link of every node: fixed values, or distributions over the nodes. The defaults are the assumed values.
struct LinkConfig {
  config::Quantity bandwidth_bps{100e6};                     ///< in each direction, > 0
  std::optional<config::Quantity> upload_bps, download_bps;  ///< replace the bandwidth from and to the node, > 0
  config::Quantity latency_s{0.020};                         ///< one way, ≥ 0
  std::optional<config::Quantity> jitter_s;  ///< extra latency of each message, ≥ 0, drawn per message
  static const config::ObjectDescription& description();
};

/// The bandwidth of a link that limits nothing.
inline constexpr double kUnlimited_bps = 1e15;

/// The quantities that a network model states for the paths between its nodes.
struct StatedByPaths {
  bool latency = false;
  bool bandwidth = false;
};

/// The section "link" of the built-in models, as the user wrote it. The members are those of LinkConfig.
struct WrittenLink {
  std::optional<config::Quantity> bandwidth_bps{}, upload_bps{}, download_bps{}, latency_s{}, jitter_s{};
  static const config::ObjectDescription& description();

  /// Fills in what is absent. A quantity that the paths state costs nothing, and any other has its assumed value.
  [[nodiscard]] LinkConfig with_defaults(StatedByPaths stated) const;
};

/// Links of the nodes, [nodes], after all distributions have been drawn.
struct LinkColumns {
  std::span<const double> latency_s;           ///< finite, ≥ 0
  std::span<const double> bandwidth_bps;       ///< to the node, and from it if `upload_bps` is empty; finite, > 0
  std::span<const double> upload_bps{};        ///< from the node; finite, > 0
  std::uint64_t seed = 0;                      ///< for random draws of the model
  std::span<const std::uint32_t> group{};      ///< index into `groups`; empty: there are no groups
  std::span<const std::string_view> groups{};  ///< names of the groups
  TcpConnections tcp{};                        ///< without a config, the model's own applies
  // The nodes may be a sample of those that the config describes.
  std::span<const std::uint32_t> place{};  ///< index into NetworkModel::places(); empty: as the config says
  double sample_share = 1;                 ///< in (0, 1]: the sample gets this share of every link that nodes share
  /// The names of the places that a table gives to the nodes. The config places those with an empty name, or none.
  std::span<const std::string> listed_place{};
  const HubConfig* hub = nullptr;  ///< replaces the model's own hub link; may be null

  [[nodiscard]] std::span<const double> from_nodes_bps() const {
    return upload_bps.empty() ? bandwidth_bps : upload_bps;
  }
};

/// A network model with its options from the config. Immutable; thread-safe.
class NetworkModel {
 public:
  virtual ~NetworkModel() = default;
  [[nodiscard]] static const config::Family<NetworkModel>& family();

  /// The config of the nodes' links.
  [[nodiscard]] virtual const LinkConfig& link() const = 0;
  /// Null if transfers are plain fluids.
  [[nodiscard]] virtual const TcpConfig* tcp() const { return nullptr; }
  /// False if the model's options state no latency at all, so that the one of link() is only assumed.
  [[nodiscard]] virtual bool states_latency() const { return true; }
  /// The number of parameter servers.
  [[nodiscard]] virtual std::uint32_t servers() const { return 1; }
  /// Whether the model can carry messages from miner to miner, and between the aggregators of a tree.
  [[nodiscard]] virtual bool supports_rings() const { return true; }
  [[nodiscard]] virtual bool supports_trees() const { return false; }
  /// Names of the places where nodes are, such as regions; empty if the model has no places.
  [[nodiscard]] virtual std::vector<std::string> places() const { return {}; }
  /// Place of each node as an index into places(), [nodes]; empty if the model has no places. Uses only the groups in
  /// `links`. \throws UserError if the places cannot hold exactly these nodes; the message starts with the field below
  /// "network".
  [[nodiscard]] virtual std::vector<std::uint32_t> place_of_nodes(const LinkColumns&) const { return {}; }
  /// Creates an idle network. Copies the columns, which must have the same length.
  /// \throws UserError that names the node and the field if a link is out of range.
  [[nodiscard]] std::unique_ptr<Network> build(const LinkColumns& links) const;

 private:
  [[nodiscard]] virtual std::unique_ptr<Network> do_build(const LinkColumns& links) const = 0;
};

}  // namespace stakemine::network

// SPDX-License-Identifier: Apache-2.0
/// The config section "faults": faults of messages, nodes and the hub. If it is empty, there are none.
#pragma once

#include "stakemine/network/outage.hpp"

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace stakemine::network {

/// A period in which message faults are more frequent.
struct FaultWindow {
  double from_s = 0;                ///< ≥ 0
  std::optional<double> until_s;    ///< > from_s; absent: forever
  double rate = 1;                  ///< in [0, 1], in addition to the usual rate
  std::vector<std::string> groups;  ///< affected groups; empty: all
  static const config::ObjectDescription& description();
};

/// A lost message is sent again after a timeout that grows with each attempt, as in TCP (RFC 6298, 5.5).
struct RetransmitConfig {
  double timeout_s = 1;        ///< until the second attempt, > 0
  double backoff = 2;          ///< factor between consecutive timeouts, ≥ 1
  std::uint32_t attempts = 8;  ///< maximum number of attempts, ≥ 2; after that the message is lost
  static const config::ObjectDescription& description();
};

struct LossConfig {
  double rate = 0;  ///< probability that a message is lost, in each direction
  std::vector<FaultWindow> windows;
  std::optional<RetransmitConfig> retransmit;  ///< absent: lost messages are not sent again
  static const config::ObjectDescription& description();
};

struct DuplicatesConfig {
  double rate = 0;
  std::vector<FaultWindow> windows;
  static const config::ObjectDescription& description();
};

struct ReorderingConfig {
  double rate = 0;
  double delay_s = 0.1;  ///< mean of the exponentially distributed extra delay
  std::vector<FaultWindow> windows;
  static const config::ObjectDescription& description();
};

/// Says whether a miner that goes down loses its work.
enum class WhenDown {
  crash,  ///< receives nothing; its current work is lost
  pause,  ///< continues its work when it is up again
  leave,  ///< like crash, but the coordinator knows and gives it no work
};
[[nodiscard]] std::span<const std::pair<std::string_view, WhenDown>> enum_names(WhenDown);

/// Miners that are temporarily down.
struct ChurnConfig {
  config::Choice<OutageProcess> process = OutageProcess::family().choose("window");
  WhenDown effect = WhenDown::crash;
  double share = 1;                 ///< share of the selected miners that is affected, in (0, 1]
  std::vector<std::string> groups;  ///< empty: all
  /// Numbers of aggregators of the exchange "tree". If present, they are down, and no miner is.
  std::optional<std::vector<std::uint32_t>> aggregators{};

  /// Whether work can get lost. It cannot in a pause that ends, or before a miner has joined.
  [[nodiscard]] bool can_lose() const;
  static const config::ObjectDescription& description();
};

/// Groups or places of the network that are temporarily disconnected from the rest.
struct PartitionConfig {
  config::Choice<OutageProcess> process = OutageProcess::family().choose("window");
  std::vector<std::string> groups, regions;  ///< at least one name in total; regions are places of the network model
  static const config::ObjectDescription& description();
};

/// Periods in which the hub neither receives nor sends anything.
struct HubOutageConfig {
  config::Choice<OutageProcess> process = OutageProcess::family().choose("window");
  static const config::ObjectDescription& description();
};

struct FaultsConfig {
  LossConfig loss;
  DuplicatesConfig duplicates;
  ReorderingConfig reordering;
  std::vector<ChurnConfig> churn;
  std::vector<PartitionConfig> partitions;
  std::vector<HubOutageConfig> hub_outage;
  static const config::ObjectDescription& description();

  [[nodiscard]] bool concern_messages() const;  ///< whether messages can have faults
  [[nodiscard]] bool any() const { return concern_messages() || !churn.empty(); }
  /// Whether a message may never arrive.
  [[nodiscard]] bool can_lose_messages() const;
  /// Whether a response may never arrive, so that waiting for it requires a deadline.
  [[nodiscard]] bool can_lose() const;
};

}  // namespace stakemine::network

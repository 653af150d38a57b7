// SPDX-License-Identifier: Apache-2.0
/// What TCP adds to the fluid model. R is twice the latency of a transfer's path, and W the initial window.
///
/// 1. Headers leave `payload_share` of every bandwidth.
/// 2. No transfer is faster than `max_window` / R.
/// 3. A sender halves its window for each timeout in which it has sent nothing, down to W, and then starts slowly
///    (RFC 2861; `tcp_cwnd_restart` in Linux's net/ipv4/tcp_output.c).
/// 4. The hub sends the beginnings of its messages one after another.
/// 5. Each parameter server has a connection of its own to each node.
#pragma once

#include "stakemine/core/archive.hpp"
#include "stakemine/core/time.hpp"
#include "stakemine/network/tcp_config.hpp"

#include <cstddef>
#include <cstdint>

namespace stakemine::network {

/// The path of a transfer.
struct TcpPath {
  double latency_s = 0;  ///< in one direction, ≥ 0
  double rate_Bps = 0;   ///< > 0
};

/// Rules 1 and 2: the rate of one connection on a path with this bandwidth.
// NOLINTNEXTLINE(readability-identifier-naming): Bps is the unit, and bps would be bits.
[[nodiscard]] double connection_rate_Bps(const TcpConfig& tcp, const TcpPath& path);

/// Whether the node's connection pauses for longer than TCP's timeout, 0.2 s + R, and so starts slowly.
[[nodiscard]] bool starts_slowly(const TcpConnections& connections, std::size_t node, double latency_s);

/// Rule 3: the time that slow start adds to a transfer. The window w begins at W, and doubles with each round trip.
/// A trip takes T = R + segment / rate, because only a whole segment is acknowledged. While w is below both the
/// remaining bytes and rate · T, a trip sends only w bytes, and so loses T − w / rate. An announcement takes the place
/// of one segment in the first window.
/// \param path with the rate at which the transfer finally flows.
[[nodiscard]] double slow_start_s(const TcpConfig& tcp, double bytes, const TcpPath& path);

/// Rule 3: how often a sender halves its window while it is idle.
[[nodiscard]] std::uint8_t halvings_after(double idle_s, double latency_s);

/// The same for the two ends of a node's connection.
struct Halvings {
  std::uint8_t to_node = 0, to_hub = 0;
};
/// In a usual round, each end is idle for R, the node's pause, and the transfer in the opposite direction.
/// \param to_node, to_hub with the rates at which the transfers finally flow.
[[nodiscard]] Halvings halvings_of(const TcpConnections& connections, std::size_t node, const TcpPath& to_node,
                                   const TcpPath& to_hub);

/// Rule 3: slow_start_s() from a halved window. Before that, the window was rate · R, but at most the whole message.
[[nodiscard]] double restart_s(const TcpConfig& tcp, double bytes, const TcpPath& path, std::uint8_t halvings);

/// Rule 5: connections that carry equal slices of a message act like one connection with the sum of their windows.
[[nodiscard]] TcpConfig side_by_side(TcpConfig tcp, std::uint32_t connections);

/// Rule 4: a message of the hub starts when most of the first windows of all earlier ones have passed its link.
class FirstWindows {
 public:
  /// \param hub_Bps the hub's usable rate, > 0.
  FirstWindows(const TcpConfig& tcp, double hub_Bps)
      : window_bytes_(kHeadStart * tcp.initial_window_bytes), hub_rate_(hub_Bps) {}

  /// Returns when a message starts that is sent at this time, after all earlier ones.
  [[nodiscard]] VirtualTime start(VirtualTime sent, double bytes);

  void serialize(Archive& archive) { archive(busy_since_, queued_bytes_); }

 private:
  static constexpr double kHeadStart = 0.7;  // This share is fitted to the measured transfers.

  double window_bytes_, hub_rate_;
  VirtualTime busy_since_ = VirtualTime::min();
  double queued_bytes_ = 0;  // They are counted since `busy_since_`, so that rounding errors do not add up.
};

}  // namespace stakemine::network

// SPDX-License-Identifier: Apache-2.0
/// The config section "network/tcp", and what its rules need to know about a run. tcp.hpp has the rules.
#pragma once

#include "stakemine/config/forward.hpp"

#include <cstdint>
#include <optional>
#include <span>

namespace stakemine::network {

/// The largest window of a host with usual settings, and a window that limits no link.
inline constexpr double kUsualWindow_bytes = 3e6, kUnlimitedWindow_bytes = 1e15;

struct TcpConfig {
  double payload_share = 0.956;              ///< in [0.01, 1]: what headers leave of every bandwidth
  double initial_window_bytes = 14480;       ///< ≥ 1; Linux begins with ten segments of 1,448 bytes
  std::optional<double> max_window_bytes{};  ///< ≥ initial_window_bytes; absent: it depends on the config's latencies
  bool slow_start = true;                    ///< whether a connection starts slowly again after a pause
  std::optional<bool> announces{};           ///< whether a small packet precedes each message; default: false
  static const config::ObjectDescription& description();

  /// The most that a connection sends in one round trip.
  [[nodiscard]] double window_bytes() const { return max_window_bytes.value_or(kUsualWindow_bytes); }
};

/// The sizes of the two messages of a node in a usual round.
struct UsualBytes {
  double to_node = 0, to_hub = 0;
};

/// The TCP connections of a set of nodes. The caller owns everything that this refers to.
struct TcpConnections {
  const TcpConfig* config = nullptr;  ///< null: transfers are plain fluids
  /// [nodes] how long each connection pauses in a usual round, because its miner computes or rests. Empty: none does.
  std::span<const double> pause_s{};
  std::uint64_t simultaneous = 0;       ///< number of nodes that use the hub's link in a round; 0: all
  UsualBytes usual_bytes{};             ///< while one message travels, the sender of the other one is idle too
  std::uint32_t servers = 1;            ///< at the other end of each node's own link; networks take theirs from the hub
  double rest_s = 0;                    ///< the part of each miner's pause in which it waits to be drawn again
  std::optional<double> own_pause_s{};  ///< the pause of one assignment, which replaces the usual one
};

}  // namespace stakemine::network

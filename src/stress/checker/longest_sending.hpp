// SPDX-License-Identifier: Apache-2.0
/// Bounds the time of a transfer without the network's own model.
#pragma once

#include "network/tcp.hpp"
#include "stress/checker/checked_run.hpp"

#include <algorithm>
#include <cmath>

namespace stakemine::stress::checker {

/// Returns an upper bound on the time for which TCP sends a message over a link that it has to itself.
[[nodiscard]] inline double longest_sending_s(const network::TcpConfig& tcp, double bytes, double latency_s,
                                              double bandwidth_bps) {
  constexpr double kSegment_bytes = 1448;
  const double round_trip_s = 2 * latency_s;
  const double link_Bps = tcp.payload_share * bandwidth_bps / kBitsPerByte;
  const double byte_s = std::max(1 / link_Bps, round_trip_s / tcp.window_bytes());
  if (!tcp.slow_start) return bytes * byte_s;
  // The window doubles in each round trip, until it holds the message or fills the path.
  const double last_window_bytes = std::min(bytes, round_trip_s / byte_s) + kSegment_bytes;
  const double doublings = std::max(0.0, std::ceil(std::log2(last_window_bytes / tcp.initial_window_bytes)));
  return bytes * byte_s + doublings * (round_trip_s + kSegment_bytes * byte_s);
}

}  // namespace stakemine::stress::checker

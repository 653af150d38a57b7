// SPDX-License-Identifier: Apache-2.0
/// Simultaneous TCP transfers over one link with a known rate, each with a known delay before the link.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

namespace stakemine::validation {

/// The link: a loopback device in its own network namespace, with a token bucket filter.
struct LinkShape {
  double rate_bps = 80e6;  ///< rate on the wire, including headers
  std::size_t mtu = 1500;  ///< packet size in bytes, including IP and TCP headers
  std::string congestion = "reno";
};

/// Moves the calling thread, and the threads that it starts later, into a new network namespace, and limits the rate of
/// its loopback device. Returns the reason if this is not possible.
[[nodiscard]] std::optional<std::string> shape_loopback(const LinkShape& shape);

struct Run {
  double delay_s = 0.02;           ///< before the first byte reaches the link
  std::vector<std::size_t> bytes;  ///< size of each transfer; all start at the same time
};

/// Returns for each transfer the time in seconds from the common start until the receiver has all of it, [transfers].
/// Sender, relay and receiver are sockets of one thread. The sender passes its data to the relay, which holds it for
/// the delay and then sends it over the link. Throws the exceptions of the sockets.
[[nodiscard]] std::vector<double> measure(const LinkShape& shape, const Run& run);

}  // namespace stakemine::validation

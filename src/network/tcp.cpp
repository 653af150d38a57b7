// SPDX-License-Identifier: Apache-2.0
#include "network/tcp.hpp"

#include "stakemine/config/description.hpp"

#include "network/fluid_units.hpp"
#include "network/link_clock.hpp"

#include <algorithm>
#include <cmath>

namespace stakemine::network {
namespace {

double round_trip_s(double latency_s) {
  return 2 * std::min(latency_s, kLongestLatency_s);
}

bool can_restart(const TcpConnections& connections) {
  return connections.config != nullptr && connections.config->slow_start && !connections.pause_s.empty();
}

}  // namespace

const config::ObjectDescription& TcpConfig::description() {
  constexpr config::Range kWindows{.minimum = 1, .maximum = kUnlimitedWindow_bytes};
  static const auto described =
      config::Description<TcpConfig>("tcp", "What TCP adds to transfers: headers, a window, and slow start.")
          .field("payload_share", &TcpConfig::payload_share,
                 "Share of every bandwidth that headers leave. The default is for packets of 1500 bytes.",
                 {.dimension = config::Dimension::share, .range = config::between(0.01, 1)})
          .field("initial_window", &TcpConfig::initial_window_bytes,
                 "What a connection sends in the first round trip of slow start.",
                 {.dimension = config::Dimension::size, .range = kWindows})
          .field("max_window", &TcpConfig::max_window_bytes,
                 "The most that a connection sends in one round trip. Default: 3 MB, or no limit if the config "
                 "states no latency. If the share p of the packets is lost, set it "
                 "to 1.22 × 1460 B / √p (Mathis et al. 1997)."
                 R"( Example: "network": {"tcp": {"max_window": "17.8 kB")"
                 R"( /* 1.22 * 1460 B / sqrt(p), for p = 1 % */}})",
                 {.dimension = config::Dimension::size, .range = kWindows, .relief = config::rises("TCP's window")})
          .field("slow_start", &TcpConfig::slow_start,
                 "Whether a sender halves its window for each 0.2 s plus a round trip in which it is idle, and then "
                 "starts slowly. Choose false for BBR.",
                 {.relief = config::becomes("false", "TCP's slow start",
                                            "On Linux, this needs BBR or net.ipv4.tcp_slow_start_after_idle=0.")})
          .field("announces", &TcpConfig::announces,
                 "Whether a small packet announces each message, as in PyTorch's gloo. It takes one segment of the "
                 "first window. Default: false.")
          .check([](const TcpConfig& tcp, const config::ReportError& report_error) {
            constexpr double kOldDefault_bytes = 10e3;  // Configs of 0.5.0 may have limits down to its default.
            const bool is_default = tcp.initial_window_bytes == TcpConfig{}.initial_window_bytes;
            if (tcp.window_bytes() < (is_default ? kOldDefault_bytes : tcp.initial_window_bytes))
              report_error("max_window", R"(is below "initial_window"; expected at least as much)");
          });
  return described;
}

double connection_rate_Bps(const TcpConfig& tcp, const TcpPath& path) {
  const double usable_Bps = tcp.payload_share * path.rate_Bps;
  return path.latency_s > 0 ? std::min(usable_Bps, tcp.window_bytes() / round_trip_s(path.latency_s)) : usable_Bps;
}

bool starts_slowly(const TcpConnections& connections, std::size_t node, double latency_s) {
  return can_restart(connections) && halvings_after(connections.pause_s[node], latency_s) > 0;
}

std::uint8_t halvings_after(double idle_s, double latency_s) {
  constexpr double kMinTimeout_s = 0.2;  // Linux's TCP_RTO_MIN
  constexpr double kMaxHalvings = 63;    // They leave nothing of the largest window.
  const double timeouts = idle_s / (kMinTimeout_s + round_trip_s(latency_s));
  return timeouts > 1 ? static_cast<std::uint8_t>(std::min(kMaxHalvings, std::ceil(timeouts) - 1)) : 0;
}

Halvings halvings_of(const TcpConnections& connections, std::size_t node, const TcpPath& to_node,
                     const TcpPath& to_hub) {
  if (!can_restart(connections)) return {};
  const UsualBytes& bytes = connections.usual_bytes;
  const double both_s =
      connections.own_pause_s.value_or(connections.pause_s[node]) + to_node.latency_s + to_hub.latency_s;
  const auto after = [&](double down_wait_s, double up_wait_s) -> Halvings {
    return {.to_node = halvings_after(both_s + up_wait_s + bytes.to_hub / to_hub.rate_Bps, to_node.latency_s),
            .to_hub = halvings_after(both_s + down_wait_s + bytes.to_node / to_node.rate_Bps, to_hub.latency_s)};
  };
  // The opposite transfer starts slowly too, which makes the idle time longer.
  const Halvings least = after(0, 0);
  return after(restart_s(*connections.config, bytes.to_node, to_node, least.to_node),
               restart_s(*connections.config, bytes.to_hub, to_hub, least.to_hub));
}

double restart_s(const TcpConfig& tcp, double bytes, const TcpPath& path, std::uint8_t halvings) {
  if (halvings == 0) return 0;
  const double before = std::min(bytes, path.rate_Bps * round_trip_s(path.latency_s));
  TcpConfig halved = tcp;
  halved.initial_window_bytes =
      std::max(tcp.initial_window_bytes, before / static_cast<double>(std::uint64_t{1} << halvings));
  return slow_start_s(halved, bytes, path);
}

TcpConfig side_by_side(TcpConfig tcp, std::uint32_t connections) {
  tcp.initial_window_bytes *= connections;
  tcp.max_window_bytes = tcp.window_bytes() * connections;
  return tcp;
}

double slow_start_s(const TcpConfig& tcp, double bytes, const TcpPath& path) {
  constexpr double kSegment_bytes = 1448;
  const double segment = std::min(kSegment_bytes, tcp.initial_window_bytes);
  const double trip_s = round_trip_s(path.latency_s) + segment / path.rate_Bps;
  const double full_window = std::min(path.rate_Bps * round_trip_s(path.latency_s) + segment, tcp.window_bytes());
  double trips = 0, sent = tcp.announces.value_or(false) ? -segment : 0, window = tcp.initial_window_bytes;
  while (window < std::min(bytes - sent, full_window)) {
    ++trips;
    sent += window;
    window *= 2;
  }
  return trips == 0 ? 0 : std::max(0.0, trips * trip_s - sent / path.rate_Bps);
}

VirtualTime FirstWindows::start(VirtualTime sent, double bytes) {
  VirtualTime free = seconds_later(busy_since_, queued_bytes_ / hub_rate_);
  // A message does not wait for those that a paused sender has held back until later.
  if (free < sent || sent < busy_since_) {
    busy_since_ = sent;
    free = sent;
    queued_bytes_ = 0;
  }
  queued_bytes_ += std::min(bytes, window_bytes_);
  return free;
}

}  // namespace stakemine::network

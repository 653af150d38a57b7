// SPDX-License-Identifier: Apache-2.0
/// Functions shared by the processes that alternate between up and down.
#pragma once

#include "stakemine/core/random.hpp"
#include "stakemine/network/outage.hpp"

#include <algorithm>

namespace stakemine::network {

inline constexpr double kLeastMean_s = 1e-3;  // limits the number of outages

/// So many low bits of an outage's index count within a period. Each period starts the process again.
inline constexpr unsigned kIndexBits = 32;

inline constexpr const char* kOutageStartText =
    "The state at the start of the run. steady_state: as in a network that has long been running, so a share of down / "
    "(up + down) is down. up: everything begins a new uptime, as in a new cluster.";

/// The random stream for the index-th uptime and the downtime after it.
[[nodiscard]] inline KeyedRandom outage_random(const OutageKey& key, std::uint64_t index) {
  constexpr unsigned kNodeBits = 32;
  return KeyedRandom{key.seed, Purpose::outage, (key.stream << kNodeBits) + key.node, index};
}

/// Returns an outage of length `down_s` after an uptime of `up_s`; both last at least 1 ns.
[[nodiscard]] inline Outage outage_after(VirtualTime up_since, double up_s, double down_s) {
  const auto lasting = [](double while_s) { return std::max(Duration{1}, duration_from_seconds(while_s)); };
  const VirtualTime from = later(up_since, lasting(up_s));
  return from == kNever ? Outage{} : Outage{from, later(from, lasting(down_s))};
}

/// Whether this outage is the first of a process that begins in its steady state.
[[nodiscard]] inline bool begins_in_steady_state(OutageStart start, std::uint64_t index) {
  const bool is_first_of_period = index % (std::uint64_t{1} << kIndexBits) == 0;
  return start == OutageStart::steady_state && is_first_of_period;
}

/// Draws whether a process with these means is down at a random moment.
[[nodiscard]] inline bool draw_is_down(double mean_up_s, double mean_down_s, KeyedRandom& random) {
  return random.uniform() < mean_down_s / (mean_up_s + mean_down_s);
}

/// Returns an outage that is under way at `now`, and lasts for another `rest_s`, but at least 1 ns.
[[nodiscard]] inline Outage outage_under_way(VirtualTime now, double rest_s) {
  return {now, later(now, std::max(Duration{1}, duration_from_seconds(rest_s)))};
}

}  // namespace stakemine::network

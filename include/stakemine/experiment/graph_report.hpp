// SPDX-License-Identifier: Apache-2.0
/// The places of a graph, and the load of its links in a run.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace stakemine::experiment {

struct PlaceReport {
  std::string name{};
  std::uint64_t miners = 0;
  std::optional<double> latency_s{};  ///< of the route from the hub; absent if there is none
  std::optional<double> x{}, y{};     ///< longitude and latitude, or the file's own coordinates
};

/// A row of links.csv. Forward is the direction from `from` to `to`.
struct LinkReport {
  std::string name{}, from{}, to{};
  double bandwidth_bps = 0, latency_s = 0;
  std::uint64_t bytes_forward = 0, bytes_back = 0;  ///< of messages that have arrived
  /// The time that these bytes need at the usable bandwidth, as a share of the run. A fatpipe is never busy.
  double busy_forward = 0, busy_back = 0;
  double busy_share = 0;  ///< the larger of the two, or their sum if the directions share the bandwidth
};

struct GraphReport {
  static constexpr std::size_t kMostLinks = 2000;
  std::string hub{};  ///< the coordinator's place
  std::uint64_t link_count = 0;
  std::vector<PlaceReport> places{};  ///< the hub's, and those at the ends of `links`
  std::vector<LinkReport> links{};    ///< the busiest kMostLinks, the busiest first
};

}  // namespace stakemine::experiment

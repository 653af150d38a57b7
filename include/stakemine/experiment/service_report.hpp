// SPDX-License-Identifier: Apache-2.0
/// Holds the figures of a service, whose requests arrive over time, for the summary of a run.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace stakemine::experiment {

/// The part of the network whose offered load is highest. That is the work it gets, over the work that it can do.
struct OfferedLoad {
  /// "miner" or "miners"; "available_miners" if their outages count; "links" or "round_trips" if these overload miners
  /// that compute fast enough; "hub_link", "coordinator" or "audits"; or "network" if only the backlog shows it.
  std::string part;
  double factor = 0;
  bool has_miner = false;
  std::uint32_t miner = 0;
  std::uint64_t overloaded_miners = 0;  ///< that keep more requests than they can serve

  [[nodiscard]] bool is_overload() const { return factor > 1; }
};

struct ServiceReport {
  /// A time from a request's arrival until its result is at the coordinator. The inner value is absent if it belongs
  /// to a lost request, which counts as later than all others.
  using Time = std::optional<std::optional<double>>;

  std::uint64_t requests = 0;
  std::uint64_t lost_requests = 0;
  Time mean_s{};  ///< of the answered requests
  Time p50_s{}, p95_s{}, p99_s{};
  double utilisation = 0;      ///< of all cores
  double max_utilisation = 0;  ///< of one miner
  double waiting_share = 0;    ///< of the response time
  OfferedLoad load{};
  /// The times within which 0.5 %, 1 %, 1.5 % and so on were answered. It ends where the lost requests begin.
  std::vector<double> quantiles_s{};
  std::uint64_t backlog_round = 0;  ///< the round with the largest backlog
  double backlog_interval_s = 0;
  std::vector<std::uint64_t> backlog{};  ///< the most open requests in each interval of that round
};

}  // namespace stakemine::experiment

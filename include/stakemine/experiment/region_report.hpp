// SPDX-License-Identifier: Apache-2.0
/// How the miners of one region fared in a run.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

namespace stakemine::experiment {

struct RegionReport {
  std::string name{};
  std::uint64_t miners = 0;
  /// The mean time from sending an assignment until its update is at the coordinator. Absent if none arrived, and if
  /// miners compute by clocks of their own.
  std::optional<double> response_s{};
  /// The share of the shards assigned to these miners whose update did not arrive in time. Absent without any.
  std::optional<double> lost_share{};
  bool has_coordinator = false;  ///< false in all regions if validators take turns as the leader
};

}  // namespace stakemine::experiment

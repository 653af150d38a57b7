// SPDX-License-Identifier: Apache-2.0
/// Gives each request of a service its time. The times depend only on the seed and the round.
#pragma once

#include "stakemine/core/ids.hpp"
#include "stakemine/core/time.hpp"
#include "stakemine/tasks/task.hpp"

#include <cstdint>
#include <optional>
#include <vector>

namespace stakemine::tasks {

/// The requests of a log, in the order of their times. Those with equal times are ordered by their lengths.
struct RequestLog {
  std::vector<double> arrival_s;    ///< since the first request
  std::vector<std::uint32_t> rows;  ///< for each request, its index in the lists of lengths
};

/// Returns null unless the task is a service.
[[nodiscard]] const Arrivals* arrivals_of(const config::Choice<Task>& task);

/// Returns the number of requests of a log or of a list of gaps.
[[nodiscard]] std::optional<std::uint64_t> listed_requests(const Arrivals& arrivals);

/// The traffic of a service. It is immutable and thread-safe.
struct ArrivalTimes {
  Arrivals arrivals;
  std::uint64_t requests = 1;  ///< in a round; no more than are listed
  std::uint64_t seed = 0;

  /// Returns the ascending times of a round that begins at `begin`.
  [[nodiscard]] std::vector<VirtualTime> of_round(Round round, VirtualTime begin) const;
};

}  // namespace stakemine::tasks

// SPDX-License-Identifier: Apache-2.0
/// How a run uses the wall clock.
#pragma once

#include "stakemine/core/blocks.hpp"

#include "protocol/faulty_transport.hpp"

#include <stop_token>

namespace stakemine::protocol {

class QueueTimes;

struct RealTime {
  /// Real seconds for each second of the config. 0: links and computing take only the time that they really take,
  /// and time limits and outages are real seconds.
  double pace = 0;
  RequestFaults* tallies = nullptr;   ///< receives the faults of messages
  BlockRunner runner{};               ///< for the coordinator's own work
  std::stop_token stop{};             ///< abandons the computations that run
  QueueTimes* queue_times = nullptr;  ///< receives the delays by `message_time`; may be null
  /// Counts the computations that were given up after they had spent much of their time waiting for a thread; may be
  /// null.
  std::uint64_t* waits_for_threads = nullptr;
  double* repeated_bytes = nullptr;  ///< adds up the further copies of messages; may be null

  [[nodiscard]] bool spends_time() const { return pace > 0; }
  /// The protocol counts the config's seconds. This factor turns them into real ones.
  [[nodiscard]] double factor() const { return spends_time() ? pace : 1; }
};

}  // namespace stakemine::protocol

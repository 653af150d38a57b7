// SPDX-License-Identifier: Apache-2.0
/// A service without stealing *pushes* each request to its miner at once, where it waits for the first free core. A
/// busy miner thus loses no round trip between two requests.
///
/// The Dispatcher does this by prefetching. Each core has a *window* of requests that are on their way or wait for it.
/// It grows until its work keeps the core busy for two round trips. So it does not matter that further requests wait at
/// the coordinator, where they need less memory. A request joins the core that will be free first, which is the core
/// that the miner would give it to.
#pragma once

#include "stakemine/protocol/population.hpp"
#include "stakemine/protocol/protocol_config.hpp"
#include "stakemine/protocol/workload.hpp"

#include "protocol/dispatch/worker_pool.hpp"

#include <cstdint>
#include <vector>

namespace stakemine::protocol {

/// A window always has room for so many requests. This covers short delays on shared links.
inline constexpr std::uint32_t kSmallestWindow = 5;

/// Whether the cores of a service have such windows. A config's `prefetch` gives them a fixed size instead.
[[nodiscard]] inline bool has_growing_windows(const DispatchConfig& rules) {
  return !rules.steal && rules.prefetch == 0;
}

/// Returns the time that a request of the mean length takes on one of the miner's cores, without a slowdown.
[[nodiscard]] double mean_service_s(const Population& population, const Workload& workload, MinerIndex miner);
/// Returns the time that it and its result travel, if the miner has its link to itself.
[[nodiscard]] double mean_round_trip_s(const Population& population, const Workload& workload, MinerIndex miner);
/// Returns the time for which a request and its result occupy the busier direction of the miner's link.
[[nodiscard]] double link_time_s(const Population& population, MinerIndex miner, const Population::LinkBytes& bytes);
/// Returns that time for a request of the mean length.
[[nodiscard]] double mean_link_time_s(const Population& population, const Workload& workload, MinerIndex miner);

/// Returns the mean work that is left in the window of a busy core. Without pushes, that is its prefetched requests.
[[nodiscard]] double held_work_s(const ProtocolConfig& protocol, const Population& population, const Workload& workload,
                                 MinerIndex miner);

/// Estimates how many requests the growing windows hold at once, beyond kSmallestWindow for each core.
[[nodiscard]] double further_pushed_requests(const ProtocolConfig& protocol, const Population& population,
                                             const Workload& workload);

/// Adds up the work in the window of each core of a round.
class PushWindows {
 public:
  /// \param workers must outlive this.
  PushWindows(const RunParts& parts, const WorkerPool& workers);

  /// \param busy_s is the time for which the slot's new request occupies its core or its link.
  void add(WorkerIndex index, std::uint32_t slot, double busy_s);
  void remove(WorkerIndex index, std::uint32_t slot) { open_work_s_[index] -= work_s_[slot]; }
  /// The oldest request does not count, because the next one is sent only when its result has arrived.
  [[nodiscard]] bool has_room(WorkerIndex index, std::uint32_t oldest_slot) const {
    const Worker& worker = workers_[index];
    return worker.open < kSmallestWindow || open_work_s_[index] - work_s_[oldest_slot] < wanted_work_s_[worker.place];
  }

 private:
  const WorkerPool& workers_;
  double message_s_;
  std::vector<double> wanted_work_s_;  // [places]
  std::vector<double> open_work_s_;    // [workers]
  std::vector<double> work_s_;         // [slots]
};

}  // namespace stakemine::protocol

// SPDX-License-Identifier: Apache-2.0
/// The record of a finished round, and the interfaces of observers that follow a run.
#pragma once

#include "stakemine/core/archive.hpp"
#include "stakemine/core/ids.hpp"
#include "stakemine/engine/scatter_gather.hpp"
#include "stakemine/network/availability.hpp"
#include "stakemine/network/message_faults.hpp"
#include "stakemine/protocol/population.hpp"
#include "stakemine/protocol/round_metrics.hpp"
#include "stakemine/protocol/work_plan.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace stakemine::protocol {

/// A finished round: a row of rounds.csv.
struct RoundRecord {
  Round round = 0;                                ///< counts from 1
  MetricRow metrics;                              ///< measured by the stages
  std::string digest;                             ///< of all events, models and balances up to the end of this round
  std::uint64_t first_request = 0, requests = 0;  ///< first tag and number of its requests for updates
  STAKEMINE_OLD_ROUND_MEMBERS;                    ///< deprecated: copies of the metrics, such as `test_accuracy`

  [[nodiscard]] std::optional<double> operator[](std::string_view metric) const { return metrics[metric]; }
  void set(std::string_view metric, double value) { metrics.set(MetricId{metric}, value); }
  void serialize(Archive& archive) { archive(round, metrics, digest, first_request, requests); }
};

/// A request for updates that has just ended.
struct EndedRequest {
  Round round = 0;
  bool is_repeated_work = false;  ///< reassigned shards, or copies for verification
  VirtualTime sent{}, ended{};
  const WorkPlan& plan;
  const Assignments& assignments;  ///< includes the times at which miners began and finished
  const engine::Responses& responses;
};

/// An assignment of an asynchronous run that has ended: its update has arrived, or it has timed out.
struct EndedWork {
  Round round = 0;  ///< the round in which it ended
  MinerIndex miner = 0;
  std::uint64_t shards = 0, bytes = 0;  ///< `bytes` is the size of the assignment
  /// When the assignment was sent, the miner began and finished, the update arrived, and the assignment ended. After a
  /// timeout the middle three are kNever.
  VirtualTime sent{}, began = kNever, done = kNever, arrived = kNever, ended{};
};

/// Population and fault schedules of a run, for observers. A schedule is null if there are no such faults. Observers
/// may use the schedules at any time.
struct RunInfo {
  const Population& population;
  network::Availability* availability = nullptr;
  network::MessageFaults* messages = nullptr;
  bool is_synchronous = true;
};

/// Observes when each miner works. Called on the coordinator's thread, so it must return quickly.
class WorkObserver {
 public:
  virtual ~WorkObserver() = default;
  /// Called first. The objects to which `run` refers outlive the run.
  virtual void run_begins(const RunInfo& run) = 0;
  /// Whether to call request_ended or work_ended in this round. In observed rounds, the times of all miners are stored
  /// (16 bytes each).
  [[nodiscard]] virtual bool observes(Round round) = 0;
  /// Synchronous runs: a request for updates has ended.
  virtual void request_ended(const EndedRequest& request) = 0;
  /// Asynchronous runs: an assignment has ended.
  virtual void work_ended(const EndedWork& work) = 0;
  /// Saves or restores the state between rounds.
  virtual void serialize(Archive& archive) = 0;
};

using WorkObservers = std::vector<WorkObserver*>;

/// The observers that want to see this round.
[[nodiscard]] inline WorkObservers observers_of(const WorkObservers& all, Round round) {
  WorkObservers observing;
  for (WorkObserver* observer : all)
    if (observer->observes(round)) observing.push_back(observer);
  return observing;
}

/// Receives the record of each finished round. Called on the coordinator's thread, so it must return quickly.
class RoundObserver {
 public:
  virtual ~RoundObserver() = default;
  virtual void round_finished(const RoundRecord& record) = 0;
};

}  // namespace stakemine::protocol

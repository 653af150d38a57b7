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
#include "stakemine/stake/allocation_policy.hpp"

#include <array>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace stakemine::protocol {

using stake::WorkOutcome;
inline constexpr std::array<std::string_view, 6> kWorkOutcomeNames{"counted", "not_needed", "late",
                                                                   "down",    "lost",       "rejected"};

/// Lists the causes for which a round can wait.
enum class WaitKind : std::uint8_t {
  queue,        ///< for the coordinator, for a thread, or for any miner to be present
  download,     ///< what the assignment's transfer takes alone
  compute,      ///< a miner's work, without its pauses
  paused,       ///< a miner's pauses
  upload,       ///< what the update's transfer takes alone, or an exchange among miners
  shared_link,  ///< what other transfers add to these two
  timeout,      ///< for an update that can no longer come
  coordinator,  ///< its own work, such as audits and merges
  votes,        ///< for validators
};
/// The columns of waits.csv, in the order of WaitKind.
inline constexpr std::array<std::string_view, 9> kWaitColumns{"queue_s",   "download_s",    "compute_s",
                                                              "paused_s",  "upload_s",      "shared_link_s",
                                                              "timeout_s", "coordinator_s", "votes_s"};

/// The time of one kind on a round's critical path.
struct WaitPart {
  double time_s = 0;
  std::optional<MinerIndex> miner{};  ///< that has the most of this time; absent if most of it is no miner's
  double miner_s = 0;                 ///< the time of that miner

  void serialize(Archive& archive) { archive(time_s, miner, miner_s); }
};

/// Says why a miner has got an assignment.
enum class WorkPurpose : std::uint8_t {
  work,   ///< a first attempt
  retry,  ///< an earlier attempt has failed
  check,  ///< a copy for verification; in asynchronous mode, only if the author of the update has had to stop for it
  setup,  ///< not an assignment, but the set-up that it waits for
};

/// The part of a critical path that has one kind, one miner and one reason.
struct WaitShare {
  WaitKind kind = WaitKind::coordinator;
  std::optional<MinerIndex> miner{};  ///< absent if the time is no miner's
  WorkPurpose purpose = WorkPurpose::work;
  WorkOutcome missing = WorkOutcome::lost;  ///< of a timeout, like `cut`; see RoundWaits
  std::optional<std::uint32_t> cut{};
  double time_s = 0;
  double work_flop = 0;  ///< of the first attempts whose computing this is

  void serialize(Archive& archive) { archive(kind, miner, purpose, missing, cut, time_s, work_flop); }
};

/// The critical path of a round: a row of waits.csv. Its times add up to the round's `duration_s`.
struct RoundWaits {
  std::optional<MinerIndex> miner{};  ///< whose update, or whose absence, ended the collection
  std::uint64_t shards = 0;           ///< of the assignments on the path, like `work_flop`
  double work_flop = 0;
  std::array<WaitPart, kWaitColumns.size()> parts{};
  std::string link{};  ///< the fullest link on the way of the transfers; empty if no other transfer delayed them
  WorkOutcome missing = WorkOutcome::counted;  ///< `down` or `lost`: why the update of the longest timeout did not come
  double absent_s = 0;                         ///< the part of `queue_s` in which no miner could take work
  std::uint64_t deepest_queue = 0;             ///< the most messages that waited for the coordinator
  std::optional<MinerIndex> straggler{};       ///< whose update arrived a fifth of the round after all others
  std::optional<std::uint32_t> cut{};  ///< that caused the longest timeout, as in network::FirstCut
  double retry_s = 0;                  ///< the part of `compute_s` for shards whose earlier attempt had failed
  double fetch_s = 0;                  ///< the part of `upload_s` in which miners download updates from a store
  double exchange_s = 0;               ///< the part of `upload_s` in which miners exchange updates directly
  double setup_s = 0;                  ///< the part of `download_s` for the set-ups of miners

  [[nodiscard]] WaitPart& operator[](WaitKind kind) { return parts[static_cast<std::size_t>(kind)]; }
  [[nodiscard]] const WaitPart& operator[](WaitKind kind) const { return parts[static_cast<std::size_t>(kind)]; }
  void serialize(Archive& archive) {
    archive(miner, shards, work_flop, link, missing, absent_s, deepest_queue, straggler, cut, retry_s, fetch_s, exchange_s);
    archive(setup_s);
    for (WaitPart& part : parts) archive(part);
  }
};

/// A finished round: a row of rounds.csv.
struct RoundRecord {
  Round round = 0;                                ///< counts from 1
  MetricRow metrics;                              ///< measured by the stages
  std::string digest;                             ///< of all events, models and balances up to the end of this round
  std::uint64_t first_request = 0, requests = 0;  ///< first tag and number of its requests for updates
  RoundWaits waits{};

  [[nodiscard]] std::optional<double> operator[](std::string_view metric) const { return metrics[metric]; }
  void set(std::string_view metric, double value) { metrics.set(MetricId{metric}, value); }
  void serialize(Archive& archive) { archive(round, metrics, digest, first_request, requests, waits); }
};

/// A number of shards for each outcome.
struct OutcomeShards {
  std::array<std::uint64_t, kWorkOutcomeNames.size()> shards{};

  [[nodiscard]] std::uint64_t& operator[](WorkOutcome outcome) { return shards[static_cast<std::size_t>(outcome)]; }
  [[nodiscard]] std::uint64_t operator[](WorkOutcome outcome) const {
    return shards[static_cast<std::size_t>(outcome)];
  }
};

/// A range of shards that a miner was asked for: a row of history.csv. With `accumulate`, a record without shards is
/// a request for the miner's sum.
struct AssignmentRecord {
  MinerIndex miner = 0;
  ShardRange shards{};
  /// `began` and `done` enclose the computing, and `ended` is the time of the outcome. A time that had not come by then
  /// is kNever.
  VirtualTime sent{}, began = kNever, done = kNever, arrived = kNever, ended{};
  WorkOutcome outcome = WorkOutcome::counted;
  bool is_missed = false;  ///< the miner or its own connection has failed, which counts as its downtime
  /// The assignment has waited so long after `sent` for its miner's set-up. Checkpoints leave this out, because a
  /// record with such a wait never outlives its round.
  Duration setup_wait{};

  void serialize(Archive& archive) { archive(miner, shards, sent, began, done, arrived, ended, outcome, is_missed); }
};

/// Receives the record of every assignment. Called on the coordinator's thread.
class HistoryObserver {
 public:
  virtual ~HistoryObserver() = default;
  /// These assignments have ended in the round. There may be several calls for one round.
  virtual void assignments_ended(Round round, std::span<const AssignmentRecord> records) = 0;
  /// Saves or restores the state between rounds.
  virtual void serialize(Archive&) {}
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
  bool is_spare = false;  ///< it was cancelled because another copy came first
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
  /// Asynchronous runs, and chunks of `dispatch`: an assignment has ended.
  virtual void work_ended(const EndedWork& work) = 0;
  /// Whether the run must keep a record of each assignment. It is asked before each round.
  [[nodiscard]] virtual bool wants_assignments() const { return false; }
  /// Synchronous runs: the final records of a round, before RoundObserver::round_finished(). The assignments may be
  /// empty if they were not wanted. The sums are the transfers of `accumulate`, to the coordinator or in a ring.
  virtual void round_recorded(std::span<const AssignmentRecord> /*assignments*/,
                              std::span<const AssignmentRecord> /*sums*/) {}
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
  /// Asynchronous runs: an assignment has ended, and its whole time is divided like a critical path. Its wait for the
  /// end of a round counts as `coordinator`.
  virtual void assignment_divided(const RoundWaits&) {}
  /// Precedes each call of the two functions above, with the shares of its waits. They are valid during this call.
  virtual void path_divided(std::span<const WaitShare>) {}
};

}  // namespace stakemine::protocol

// SPDX-License-Identifier: Apache-2.0
/// Records what each round waits for (waits.csv). A round is a sequence of requests. When one ends, this class finds
/// the trips that have decided its length, and divides only these into causes. A trip is one message to a miner, the
/// miner's work, and its response. The tally adds up the round's time by cause: extend() gives a cause to all time that
/// has none yet, up to a given moment.
///
/// When the coordinator sends a request to many nodes, the response that arrives last is on the critical path. If the
/// deadline passes first, a missing response is on the path instead: the one that would have completed the request. In
/// a tree, the path goes from each parent to the child that responded last. After a crash or a lost message, the rest
/// of the wait counts as `timeout_s`. So does the time for which a message or an idle miner waits behind a partition or
/// an outage of the hub. Jitter, other retransmissions, and all retransmissions in a tree or ring count as part of the
/// transfer.
///
/// The traffic of a service decides how long its round is, so that round has no critical path. Its chunks and checks
/// count as `queue_s`.
#pragma once

#include "stakemine/network/availability.hpp"

#include "protocol/round_state.hpp"
#include "protocol/waits/failed_shards.hpp"
#include "protocol/waits/trip_log.hpp"

#include <algorithm>
#include <vector>

namespace stakemine::protocol {

class QueueTimes;

/// For the coordinator's thread, unless stated otherwise.
class CriticalPath {
 public:
  /// \param parts must outlive this.
  explicit CriticalPath(const RunParts& parts);

  /// The assignments of the stage with this index are checks.
  void set_stage_of_checks(std::size_t stage) { stage_of_checks_ = stage; }

  // The requests of stages:
  void begin_request(const RoundState& round);
  /// The request has reached a target, which works for so long. May run in parallel for different targets.
  void note_visit(std::size_t target, VirtualTime now, const std::optional<Duration>& busy) {
    if (asks_miners_) visits_[target] = {now, busy ? later(now, *busy) : kNever};
  }
  /// Whether nodes need only the time that their threads really take. If so, call note_measured_visit() instead.
  [[nodiscard]] bool measures_visits() const { return measures_visits_; }
  /// The target is done now. \param began_ns as from now_ns().
  void note_measured_visit(std::size_t target, std::int64_t began_ns);
  /// On real threads, the target's work was really done at this time (Errand::really_done).
  void note_real_end(std::size_t target, VirtualTime done) {
    if (asks_miners_) visits_[target].done = done;
  }
  /// Proposes the causes of a wait for an exchange among miners. The proposal that ends last counts.
  void propose(std::vector<Stretch> stretches);
  void end_request(const RoundState& round, const engine::Responses& responses, VirtualTime now);

  // Chunks and asynchronous assignments:
  /// From now on, a miner may have several trips at once. Call it in each round.
  void allow_several_trips();
  /// A trip has ended. This adds the times of the coordinator's queue and of threads.
  void add_round_trip(const RoundTrip& trip) {
    if (is_service_) {
      forget_trip(trip);
      return;
    }
    if (!trip.has_arrived) failures_.push_back({trip.shards, trip.ended});
    complete(trips_.add(trip));
  }
  /// The same for an asynchronous assignment, which the observers also get as a whole.
  void add_assignment(const RoundTrip& trip);
  /// The last of these trips has completed an asynchronous round.
  void end_collection(const RoundState& round, VirtualTime now);

  // Queues beside that of `message_time`:
  /// The miner's latest work was longer by this time, because it waited for a thread.
  void note_wait_for_thread(MinerIndex miner, Duration wait);
  void note_depth(std::uint64_t messages) { deepest_ = std::max(deepest_, messages); }
  /// The number of updates in the inbox of an asynchronous coordinator, which keeps it up to date.
  [[nodiscard]] std::uint64_t& waiting_updates() { return waiting_updates_; }

  [[nodiscard]] RoundWaits end_round(const RoundState& round, VirtualTime now);
  void serialize(Archive& archive) { archive(trips_, deepest_, waiting_updates_); }

 private:
  /// When a request reached its target, and when the target's work was done.
  struct Visit {
    VirtualTime reached = kNever, done = kNever;
  };

  /// Begins the tally of this round, unless that has been done.
  void enter(const RoundState& round);
  /// The factor that turns the config's seconds into real ones; 1 in virtual time.
  [[nodiscard]] double time_factor() const;
  /// Returns the delays in the coordinator's queue; null if none are kept.
  [[nodiscard]] QueueTimes* queue() const;
  /// Adds the trip's waits for a thread and in the coordinator's queue to its times.
  void complete(RoundTrip& trip);
  /// Frees what the coordinator's queue has kept for the trip.
  void forget_trip(const RoundTrip& trip) const;
  /// Returns when the wait for a target ends by its goodbye, or by a deadline of its own; else kNever.
  [[nodiscard]] VirtualTime given_up_at(const RoundState& round, std::size_t target) const;
  /// Returns the index of the target whose response is on the critical path of the request.
  [[nodiscard]] std::size_t awaited_target(const RoundState& round, const engine::Responses& responses,
                                           VirtualTime now) const;
  /// Returns how long after all others the target has responded, counting no time after `now`. It is negative if
  /// another target was later; the tally ignores such a lag.
  [[nodiscard]] Duration lag_of(std::size_t target, const Request& request, const engine::Responses& responses,
                                VirtualTime now) const;
  /// Records how long the last trip has ended after the latest trip of any other miner.
  void note_lag_of_last_trip();
  [[nodiscard]] RoundTrip trip_of_target(const RoundState& round, const engine::Responses& responses,
                                         std::size_t target, VirtualTime now) const;
  /// Adds a request to miners to the tally, by following the trip of the awaited target.
  void follow_target(const RoundState& round, const engine::Responses& responses, VirtualTime now);
  /// Gives the miner's connection the pause that it had for this chunk. The time of a transfer alone depends on it.
  void restore_pause(const RoundTrip& trip) const;
  /// Adds the chain of trips that has led to the last one to the tally, and then forgets all trips.
  void follow_trips(const RoundState& round);
  /// Returns the first lasting cut that has separated the miner of the last trip from the hub since that trip ended.
  /// The number is network::FirstCut::entry.
  [[nodiscard]] std::optional<std::uint32_t> cut_after_last_trip(VirtualTime now) const;
  /// Adds a request without targets to the tally.
  void follow_timer(const Request& request, VirtualTime now);
  /// Counts this time as a direct exchange among miners, or as their downloads from a store.
  void count_exchange_time(Duration time);

  const RunParts& parts_;
  bool is_service_;
  // A copy of the nodes' availability, for looking back at a chain of chunks. The original has moved on in time, and
  // would replay all outages to go back.
  std::optional<network::Availability> outages_;
  WaitTally tally_;          // of the round
  WaitTally of_assignment_;  // working memory of add_assignment()
  Round round_ = 0;          // of the tally
  TripLog trips_;
  std::vector<FailedShards::Failure> failures_;  // among the chunks in `trips_`
  bool has_several_trips_ = false;
  std::size_t stage_of_checks_ = SIZE_MAX;
  std::vector<Stretch> proposed_;            // by propose()
  std::vector<Duration> waits_for_threads_;  // [miners]; empty in virtual time
  std::uint64_t deepest_ = 0;                // the most messages that have waited in a queue in this round
  std::uint64_t waiting_updates_ = 0;

  // These members describe the current request.
  bool asks_miners_ = false, measures_visits_ = false;
  std::int64_t origin_ns_ = 0;  // what now_ns() was at the time 0
  std::vector<Visit> visits_;   // [targets]
};

}  // namespace stakemine::protocol

// SPDX-License-Identifier: Apache-2.0
/// Determines how outages affect a node's work, and why a response is missing. All modes, exchanges and stages use it.
#pragma once

#include "stakemine/network/availability.hpp"
#include "stakemine/protocol/round_record.hpp"

#include "protocol/round_stage.hpp"

#include <optional>

namespace stakemine::network {
class TreeNetwork;
}  // namespace stakemine::network

namespace stakemine::protocol {

class QueueTimes;

/// The times at which a node begins and finishes its work. The coordinator may stop waiting before them.
struct WorkTimes {
  VirtualTime began = kNever;  ///< kNever: the node never got the request
  VirtualTime done = kNever;   ///< kNever: it failed before it was done
};

/// How long a node would have needed for its usual work, without other traffic and without pauses.
struct TimesAlone {
  VirtualTime from{};  ///< when its deadline began
  Duration download{}, computing{};
  std::optional<Duration> upload{};  ///< absent: the deadline ends with the computing, as in a ring
};

/// Describes a request to one node, at the moment when the coordinator stops waiting for it.
struct Wait {
  std::uint32_t node = 0;
  std::uint64_t tag = 0;
  VirtualTime sent{};
  WorkTimes times{};
  VirtualTime arrived = kNever;               ///< when the response arrived; kNever if it is missing
  VirtualTime ended{};                        ///< when the wait ended
  WorkOutcome otherwise = WorkOutcome::late;  ///< the outcome of a missing response, if nothing has failed
  engine::Travelling travelling = engine::Travelling::both;
  /// These times decide whether lateness is the node's fault. Without them, only the coordinator's queue excuses it.
  std::optional<TimesAlone> alone{};

  /// Returns a Wait with the fields that are the same for all targets of the request.
  [[nodiscard]] static Wait of(const Request& request, VirtualTime sent_at, VirtualTime now) {
    const bool is_overdue = request.timeout && now >= later(sent_at, *request.timeout);
    return {.tag = request.tag,
            .sent = sent_at,
            .ended = now,
            .otherwise = is_overdue ? WorkOutcome::late : WorkOutcome::not_needed,
            .travelling = request.travelling};
  }
};

class NodeFaults {
 public:
  /// \param nodes, messages are null if the config has no such faults. They must outlive this object.
  /// \param spends_time is false if work and messages take no simulated time, as under the wall clock without
  /// `delay_scale`.
  NodeFaults(network::Availability* nodes, network::MessageFaults* messages, bool spends_time = true)
      : nodes_(nodes), messages_(messages), spends_time_(spends_time) {}
  /// Makes each miner responsible only for the hop to its aggregator. \param tree may be null, and must outlive this.
  void follow(const network::TreeNetwork* tree) { tree_ = tree; }
  /// From now on, a node is not blamed for the coordinator's queue. \param times may be null, and must outlive this.
  void allow_for(const QueueTimes* times) { queue_ = times; }
  [[nodiscard]] const QueueTimes* queue() const { return queue_; }

  /// Returns when the node begins and finishes the work. The work fails if the node crashes or leaves at any time from
  /// `sent` until it is done. This function may be called in parallel for different nodes.
  [[nodiscard]] WorkTimes work(std::uint32_t node, VirtualTime sent, VirtualTime arrival, Duration takes) const {
    if (!spends_time_) takes = {};
    if (nodes_ == nullptr) return {arrival, later(arrival, takes)};
    return work_with_outages(node, sent, arrival, takes);
  }
  /// Returns when the node next crashes or leaves, at or after `from`, or kNever.
  [[nodiscard]] VirtualTime fails_at(std::uint32_t node, VirtualTime from) const {
    return nodes_ == nullptr ? kNever : nodes_->fails_at(node, from);
  }
  /// Returns the end of the node's current pause, or `time` if the node is not paused.
  [[nodiscard]] VirtualTime resumes_at(std::uint32_t node, VirtualTime time) const {
    return nodes_ == nullptr ? time : nodes_->after_pauses(node, time, {});
  }

  [[nodiscard]] bool spends_time() const { return spends_time_; }

  // The following functions are for the coordinator's thread.
  /// Decides the outcome of a request, and whether the node is to blame, which sets the record's `is_missed`. The
  /// caller fills in the record's shards.
  [[nodiscard]] AssignmentRecord judge(const Wait& wait) const;
  /// Returns the share of the computation that the miner has done. \param takes_s is the time for all of it.
  [[nodiscard]] double share_done(const AssignmentRecord& record, double takes_s) const;
  /// Returns the arrival time of a message whose transfer lasts `takes` without faults, or kNever if it is lost.
  [[nodiscard]] VirtualTime carry(std::uint32_t node, network::Direction direction, std::uint64_t tag,
                                  VirtualTime departure, Duration takes) const;
  /// Returns the end of the outages that keep the node from working at `time`, or `time` if there are none.
  [[nodiscard]] VirtualTime blocked_until(std::uint32_t node, VirtualTime time) const;
  /// From this time on, a missing response is the fault of the round's leader.
  void let_leader_fail_at(VirtualTime time) { leader_fails_ = time; }
  [[nodiscard]] VirtualTime leader_fails() const { return leader_fails_; }
  [[nodiscard]] bool leader_may_fail() const { return leader_fails_ != kNever; }

 private:
  [[nodiscard]] bool is_in_tree(std::uint32_t node) const;
  /// Whether the node's own hop has a lasting cut between these times. In a tree, that hop ends at its aggregator.
  [[nodiscard]] bool is_cut_during(std::uint32_t node, const network::Outage& period) const;
  /// Whether a late node is not to blame, because it would have met the deadline alone on its link.
  [[nodiscard]] bool excuses_lateness(const Wait& wait) const;
  /// Does the work of judge() for the hop between the node and the sender of its request.
  [[nodiscard]] AssignmentRecord judge_own_hop(const Wait& wait) const;
  /// Revises the record of a missing response by the faults of messages. `messages_` must not be null.
  void apply_message_faults(const Wait& wait, AssignmentRecord& record) const;
  /// Does the work of judge() for a miner in a tree whose response is missing.
  [[nodiscard]] AssignmentRecord judge_in_tree(const Wait& coordinator_wait) const;
  [[nodiscard]] WorkTimes work_with_outages(std::uint32_t node, VirtualTime sent, VirtualTime arrival,
                                            Duration takes) const;

  network::Availability* nodes_;      // the nodes' crashes, leaves and pauses; null if there are none
  network::MessageFaults* messages_;  // lost messages and cut links; null if there are none
  bool spends_time_;
  const network::TreeNetwork* tree_ = nullptr;  // null without aggregators
  VirtualTime leader_fails_ = kNever;
  const QueueTimes* queue_ = nullptr;  // the delays in the coordinator's queue; may be null
};

/// What RoundStage::respond returns for work with these times.
[[nodiscard]] inline std::optional<Duration> busy_time(const WorkTimes& times, VirtualTime now) {
  return times.done == kNever ? std::nullopt : std::optional{times.done - now};
}

}  // namespace stakemine::protocol

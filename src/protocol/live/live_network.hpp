// SPDX-License-Identifier: Apache-2.0
/// Carries errands between the coordinator and the nodes on real threads. It delays, loses and duplicates messages with
/// the same draws as in virtual time. In a replay it runs the nodes' side itself.
///
/// A node's *reply* tells the coordinator's thread that it has handled a copy of a request. The *response* is the
/// simulated message, which then still has to cross the network.
#pragma once

#include "network/message_queue.hpp"
#include "protocol/live/live_errand.hpp"
#include "protocol/live/recording.hpp"
#include "protocol/live/timer_queue.hpp"
#include "protocol/run_parts.hpp"

#include <deque>
#include <memory>
#include <mutex>
#include <stop_token>
#include <unordered_map>

namespace stakemine::protocol {

/// For the coordinator's thread.
class LiveNetwork {
 public:
  using Handle = std::shared_ptr<LiveErrand>;

  /// \param parts, \param timers must outlive this. \param post puts a request into its node's mailbox.
  LiveNetwork(RunParts& parts, TimerQueue& timers, std::function<void(LiveErrand&)> post);

  /// Sends errands that are due together. \param order in which they leave, if the coordinator needs time for each.
  void send_all(std::span<const Handle> errands, const network::SendingOrder& order);
  /// The wait of a stage has ended, so the coordinator spends no more time on its messages.
  void empty_queue();

  /// Delivers the requests that take no time. Call it after each action.
  void deliver_at_once();
  /// A node has handled a copy of a request. \return false if there is no such errand.
  [[nodiscard]] bool take_reply(std::uint64_t id, VirtualTime finished);
  /// Ends the wait for an errand. Its computation stops as soon as it can, but may still run afterwards.
  void cancel(const Handle& errand);
  /// After cancel(), tells the critical path how much a wait for a thread has delayed the errand.
  void note_wait_for_thread(const LiveErrand& errand) const;
  /// Waits for the computations of cancelled errands, so that the workload may change.
  void settle();
  /// Tells all computations to stop, at the end of the run. Any thread.
  void abandon();

  [[nodiscard]] const ProvokedEvents& provoked() const { return provoked_; }
  [[nodiscard]] bool has_busy_nodes() const { return !posted_.empty(); }

 private:
  /// Describes how a message crosses the network. The message is lost if its arrival is kNever.
  struct Passage {
    VirtualTime arrival = kNever;
    std::uint8_t copies = 1;
  };
  /// Returns how long the message takes alone on its node's link, without faults.
  [[nodiscard]] Duration link_time(const LiveErrand& errand, network::Direction direction) const;
  /// The same without the latency. Each repeated attempt takes this time again.
  [[nodiscard]] double sending_s(const LiveErrand& errand, network::Direction direction) const;
  /// Draws and counts the faults of the message. Returns when it arrives, and in how many copies.
  [[nodiscard]] Passage carry(const LiveErrand& errand, network::Direction direction, VirtualTime departure);
  /// Sends the request, and schedules its delivery.
  void depart(const Handle& errand, VirtualTime departure);
  /// Puts each copy of a request that has arrived into its node's mailbox.
  void deliver(const Handle& errand, const Passage& passage);
  /// Sends the node's response, if it has one. \param finished is when its real work ended.
  void respond(const Handle& errand, VirtualTime finished);
  /// Handles a copy of the response that has arrived. Only the first is passed on.
  void receive_copy(const Handle& errand, const Passage& passage, VirtualTime arrival);
  /// Calls hand_over() when the coordinator's queue has handled the response.
  void queue_response(const Handle& errand, VirtualTime arrival);
  /// Passes the response to LiveErrand::on_response.
  void hand_over(LiveErrand& errand, VirtualTime arrival);
  /// Describes a message whose last copy has been handled to Recording::on_delivery.
  void show_delivery(const LiveErrand& errand, network::Direction direction, VirtualTime arrival) const;
  /// Whether the coordinator needs time for each message, so that messages wait for their turn.
  [[nodiscard]] bool has_queue() const { return queue_.message_time() > Duration{0}; }
  /// In a replay, calls `serve` for the node, at most once.
  void replay_serving(LiveErrand& errand) const;
  /// Takes over what the node has written, once.
  void collect(LiveErrand& errand);
  [[nodiscard]] bool replays() const { return recording_ != nullptr && recording_->replays(); }
  /// Records a value that timing has decided, and returns it. A replay returns the recorded one instead.
  [[nodiscard]] bool decide(Recording::Kind kind, const LiveErrand& errand, bool value);

  RunParts& parts_;
  TimerQueue& timers_;
  Recording* recording_;
  std::function<void(LiveErrand&)> post_;
  network::MessageQueue queue_;  // of the coordinator
  std::uint64_t errands_ = 0;
  std::uint64_t first_share_ = 0;                     // where the latest send_all() began, of 2^32
  std::deque<std::pair<Handle, Passage>> at_once_;    // requests that wait for deliver_at_once()
  std::vector<Handle> unsettled_;                     // cancelled errands whose computation may still run
  ProvokedEvents provoked_;                           // counts for the stress test
  std::mutex mutex_;                                  // guards changes of the next member against abandon()
  std::unordered_map<std::uint64_t, Handle> posted_;  // errands to which a node may still refer
  std::stop_callback<std::function<void()>> on_stop_;
};

}  // namespace stakemine::protocol

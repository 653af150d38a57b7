// SPDX-License-Identifier: Apache-2.0
/// Runs a coordinator on real threads, with deadlines and faults (docs/internals/checks.md). This actor stands
/// between the engine and the coordinator, whose Context it is. Only replies, timers and readings of the clock enter
/// from outside, so a recording of those replays the run. An *action* is an entry of `timers_`. The *alarm* is the one
/// timer of the engine, which wakes this actor for the next action.
///
/// Each request to a node is an errand: a record that owns the node's result. The coordinator's thread holds a message
/// until it is due, with one Asio timer, and then puts it into the node's mailbox, twice if it is a duplicate. Up to
/// 4,096 nodes have a mailbox each.
///
/// When a wait ends, errands that have not begun are dropped. Running computations are interrupted, and the miner's
/// memory is restored. The next stage begins when they have returned. In asynchronous mode, built-in models compute on
/// a snapshot, so the model may change meanwhile. Other workloads compute just before it changes, and validators run on
/// the coordinator's thread.
///
/// A custom workload and a validator's rating cannot be stopped. If such a computation is late, its result is discarded
/// too. However, the coordinator waits for the computation to end before it changes the model. Some Python code must be
/// called in a fixed order. Such code runs on the coordinator's thread, and the real time that it takes does not count
/// towards any deadline.
#pragma once

#include "stakemine/engine/program.hpp"

#include "protocol/live/live_nodes.hpp"
#include "protocol/live/live_post.hpp"
#include "protocol/round_state.hpp"
#include "protocol/run_parts.hpp"

namespace stakemine::protocol {

class LiveRun final : private engine::ActorGroup, private engine::Context {
 public:
  /// All parameters must outlive this.
  LiveRun(RunParts& parts, RoundState& round, engine::ActorGroup& coordinator);

  void add_actors(engine::Program& program);
  /// Replays the setup's recording on this thread. \return whether the coordinator has ended the run.
  [[nodiscard]] bool replay();
  [[nodiscard]] Post& post() { return post_; }

 private:
  // Towards the engine:
  void start(engine::Context& context) override;
  void receive(const engine::Message& message, engine::Context& context) override;
  /// Tells the critical path how many replies have waited at once in the coordinator's mailbox.
  /// \param arrival the real time at which the current reply reached that mailbox.
  void note_mailbox_depth(VirtualTime arrival);
  /// Takes the event's reply, if it has one, and runs the actions that are due by its time.
  void handle(const Recording::Entry& event);
  /// Makes sure that the engine wakes this actor when the next action is due.
  void set_alarm();
  /// Moves the clock forward to `next` if a stress test would sleep long until then. Returns whether it has done so.
  [[nodiscard]] bool skip_idle_time(VirtualTime next);
  /// Whether RealTime::pace comes from a stress test, and not from the config's `delay_scale`.
  [[nodiscard]] bool is_paced_by_test() const { return recording_ != nullptr && recording_->pace > 0; }
  /// Converts a time of the engine's clock to the seconds of the config.
  [[nodiscard]] VirtualTime from_real(VirtualTime real) const;
  /// Waits for the cancelled computations, and then moves the coordinator's time forward to the clock.
  void before_stage();

  // Towards the coordinator:
  [[nodiscard]] engine::ActorId self() const override { return kCoordinator; }
  [[nodiscard]] VirtualTime now() const override { return timers_.now(); }
  engine::Sent send(engine::ActorId target, std::uint32_t kind, const engine::Body& body, std::uint64_t bytes,
                    Duration after) override;
  void scatter(const engine::ScatterRequest& request) override;
  engine::TimerId set_timer(Duration after, std::uint32_t kind, const engine::Body& body) override;
  bool cancel(engine::TimerId timer) override { return timers_.cancel(timer); }
  void note(std::uint64_t value) override;
  void stop() override;
  [[nodiscard]] engine::Totals totals() const override;
  void run_blocks(std::size_t count, const BlockWork& work) override;

  RunParts& parts_;
  RoundState& round_;
  Recording* recording_;  // null unless the run is recorded or replayed
  engine::ActorGroup& coordinator_;
  TimerQueue timers_;
  LiveNetwork network_;
  LivePost post_;
  LiveNodes nodes_;
  network::QueueDepth mailbox_;        // of the coordinator, in real time
  engine::Context* engine_ = nullptr;  // of the current event; null in a replay
  engine::TimerId alarm_;              // the engine's timer for the next action
  VirtualTime alarm_for_ = kNever;     // the time of that action; kNever if no alarm is set
  Duration skipped_{};                 // seconds of the config that took no real time
  bool has_stopped_ = false;
};

}  // namespace stakemine::protocol

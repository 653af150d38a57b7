// SPDX-License-Identifier: Apache-2.0
/// The parts that all loads share: the checkers, and functions that send and receive messages and record them.
#pragma once

#include "stakemine/core/random.hpp"
#include "stakemine/engine/actor.hpp"
#include "stakemine/stress/load.hpp"

#include "stress/waiting_book.hpp"

#include <atomic>
#include <cstdint>
#include <memory>
#include <optional>
#include <vector>

namespace stakemine::stress {

/// The purpose of all random draws of loads.
inline constexpr Purpose kStressDraws = Purpose::stress;

/// Kinds of messages. Messages from kData to kWake contain stamps.
enum Kind : std::uint32_t { kData = 1, kAcknowledged, kReturned, kWake, kTick, kRetry };

/// The state of the actors that all loads have in common. Actor i of the load is actor i of the engine.
class LoadState {
 public:
  LoadState(const LoadRequest& request, std::vector<Channel> channels);

  /// Sends the next message of a channel together with a little stake of the sender. \return false if the mailbox
  /// refused it.
  bool post(std::uint32_t channel, Kind kind, engine::Context& context, std::int64_t now_ns);
  /// Records a received message of a kind from kData to kWake. \return its stamp, or null if it is invalid, which is
  /// reported.
  [[nodiscard]] const Stamp* receive(const engine::Message& message, std::int64_t now_ns);
  /// Must enclose everything that an actor does.
  void begin_turn(std::uint32_t actor);
  void end_turn(std::uint32_t actor) noexcept { turns_.end(actor); }
  /// Whether another round may start. The first always may, so that a late start cannot leave a run without any check.
  /// \param round its number, from 1.
  [[nodiscard]] bool may_begin(std::uint64_t round, std::int64_t now_ns) const noexcept {
    return round == 1 || ((request_.rounds == 0 || round <= request_.rounds) && now_ns < request_.duration.count());
  }
  /// The time until a moment shortly after the duration, by which the last timers should expire.
  [[nodiscard]] Duration time_for_timers(std::int64_t now_ns) const noexcept;
  /// Whether the last round has outlasted the duration so far that the caller must leave out its work or its messages.
  /// Those under way are still delivered and checked.
  [[nodiscard]] bool cuts_round(std::int64_t now_ns) noexcept;
  /// Messages per second until then; absent if nothing was left out. To be called after the run.
  [[nodiscard]] std::optional<double> rate_before_cut() const noexcept { return rate_before_cut_; }
  /// Adds a value to the result of an actor. The order of the values does not matter.
  void fold(std::uint32_t actor, std::uint64_t value) noexcept { state_[actor].fold += value; }

  void close(std::uint64_t lost);
  [[nodiscard]] const LoadRequest& request() const noexcept { return request_; }
  [[nodiscard]] Verdicts& verdicts() noexcept { return verdicts_; }
  [[nodiscard]] LatencyRecorder& latencies() noexcept { return latencies_; }
  [[nodiscard]] const LatencyRecorder& latencies() const noexcept { return latencies_; }
  [[nodiscard]] const MessageBook& messages() const noexcept { return messages_; }
  [[nodiscard]] WaitingBook& waiting() noexcept { return waiting_; }
  [[nodiscard]] const WaitingBook& waiting() const noexcept { return waiting_; }
  /// The messages with which actor 0 has started the others so far.
  [[nodiscard]] std::uint64_t woken() const noexcept { return woken_; }
  [[nodiscard]] std::uint64_t result() const;
  [[nodiscard]] std::uint64_t moves() const;

 private:
  struct ActorState {
    std::uint64_t fold = 0;
    std::int64_t stake = 0;
    std::uint64_t moves = 0;
    const void* thread = nullptr;  ///< the last thread on which it ran
  };

  LoadRequest request_;
  Verdicts verdicts_;
  MessageBook messages_;
  TurnBook turns_;
  WaitingBook waiting_;
  LatencyRecorder latencies_;
  std::vector<ActorState> state_;
  std::vector<Stamp> received_;  ///< for each actor, the stamp of the message that it is handling
  std::int64_t cut_after_ns_;    ///< since the end of the duration
  std::atomic<std::uint64_t> woken_{0};
  std::atomic<bool> is_cut_{false};
  std::optional<double> rate_before_cut_;
};

/// Base class for the actors of loads. It records the begin and end of each call and reads the clock once per call.
class LoadActors : public engine::ActorGroup {
 public:
  explicit LoadActors(LoadState& load_state) : load_state_(load_state) {}

  void start(engine::Context& context) final;
  void receive(const engine::Message& message, engine::Context& context) final;
  void on_gathered(const engine::Responses& responses, engine::Context& context) final;

 protected:
  [[nodiscard]] LoadState& load_state() noexcept { return load_state_; }

 private:
  virtual void on_start(engine::Context&, std::int64_t /*now_ns*/) {}
  virtual void on_message(const engine::Message& message, engine::Context& context, std::int64_t now_ns) = 0;
  virtual void on_responses(const engine::Responses&, engine::Context&, std::int64_t /*now_ns*/) {}

  LoadState& load_state_;
};

/// Implements LoadRun for loads whose actors share one LoadState.
class BasicLoadRun : public LoadRun {
 public:
  BasicLoadRun(const LoadRequest& request, std::vector<Channel> channels) : load_state_(request, std::move(channels)) {}

  void close(std::uint64_t lost) override { load_state_.close(lost); }
  [[nodiscard]] const LatencyRecorder& latencies() const final { return load_state_.latencies(); }
  [[nodiscard]] Verdicts& verdicts() final { return load_state_.verdicts(); }
  [[nodiscard]] std::uint64_t sent() const final { return load_state_.messages().sent(); }
  [[nodiscard]] std::uint64_t received() const final { return load_state_.messages().received(); }
  [[nodiscard]] std::uint64_t result() const final { return load_state_.result(); }
  [[nodiscard]] std::uint64_t moves() const final { return load_state_.moves(); }
  [[nodiscard]] std::uint64_t senders() const override { return load_state_.request().actors; }
  [[nodiscard]] Waiting waiting() const final { return load_state_.waiting().result(); }
  [[nodiscard]] std::optional<double> rate_before_cut() const { return load_state_.rate_before_cut(); }
  /// The latencies from the times at which a schedule wanted the messages to be sent; null without a schedule.
  [[nodiscard]] virtual const LatencyRecorder* latencies_since_due() const { return nullptr; }
  /// The messages that should have started an actor, and did not arrive. To be called after the run.
  [[nodiscard]] virtual std::uint64_t lost_wakes() const { return 0; }

 protected:
  [[nodiscard]] LoadState& load_state() noexcept { return load_state_; }
  [[nodiscard]] const LoadState& load_state() const noexcept { return load_state_; }

 private:
  LoadState load_state_;
};

}  // namespace stakemine::stress

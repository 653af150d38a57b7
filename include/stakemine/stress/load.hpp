// SPDX-License-Identifier: Apache-2.0
/// The family of loads: patterns of messages and timers that put the engine under maximum load.
#pragma once

#include "stakemine/config/family.hpp"
#include "stakemine/engine/program.hpp"
#include "stakemine/engine/runtime.hpp"
#include "stakemine/stress/latency.hpp"
#include "stakemine/stress/message_book.hpp"
#include "stakemine/stress/verdicts.hpp"

#include <cstdint>
#include <memory>
#include <optional>

namespace stakemine::stress {

/// Parameters of a load. The load ends after the given rounds, or with the first round that ends after the duration.
/// Except for the order in which messages arrive, it depends on these parameters alone.
struct LoadRequest {
  std::uint32_t actors = 2;  ///< ≥ 2
  std::uint64_t seed = 0;
  std::uint64_t rounds = 0;  ///< 0: only the duration ends the load
  Duration duration = Duration::max();
  Losses losses = Losses::none;
};

/// What the checkers know about the messages that were sent to an actor and that it had not received yet.
struct Waiting {
  /// Why no engine could promise a bound for a load.
  enum class Excess : std::uint8_t {
    none,
    cycle,   ///< actors send to each other in a cycle, so they would all wait for room
    timers,  ///< timers expire whether there is room or not
  };

  std::uint64_t per_handler = 1;  ///< the most messages that one handler of the load sends to one actor
  Excess excess = Excess::none;
  std::uint64_t checks = 0;  ///< how often the waiting messages were counted
  std::uint64_t most = 0;    ///< the largest count
  std::uint32_t actor = 0;   ///< for which they waited
};

/// One run of a load: its actors, and the records that the checkers keep. Can be used once.
class LoadRun {
 public:
  virtual ~LoadRun() = default;

  [[nodiscard]] virtual engine::Program program() = 0;
  /// Makes the final checks after the run. \param lost number of messages that the engine reports as dropped or
  /// undelivered.
  virtual void close(std::uint64_t lost) = 0;

  [[nodiscard]] virtual const LatencyRecorder& latencies() const = 0;
  [[nodiscard]] virtual Verdicts& verdicts() = 0;
  /// Numbers of messages that the checkers recorded. 0 for loads whose messages they do not see (questions, timers).
  [[nodiscard]] virtual std::uint64_t sent() const = 0;
  [[nodiscard]] virtual std::uint64_t received() const = 0;
  /// A hash of the messages that each actor received. It does not depend on their order.
  [[nodiscard]] virtual std::uint64_t result() const = 0;
  /// How often an actor ran on a different thread than before, because that thread had taken over its logical process.
  [[nodiscard]] virtual std::uint64_t moves() const = 0;
  /// The number of actors that start messages; the others only respond.
  [[nodiscard]] virtual std::uint64_t senders() const = 0;
  /// To be called after the run.
  [[nodiscard]] virtual Waiting waiting() const { return {}; }
  /// The messages that were delivered so far, from which the rate follows. Any thread may call it during the run.
  [[nodiscard]] virtual std::uint64_t progress() const { return latencies().count(); }
  /// Whether progress() counts the timers that fired or were cancelled instead.
  [[nodiscard]] virtual bool counts_timers() const { return false; }
  /// The messages per second of a load that sends on a schedule; absent if it sends as fast as it can.
  [[nodiscard]] virtual std::optional<double> offered_rate() const { return std::nullopt; }
};

/// Immutable and thread-safe.
class Load {
 public:
  virtual ~Load() = default;
  [[nodiscard]] static const config::Family<Load>& family();

  /// \throws UserError if the load does not support this number of actors.
  [[nodiscard]] std::unique_ptr<LoadRun> build(const LoadRequest& request) const;
  /// The number of messages in one round, or of timers for a load of timers, from which the number of rounds follows.
  [[nodiscard]] std::uint64_t messages_a_round(std::uint32_t actors) const;
  /// Whether the load continues if messages are refused or dropped.
  [[nodiscard]] virtual bool tolerates_losses() const { return false; }
  [[nodiscard]] virtual std::uint32_t maximum_actors() const { return 1'000'000; }

 private:
  [[nodiscard]] virtual std::unique_ptr<LoadRun> do_build(const LoadRequest& request) const = 0;
  [[nodiscard]] virtual std::uint64_t do_messages_a_round(std::uint64_t actors) const = 0;
};

}  // namespace stakemine::stress

// SPDX-License-Identifier: Apache-2.0
/// The engine's interface to the network in virtual time: it passes messages in when they depart and receives them when
/// they arrive. The engine knows nothing about links or data rates, and the network knows nothing about actors.
///
/// Transport suits models in which messages slow each other down. What arrives before `until` can be computed exactly
/// once everything that departed before until − lookahead is known, and the engine first calls send() with all of that.
#pragma once

#include "stakemine/core/blocks.hpp"
#include "stakemine/core/time.hpp"
#include "stakemine/engine/message.hpp"
#include "stakemine/engine/scatter_gather.hpp"

#include <cstdint>
#include <span>
#include <vector>

namespace stakemine::engine {

/// All messages of one scatter request, or all of its responses, as arrays indexed by target.
struct Batch {
  enum class Way {
    to_nodes,
    to_hub,
  };

  Way way = Way::to_nodes;         ///< from `hub` to the nodes, or from the nodes to `hub`
  ActorId hub = 0;                 ///< the actor that sent the request
  std::uint64_t tag = 0;           ///< tag of the request
  std::span<const ActorId> nodes;  ///< strictly ascending
  std::span<const VirtualTime> departures;  ///< one each, kNever: no response; to the nodes: or one value for all
  std::span<const std::uint64_t> bytes;
  BlockRunner runner{};  ///< threads that the transport may use for large blocks of work
};

/// A network in which messages slow each other down. Called from one thread at a time. Its results must be a function
/// of the calls alone.
class Transport {
 public:
  virtual ~Transport() = default;

  /// Minimum time between departure and arrival of any message; ≥ 1 ns, constant during a run. A larger lookahead gives
  /// fewer windows.
  [[nodiscard]] virtual Duration lookahead() const = 0;
  /// Accepts departing messages, with `time` as the departure, in commit order (time, source, sequence) within the
  /// call. No departure precedes the last advance's `until` − lookahead(); some may lie far in the future, after
  /// departures that are passed in later calls.
  virtual void send(std::span<const Message> departures) = 0;
  /// Lower bound on the time of the next arrival, ≥ the last advance's `until`; kNever if nothing is in transit.
  [[nodiscard]] virtual VirtualTime next_event() const = 0;
  /// Appends every message that arrives strictly before `until` and was not appended before. `time` is then the
  /// arrival; all other fields are as sent. In commit order (time, source, sequence). `until` never decreases.
  virtual void advance(VirtualTime until, std::vector<Message>& arrivals) = 0;
  /// Number of messages lost so far: they were sent and will never arrive.
  [[nodiscard]] virtual std::uint64_t dropped() const { return 0; }

  /// Optional and only for speed: send() and advance() for a whole batch in one call. The caller guarantees that
  /// nothing else departs in this direction before the last message of the batch has arrived. True: arrivals[i] is the
  /// arrival of message i, as the calls above give it (to rounding), and all arrivals are before `before`; kNever means
  /// that it did not depart, or that it was lost and counted as dropped. False: nothing was done, because something is
  /// still in transit, an arrival would be at or after `before`, or the transport does not support batches.
  virtual bool carry(const Batch& batch, VirtualTime before, std::span<VirtualTime> arrivals);
  /// Cancels those messages of the last batch carried in this direction that would arrive at `at` or later; `bytes` is
  /// their total size. From then on they use no network capacity. They do not count as dropped.
  virtual void cancel_late(Batch::Way way, VirtualTime at, std::uint64_t bytes);
  /// Whether the responses of the last batch carried to the hub end their request although some are missing, because
  /// nodes on the way have given up on those. Only asked if late responses are cancelled.
  [[nodiscard]] virtual bool completes_request() const { return false; }
  /// When the hub learns from nodes on the way that the missing responses of that batch will not come. This ends a
  /// request that has no deadline. Not before the last response; kNever if the hub does not learn it.
  [[nodiscard]] virtual VirtualTime request_ends_at() const { return kNever; }

  /// The next messages belong to a request whose late responses are cancelled. \param tie_seed as in the request.
  virtual void begin_request(std::uint64_t /*tie_seed*/) {}
  /// If true, the two directions slow each other down. Such a request then passes send() and advance() until all its
  /// messages have arrived, and end_request() sets the transport's time back.
  [[nodiscard]] virtual bool couples_directions() const { return false; }
  /// That request ends at this time. The result is valid until the next request begins.
  virtual CutTransfers end_request(VirtualTime /*end*/) { return {}; }
};

/// A network in which messages do not affect each other. Each arrival depends only on the message itself, so every
/// logical process can compute it for the messages it sends. Thread-safe.
class Delay {
 public:
  virtual ~Delay() = default;

  /// As in Transport.
  [[nodiscard]] virtual Duration lookahead() const = 0;
  /// Arrival of a message that departs at `departure.time`: at least one lookahead later; kNever: it is lost, and
  /// counts as dropped. A function of the message alone, which has its sequence number in every runtime.
  [[nodiscard]] virtual VirtualTime arrival(const Message& departure) const = 0;
};

/// The same delay for every message.
class ConstantDelay final : public Delay {
 public:
  /// \param delay ≥ 1 ns.
  explicit ConstantDelay(Duration delay);

  [[nodiscard]] Duration lookahead() const override { return delay_; }
  [[nodiscard]] VirtualTime arrival(const Message& departure) const override { return later(departure.time, delay_); }

 private:
  Duration delay_;
};

}  // namespace stakemine::engine

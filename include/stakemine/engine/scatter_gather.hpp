// SPDX-License-Identifier: Apache-2.0
/// Scatter–gather as one operation of the engine: an actor sends a message to each of many actors and waits for their
/// responses. A round consists of such operations. Because the sender is known to be idle until the responses are in,
/// the virtual runtime can process a whole operation as arrays, and the wall-clock runtime can hand over one message
/// per logical process.
#pragma once

#include "stakemine/core/time.hpp"
#include "stakemine/engine/message.hpp"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>

namespace stakemine::engine {

/// The body of every message of a scatter request, and of every response.
struct ScatterItem {
  std::uint64_t tag = 0;    ///< tag of the request
  std::uint64_t index = 0;  ///< index of the target in the request's targets
};

/// Decides about messages and responses that would arrive after the request has ended.
enum class LateResponses {
  delivered,  ///< they arrive like any other message
  /// They never arrive, and the network capacity that they would have used is released. Virtual runtime: allowed only
  /// if the request is alone (asserted): a Transport carries the messages, the sender is the only active actor on the
  /// coordinator's thread and has no timer pending, nothing else is in transit, and all targets are
  /// Guarantee::responds_only. Wall-clock runtime: treated as `delivered`.
  cancelled,
};

/// Which messages of a scatter request travel over the network. The others arrive as they depart, because their
/// receivers already know what they say. Virtual runtime: anything but `both` requires LateResponses::cancelled, and
/// thus the batched path. Wall-clock runtime: has no effect.
enum class Travelling { both, requests, responses, none };
[[nodiscard]] constexpr bool requests_travel(Travelling travelling) {
  return travelling == Travelling::both || travelling == Travelling::requests;
}
[[nodiscard]] constexpr bool responses_travel(Travelling travelling) {
  return travelling == Travelling::both || travelling == Travelling::responses;
}

/// Ends a request by who has responded, and not by how many have.
class WaitCondition {
 public:
  virtual ~WaitCondition() = default;
  /// Called for the responses in the order of their arrival, until it returns true. \param index of the target.
  [[nodiscard]] virtual bool is_met_by(std::uint64_t index) = 0;
  /// Whether simultaneous responses come in the order that `tie_seed` draws, so that none counts after the one that
  /// meets the condition.
  [[nodiscard]] virtual bool breaks_ties() const { return false; }
};

/// Describes one scatter–gather. Message i goes from the sender to targets[i], with kind `kind`, body ScatterItem{tag,
/// i} and size bytes[i]; all depart at now(), in the order of i. A response is a message from targets[i] to the sender
/// with kind `response_kind` and the same body. Only the first response counts; later ones go to receive().
struct ScatterRequest {
  std::uint32_t kind = 0;
  std::uint32_t response_kind = 0;
  std::uint64_t tag = 0;                 ///< must differ from the sender's recent requests, to identify late responses
  std::span<const ActorId> targets;      ///< at least one, strictly ascending, without the sender
  std::span<const std::uint64_t> bytes;  ///< size on the wire of each message, [targets]
  /// Time after now(), > 0, after which the sender stops waiting. The engine sets a timer for it (with kind
  /// `response_kind` and body ScatterItem{tag, targets.size()}) and cancels it if the request ends earlier.
  std::optional<Duration> deadline;
  /// Number of responses that end the request, ≤ targets.size(); 0: all of them.
  std::uint64_t quorum = 0;
  LateResponses late = LateResponses::delivered;
  Travelling travelling = Travelling::both;
  /// Ends the request as soon as it is met; may be null. If late responses are cancelled in virtual time, those that
  /// arrive at that very moment still count, unless the condition breaks ties.
  WaitCondition* condition = nullptr;
  /// If late responses are cancelled in virtual time: draws which of several simultaneous responses complete the
  /// quorum. 0: those of the lowest targets.
  std::uint64_t tie_seed = 0;
};

/// How far the transfers of a request had come when its end cancelled them.
struct CutTransfers {
  double unsent_bytes = 0;   ///< of the messages to the targets
  double partial_bytes = 0;  ///< of responses that the request has not taken
  /// [targets] when each message passed the links, or would have; empty if the transport does not tell.
  std::span<const VirtualTime> message_ends{};
  /// What the links have carried of all responses, taken or not; absent if the transport does not tell.
  std::optional<double> received_bytes{};
  /// Counts the bytes of further copies of the messages to the targets. `unsent_bytes` includes their unsent part.
  double repeated_bytes = 0;
};

/// The outcome of a scatter request.
struct Responses {
  std::uint64_t tag = 0;
  std::uint64_t count = 0;                ///< number of responses that arrived in time
  std::span<const VirtualTime> arrivals;  ///< arrival time by target, [targets]; kNever: no response in time
  std::uint64_t cancelled = 0;            ///< messages and responses that were cancelled (LateResponses)
  CutTransfers cut{};
};

/// The part of a scatter request whose targets belong to one logical process. A group can handle it in one call
/// (ActorGroup::receive_requests) instead of message by message.
class RequestSlice {
 public:
  /// Arrays over all targets of the request, [targets]. Filled by the runtimes.
  struct Columns {
    std::uint64_t tag = 0;
    const ActorId* targets = nullptr;
    const VirtualTime* arrivals = nullptr;  ///< of the messages; null: all arrive at `now`
    VirtualTime now{};
    VirtualTime* departures = nullptr;  ///< of the responses; kNever: no response
    std::uint64_t* bytes = nullptr;     ///< of the responses; null: the sizes are not needed
  };
  RequestSlice(const Columns& columns, std::uint64_t first, std::uint64_t last)
      : columns_(columns), first_(first), last_(last) {}

  [[nodiscard]] std::uint64_t tag() const noexcept { return columns_.tag; }
  /// The slice covers the target indices [first, last).
  [[nodiscard]] std::uint64_t first() const noexcept { return first_; }
  [[nodiscard]] std::uint64_t last() const noexcept { return last_; }
  [[nodiscard]] ActorId target(std::uint64_t index) const noexcept { return columns_.targets[index]; }
  /// Arrival time of the message at its target; kNever: it was lost, and there must be no response.
  [[nodiscard]] VirtualTime arrival(std::uint64_t index) const noexcept {
    return columns_.arrivals != nullptr ? columns_.arrivals[index] : columns_.now;
  }
  /// Responds with `bytes` bytes, `after` ≥ 0 after the arrival. At most once per index.
  void respond(std::uint64_t index, std::uint64_t bytes, Duration after = Duration{0}) noexcept {
    columns_.departures[index] = columns_.arrivals != nullptr ? later(columns_.arrivals[index], after) : columns_.now;
    if (columns_.bytes != nullptr) columns_.bytes[index] = bytes;
    ++response_count_;
    total_bytes_ += bytes;
  }
  [[nodiscard]] std::uint64_t response_count() const noexcept { return response_count_; }
  [[nodiscard]] std::uint64_t total_bytes() const noexcept { return total_bytes_; }

 private:
  Columns columns_;
  std::uint64_t first_, last_;
  std::uint64_t response_count_ = 0, total_bytes_ = 0;
};

/// What a group guarantees about the messages that it sends, so that runtimes can use faster paths.
enum class Guarantee {
  none,  ///< no guarantee
  /// Its actors send nothing but responses to scatter requests, at most one to each, and never stop the run (asserted).
  /// They may set timers and respond later.
  responds_only,
};

}  // namespace stakemine::engine

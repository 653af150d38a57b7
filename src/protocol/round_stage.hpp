// SPDX-License-Identifier: Apache-2.0
/// A round is a list of stages. A stage defines both sides of its communication: the requests that the coordinator
/// sends, and how the nodes respond. For each stage the coordinator does this:
///
///     request = stage.begin(round)
///     while there is a request:
///       send it to its targets; each node calls stage.respond(round, target)
///       request = stage.on_responses(round, responses)
///
/// A stage with several requests writes this loop itself, as a coroutine (coroutine_stage.hpp).
/// src/protocol/build_pipeline.cpp has the list of stages; round_state.hpp has the data that they share.
#pragma once

#include "stakemine/core/archive.hpp"
#include "stakemine/core/time.hpp"
#include "stakemine/engine/actor.hpp"
#include "stakemine/protocol/round_metrics.hpp"
#include "stakemine/protocol/round_record.hpp"

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

namespace stakemine::protocol {

class Conversation;
struct RoundState;
struct RunOutcome;

/// One message to each target and one response from each. Without targets, the coordinator itself is busy for
/// `timeout`. The stage owns the arrays and must not change them before on_responses() is called.
struct Request {
  std::span<const engine::ActorId> targets{};       ///< strictly ascending
  std::span<const std::uint64_t> bytes{};           ///< [targets] size of each message on the wire
  std::span<const std::uint64_t> response_bytes{};  ///< sizes of the responses: [targets], or [1] if all are equal
  std::optional<Duration> timeout{};                ///< later responses are cancelled
  std::uint64_t required = 0;                       ///< number of responses that complete the request; 0: all
  /// Identifies the request in the run, and determines its network faults. 0: the coordinator chooses a tag.
  std::uint64_t tag = 0;
  engine::Travelling travelling = engine::Travelling::both;  ///< which messages take time, and are counted
  engine::WaitCondition* condition = nullptr;                ///< ends the request as soon as it is met; may be null
  std::uint64_t tie_seed = 0;                                ///< as in engine::ScatterRequest
  bool asks_for_updates = false;                             ///< the targets are those of the round's assignments
  Conversation* conversation = nullptr;  ///< replaces all of the above (src/protocol/transport/post.hpp); may be null
  /// [targets] when the coordinator learns that each will not respond, or kNever; empty if it learns that of none.
  std::span<const VirtualTime> given_up{};
  /// Without targets: the cause of the wait, where `queue` means that no miner can take work. With targets, `upload`
  /// marks an exchange among miners.
  WaitKind waits_for = WaitKind::coordinator;
  /// Whether a target may lack its set-up. The `timeout` of such a target begins after it (transport/setup_gate.hpp).
  bool awaits_setups = false;

  /// Whether the coordinator may go on without all responses.
  [[nodiscard]] bool may_end_early() const { return timeout || required > 0 || condition != nullptr || !given_up.empty(); }
};

/// Total size of the responses that arrived.
[[nodiscard]] std::uint64_t response_bytes(const Request& request, const engine::Responses& responses);

class RoundStage {
 public:
  /// The columns of rounds.csv that the stage writes. A stage with columns declares its own kMetrics, which hides this
  /// one.
  static constexpr std::span<const Metric> kMetrics{};

  virtual ~RoundStage() = default;
  /// Name in timing tables and checkpoints, such as "aggregate_updates".
  [[nodiscard]] virtual std::string_view name() const = 0;
  /// Called on the coordinator's thread. Returns the first request, or nothing if the stage is complete.
  virtual std::optional<Request> begin(RoundState& round, engine::Context& context) = 0;
  /// Called on the coordinator's thread when a request has ended. Returns the next request, or nothing if the stage is
  /// complete.
  virtual std::optional<Request> on_responses(RoundState&, const engine::Responses&, engine::Context&) {
    return std::nullopt;
  }
  /// The node's side of a request: does the node's work, and stores its result in the round or in the stage, where
  /// on_responses() reads it. Called in parallel for different nodes. Returns the simulated time that the node works
  /// before its response departs; nothing: the node does not respond. \param target index into the request's targets.
  /// \param now when the message arrives.
  virtual std::optional<Duration> respond(RoundState&, std::size_t /*target*/, VirtualTime /*now*/) {
    return std::nullopt;
  }
  /// Saves or restores the state that the stage keeps between rounds.
  virtual void serialize(Archive&) {}
  /// Writes the stage's results to the outcome of the run.
  virtual void report(const RoundState&, RunOutcome&) const {}
};

using RoundPipeline = std::vector<std::unique_ptr<RoundStage>>;

}  // namespace stakemine::protocol

// SPDX-License-Identifier: Apache-2.0
/// A request in which the coordinator's next message depends on the responses so far. A stage returns a Request that
/// has no targets and points to a Conversation. A carrier, which knows the clock, then does this:
///
///     conversation.begin(post, now)
///     until conversation.is_complete():
///       an errand reaches its node:  busy = conversation.serve(errand, now); the response departs after `busy`
///       its response arrives:        conversation.on_response(errand, post, now)
///       its timeout passes first:    conversation.on_overdue(errand, post, now); a later response is ignored
///       a reminder is due:           conversation.on_reminder(target, post, now)
///     drop the open errands and reminders, and wait until no call of serve() runs
///     stage.on_responses(round, {}, context)
///
/// The carrier adds the round's `messages`, `bytes` and `late_messages`.
#pragma once

#include "stakemine/core/time.hpp"
#include "stakemine/engine/message.hpp"
#include "stakemine/protocol/workload.hpp"

#include <cstddef>
#include <cstdint>
#include <optional>

namespace stakemine::protocol {

/// One message to a node, and its response.
struct Errand {
  std::uint64_t id = 0;  ///< counts from 0 in each conversation
  engine::ActorId target = 0;
  std::uint64_t tag = 0;  ///< with the target, it determines the faults of both messages
  std::uint64_t bytes = 0, response_bytes = 0;
  std::optional<Duration> timeout{};  ///< from the call of Post::send()
  /// Its index in the round's plan. The plan grows during the conversation, so nodes must not read it. The round's
  /// UpdateStore has room for all errands from the beginning.
  std::size_t update = 0;
  ShardRange shards{};     ///< of that update
  std::uint64_t rank = 0;  ///< of responses that arrive at the same time, the one with the lowest rank comes first

  /// A probe only asks whether its node is there. It has no update.
  [[nodiscard]] bool is_probe() const { return shards.count == 0; }
};

class Post {
 public:
  virtual ~Post() = default;
  /// The target must have no open errand.
  virtual void send(const Errand& errand) = 0;
  /// \param due in the future; kNever does nothing.
  virtual void remind(engine::ActorId target, VirtualTime due) = 0;
};

/// All functions but serve() are called on the coordinator's thread, with times that do not decrease.
class Conversation {
 public:
  virtual ~Conversation() = default;
  virtual void begin(Post& post, VirtualTime now) = 0;
  virtual void on_response(const Errand& errand, Post& post, VirtualTime now) = 0;
  virtual void on_overdue(const Errand& errand, Post& post, VirtualTime now) = 0;
  virtual void on_reminder(engine::ActorId target, Post& post, VirtualTime now) = 0;
  [[nodiscard]] virtual bool is_complete() const = 0;
  /// Only for speed: a call for this node will follow soon.
  virtual void prefetch(engine::ActorId target) const = 0;
  /// On real threads, when the wait for an errand ends: the time at which its node was really done, or kNever.
  virtual void correct_end(const Errand& errand, VirtualTime done) = 0;

  /// The node's side, at most once for each errand. Returns how long the node works before its response departs;
  /// nothing: it does not respond. It computes no update. It touches only its target's slot, so it may run on any
  /// thread, beside the functions above and beside the calls for other nodes.
  [[nodiscard]] virtual std::optional<Duration> serve(const Errand& errand, VirtualTime arrival) = 0;
};

}  // namespace stakemine::protocol

// SPDX-License-Identifier: Apache-2.0
/// The messages of a full mailbox, sorted by actor, so that the actor with the most messages can go first.
#pragma once

#include "stakemine/engine/message.hpp"
#include "stakemine/engine/program.hpp"

#include <cstddef>
#include <cstdint>
#include <deque>
#include <vector>

namespace stakemine::engine {

/// One queue for each actor of a logical process, first in, first out. Not thread-safe.
class Backlog {
 public:
  struct Entry {
    Message message;
    std::uint32_t weight = 1;  ///< the number of messages that it stands for
  };

  explicit Backlog(const ActorRange& actors) : first_actor_(actors.first), queues_(actors.count) {}

  void add(const Entry& entry);
  /// Takes the oldest entry of the actor whose turn it is. \pre not empty.
  [[nodiscard]] Entry take_in_turn();
  /// Takes the oldest entry of the actor with the most messages, and stays with it until one is left. \pre is_crowded()
  [[nodiscard]] Entry take_from_fullest();

  [[nodiscard]] bool empty() const noexcept { return weight_ == 0; }
  /// Whether an actor has more than one message.
  [[nodiscard]] bool is_crowded() const noexcept { return weight_ > actors_with_mail_; }
  /// The messages beyond the first one of each actor.
  [[nodiscard]] std::uint64_t crowd() const noexcept { return weight_ - actors_with_mail_; }
  /// The messages that take no room in the mailbox: one for each actor with mail, except for one actor. The others are
  /// then at least as many as wait for any single actor.
  [[nodiscard]] std::uint64_t exempt() const noexcept { return empty() ? 0 : actors_with_mail_ - 1; }

 private:
  static constexpr std::size_t kNone = SIZE_MAX;
  struct Node {
    Entry entry;
    std::size_t next = kNone;
  };
  struct Queue {
    std::size_t oldest = kNone, newest = kNone;  ///< nodes; `newest` has no meaning in an empty queue
    std::uint64_t weight = 0;
    bool has_turn = false;  ///< whether it is in turns_
  };

  [[nodiscard]] Entry take(Queue& queue);

  ActorId first_actor_;
  std::vector<Queue> queues_;  ///< by actor
  std::deque<Node> nodes_;
  std::size_t unused_ = kNone;     ///< list of nodes
  std::deque<std::size_t> turns_;  ///< all queues with mail, and perhaps some that have become empty
  std::size_t fullest_ = kNone;    ///< the queue that take_from_fullest() empties
  std::uint64_t weight_ = 0, actors_with_mail_ = 0;
};

}  // namespace stakemine::engine

// SPDX-License-Identifier: Apache-2.0
/// Limits and counters of mailboxes. Every logical process has one mailbox, through which all messages to its actors
/// pass.
#pragma once

#include <cstdint>

namespace stakemine::engine {

/// What happens to a message if the target's mailbox is full. Wall-clock runtime only: in virtual time a mailbox is
/// unbounded and holds the messages that the simulated network has in transit.
enum class MailboxPolicy {
  /// Senders finish their handlers. Then only the actors that empty the mailbox run, until it has room. The messages
  /// that wait for one actor exceed the capacity by at most what one handler sends, for each thread. Timers, and actors
  /// that fill each other's mailboxes in a cycle, may exceed it further (MailboxCounters::overflowed).
  block,
  refuse,       ///< send() returns Sent::refused and nothing is sent; responses to scatter requests are never refused
  drop_oldest,  ///< the oldest waiting messages are dropped, including scatter requests and responses, but never timers
};

struct MailboxOptions {
  std::uint64_t capacity = std::uint64_t{1} << 20;  ///< messages, ≥ 64
  MailboxPolicy policy = MailboxPolicy::block;
};

/// Numbers of messages. Invariant: pushed = popped + dropped + waiting now. A message that is delivered directly to an
/// idle process counts as pushed and popped, but never as waiting.
struct MailboxCounters {
  std::uint64_t pushed = 0;
  std::uint64_t popped = 0;
  std::uint64_t high_water = 0;  ///< largest number that ever waited at once
  std::uint64_t refused = 0;     ///< refused messages, which were never pushed
  std::uint64_t dropped = 0;     ///< oldest messages that were dropped to make room
  std::uint64_t blocked = 0;     ///< how often a sender had to wait
  std::uint64_t overflowed = 0;  ///< messages pushed beyond the capacity
};

}  // namespace stakemine::engine

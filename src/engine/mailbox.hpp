// SPDX-License-Identifier: Apache-2.0
/// The queue through which all messages to a logical process pass, in both runtimes.
#pragma once

#include "stakemine/engine/mailbox.hpp"

#include "engine/chunk.hpp"
#include "engine/node_stack.hpp"

#include <algorithm>
#include <cstdint>
#include <mutex>
#include <utility>

namespace stakemine::engine {

/// A bounded queue of nodes (chunks of messages) for many producers and one consumer at a time. First in, first out for
/// each producer. A producer reserves room, then pushes. The consumer takes everything, and releases the room after it
/// has handled the messages, so messages being handled count as waiting. push is lock-free; take is wait-free except
/// for reversing the list. Both take a lock if the policy is drop_oldest. `Node` must have `next`, weight(), size(),
/// must_stay() and drop_front(), as in Chunk.
template <class Node, class Atomics = StdAtomics>
class BasicMailbox {
 public:
  enum class Room { reserved, full };

  explicit BasicMailbox(const MailboxOptions& options = {}) : options_(options) {}
  BasicMailbox(const BasicMailbox&) = delete;
  BasicMailbox& operator=(const BasicMailbox&) = delete;

  /// Reserves room for `count` messages if there is enough. Any thread.
  [[nodiscard]] Room reserve(std::uint64_t count) noexcept {
    std::uint64_t waiting = waiting_.load(std::memory_order_relaxed);
    do {
      if (waiting + count > options_.capacity) return Room::full;
    } while (!waiting_.compare_exchange_weak(waiting, waiting + count, std::memory_order_relaxed));
    raise_high_water(waiting + count);
    return Room::reserved;
  }
  /// Reserves room for `count` messages even beyond the capacity. \return load(), including them.
  std::uint64_t reserve_always(std::uint64_t count) noexcept {
    const std::uint64_t both = waiting_.fetch_add(count, std::memory_order_relaxed) + count;
    const std::uint64_t taken = load_of(both);
    if (taken > options_.capacity)
      overflowed_.fetch_add(std::min(count, taken - options_.capacity), std::memory_order_relaxed);
    raise_high_water(both & kWaitingMask);
    return taken;
  }
  /// The waiting messages that take room. Any thread.
  [[nodiscard]] std::uint64_t load() const noexcept { return load_of(waiting_.load(std::memory_order_relaxed)); }
  /// For the policy block: `count` more of the taken messages take no room (Backlog::exempt). One thread at a time.
  void exempt(std::uint64_t count) noexcept { waiting_.fetch_add(count << kExemptShift, std::memory_order_relaxed); }

  /// \param node must not be empty, and room for its weight must be reserved. Any thread.
  void push(Node* node) noexcept { stack_.push(node); }

  /// Takes everything that has been pushed, oldest first, linked by `next`; null if there is nothing. One thread at a
  /// time.
  [[nodiscard]] Node* take() noexcept {
    if (options_.policy != MailboxPolicy::drop_oldest) return stack_.take();
    const std::lock_guard lock(trimming_);
    append_to_older(stack_.take());
    Node* const all = older_;
    older_ = nullptr;
    newest_of_older_ = nullptr;
    return all;
  }
  /// Releases the room of `count` messages that were taken and have been handled. One thread at a time. \param exempt
  /// by how many the messages that take no room become fewer.
  void release(std::uint64_t count, std::uint64_t exempt = 0) noexcept {
    popped_.store(popped_.load(std::memory_order_relaxed) + count, std::memory_order_relaxed);
    waiting_.fetch_sub(count + (exempt << kExemptShift), std::memory_order_relaxed);
  }

  /// Counts messages that were delivered directly to the consumer, without this queue. One thread at a time.
  void count_direct(std::uint64_t count) noexcept {
    popped_.store(popped_.load(std::memory_order_relaxed) + count, std::memory_order_relaxed);
  }

  /// For the policy drop_oldest, after a push: drops the oldest waiting messages, except nodes that must stay, until
  /// the rest fits. Calls free(node) for each node that becomes empty. Messages already taken by the consumer are not
  /// affected. Any thread.
  template <class Free>
  void trim(Free free) {
    if (waiting_.load(std::memory_order_relaxed) <= options_.capacity) return;
    const std::lock_guard lock(trimming_);
    append_to_older(stack_.take());
    Node* before = nullptr;  // last node that was skipped
    for (Node* oldest = older_; oldest != nullptr;) {
      const std::uint64_t waiting = waiting_.load(std::memory_order_relaxed);
      if (waiting <= options_.capacity) return;
      Node* const next = oldest->next;
      if (oldest->must_stay()) {
        before = std::exchange(oldest, next);
        continue;
      }
      const std::uint64_t lost = std::min<std::uint64_t>(waiting - options_.capacity, oldest->size());
      oldest->drop_front(static_cast<std::uint32_t>(lost));
      dropped_.fetch_add(lost, std::memory_order_relaxed);
      waiting_.fetch_sub(lost, std::memory_order_relaxed);
      if (oldest->size() > 0) return;
      if (before == nullptr) {
        older_ = next;
      } else {
        before->next = next;
      }
      if (next == nullptr) newest_of_older_ = before;
      free(std::exchange(oldest, next));
    }
  }

  /// Returns whether take() would find nothing, considering all pushes that happened before this call. Any thread.
  [[nodiscard]] bool empty() noexcept {
    if (options_.policy != MailboxPolicy::drop_oldest) return stack_.empty();
    const std::lock_guard lock(trimming_);
    return older_ == nullptr && stack_.empty();
  }

  void count_refused(std::uint64_t count) noexcept { refused_.fetch_add(count, std::memory_order_relaxed); }
  void count_blocked() noexcept { blocked_.fetch_add(1, std::memory_order_relaxed); }
  [[nodiscard]] MailboxPolicy policy() const noexcept { return options_.policy; }

  /// A snapshot; exact only while no thread uses the mailbox.
  [[nodiscard]] MailboxCounters counters() const noexcept {
    MailboxCounters counters;
    counters.popped = popped_.load(std::memory_order_relaxed);
    counters.dropped = dropped_.load(std::memory_order_relaxed);
    counters.pushed = counters.popped + counters.dropped + (waiting_.load(std::memory_order_relaxed) & kWaitingMask);
    counters.high_water = high_water_.load(std::memory_order_relaxed);
    counters.refused = refused_.load(std::memory_order_relaxed);
    counters.blocked = blocked_.load(std::memory_order_relaxed);
    counters.overflowed = overflowed_.load(std::memory_order_relaxed);
    return counters;
  }

 private:
  using Counter = typename Atomics::template Atomic<std::uint64_t>;

  // The upper bits of waiting_ count the exempt messages, so that a producer reads both numbers at the same moment.
  static constexpr int kExemptShift = 36;
  static constexpr std::uint64_t kWaitingMask = (std::uint64_t{1} << kExemptShift) - 1;
  [[nodiscard]] static std::uint64_t load_of(std::uint64_t both) noexcept {
    return (both & kWaitingMask) - (both >> kExemptShift);
  }

  // The counters do not order other data, so they are relaxed.
  void raise_high_water(std::uint64_t waiting) noexcept {
    std::uint64_t high_water = high_water_.load(std::memory_order_relaxed);
    while (high_water < waiting && !high_water_.compare_exchange_weak(high_water, waiting, std::memory_order_relaxed)) {
    }
  }

  void append_to_older(Node* nodes) noexcept {
    if (nodes == nullptr) return;
    if (Node* const newest = newest_of_older_; newest != nullptr) {
      newest->next = nodes;
    } else {
      older_ = nodes;
    }
    for (Node* next = nodes->next; next != nullptr; next = nodes->next) nodes = next;
    newest_of_older_ = nodes;
  }

  NodeStack<Node, Atomics> stack_;
  Counter waiting_{0};  ///< pushed or about to be pushed, and not yet handled
  Counter popped_{0};   ///< written by the consumer only
  Counter high_water_{0}, refused_{0}, dropped_{0}, blocked_{0}, overflowed_{0};
  MailboxOptions options_;
  // Used by the policy drop_oldest: nodes moved off the stack, so that the oldest can be reached.
  typename Atomics::Mutex trimming_;
  typename Atomics::template Plain<Node*> older_ = nullptr;
  typename Atomics::template Plain<Node*> newest_of_older_ = nullptr;
};

using Mailbox = BasicMailbox<Chunk>;

}  // namespace stakemine::engine

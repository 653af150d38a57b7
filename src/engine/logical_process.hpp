// SPDX-License-Identifier: Apache-2.0
/// The part of a logical process that both runtimes share. A logical process is a slice of one group's actors with one
/// mailbox; one thread at a time runs it.
#pragma once

#include "stakemine/core/assert.hpp"
#include "stakemine/engine/actor.hpp"

#include "core/assertion_context.hpp"
#include "core/interruption.hpp"
#include "engine/lp_table.hpp"
#include "engine/mailbox.hpp"
#include "engine/open_request.hpp"

#include <cstdint>
#include <memory>
#include <span>
#include <vector>

namespace stakemine::engine {

class LogicalProcess : public Context {
 public:
  LogicalProcess(const LpSlice& slice, std::uint64_t seed, const MailboxOptions& mailbox = {});
  LogicalProcess(const LogicalProcess&) = delete;
  LogicalProcess& operator=(const LogicalProcess&) = delete;

  [[nodiscard]] const LpSlice& slice() const noexcept { return slice_; }
  [[nodiscard]] Mailbox& mailbox() noexcept { return mailbox_; }
  [[nodiscard]] const Mailbox& mailbox() const noexcept { return mailbox_; }

  [[nodiscard]] ActorId self() const final { return self_; }
  void scatter(const ScatterRequest& request) final;

  /// The last sequence number used by each actor. To be called between windows, or by the LP's own actors.
  [[nodiscard]] std::span<std::uint64_t> sequences() noexcept { return sequences_; }

 protected:
  /// During its lifetime, failed assertions of this thread report that this LP was running, and the work of its actors
  /// can be abandoned like that of the thread that made the LP.
  class Running {
   public:
    explicit Running(LogicalProcess& lp);
    Running(const Running&) = delete;
    Running& operator=(const Running&) = delete;
    ~Running();

   private:
    LogicalProcess& lp_;
    AssertionContext before_;
    Interruptible interruptible_;
  };

  /// Passes one event to the actor's code and counts it. Requires a living Running.
  void deliver(const Message& event) {
    self_ = event.target;
    assertions_->time = event.time;
    assertions_->actor = event.target;
    if (event.origin != Origin::message) [[unlikely]]
      return deliver_other_event(event);
    ++tally_.delivered;
    tally_.bytes += event.bytes;
    if (requests_.empty() || !absorb(event)) slice_.group->receive(event, *this);
  }
  /// Fills in an event whose source is self(), with the next sequence number.
  void compose(Message& event, VirtualTime time, Origin origin, ActorId target, std::uint32_t kind, const Body& body) {
    event.time = time;
    event.sequence = ++sequences_[self_ - slice_.actors.first];
    event.bytes = 0;
    event.source = self_;
    event.target = target;
    event.kind = kind;
    event.origin = origin;
    event.body = body;
  }

  /// Sends the messages of a new scatter request, the last of requests_.
  virtual void dispatch(OpenRequest& request) = 0;
  virtual TimerId set_deadline(Duration after, std::uint32_t kind, const Body& body) = 0;

  /// Only for speed: prefetches what an actor of this LP needs when it sends.
  void prefetch(ActorId actor) const noexcept {
    if (slice_.actors.contains(actor)) __builtin_prefetch(&sequences_[actor - slice_.actors.first]);
  }
  [[nodiscard]] std::uint64_t next_sequence(ActorId actor) noexcept {
    return ++sequences_[actor - slice_.actors.first];
  }

  ActorId self_ = 0;  ///< the actor whose code is running
  Totals tally_;
  std::vector<std::unique_ptr<OpenRequest>> requests_;  ///< open scatter requests of its actors

  /// Counts further responses to a request of this LP, and ends the request if they are enough.
  void count_responses(OpenRequest& open, std::uint64_t count);

 private:
  void deliver_other_event(const Message& event);
  [[nodiscard]] bool absorb(const Message& response);
  void on_deadline(const Message& deadline);
  /// Removes the request from the list and reports its outcome to the requester.
  void close(const OpenRequest& request);

  LpSlice slice_;
  std::uint64_t seed_;
  Mailbox mailbox_;
  AssertionContext* assertions_ = nullptr;
  const std::atomic<bool>* abandoned_ = Interruptible::flag();
  std::vector<std::uint64_t> sequences_;  ///< the last one used, by actor
};

/// The event that starts a group. For LPs with `starts_group`.
[[nodiscard]] Message start_event(const LpSlice& slice);

}  // namespace stakemine::engine

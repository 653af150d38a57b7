// SPDX-License-Identifier: Apache-2.0
/// Actors. An ActorGroup holds the code and the state of a contiguous range of actors. It receives their messages one
/// at a time, together with a Context, through which the actor sends messages and sets timers.
#pragma once

#include "stakemine/core/blocks.hpp"
#include "stakemine/core/time.hpp"
#include "stakemine/engine/message.hpp"
#include "stakemine/engine/run_state.hpp"
#include "stakemine/engine/scatter_gather.hpp"
#include "stakemine/engine/totals.hpp"

#include <cstdint>
#include <functional>
#include <optional>

namespace stakemine::engine {

/// Identifies a pending timer of the actor that set it. In virtual time the value is the same in every run of a
/// program.
struct TimerId {
  VirtualTime due{};
  std::uint64_t sequence = 0;

  [[nodiscard]] bool operator==(const TimerId&) const noexcept = default;
};

/// Whether a message that an actor sent was accepted.
enum class Sent {
  accepted,  ///< the message is on its way
  refused,   ///< the target's mailbox was full (MailboxPolicy::refuse, wall-clock runtime only); nothing was sent
};

/// The operations of an actor while it handles an event. Valid only during the call that receives it, on that call's
/// thread. Every function acts on behalf of self(), the target of the event.
class Context {
 public:
  virtual ~Context() = default;

  [[nodiscard]] virtual ActorId self() const = 0;
  /// Virtual runtime: the time of the event being delivered. Wall-clock runtime: real time since the start of the run.
  [[nodiscard]] virtual VirtualTime now() const = 0;
  /// Sends a message that departs at now() + after; `after` ≥ 0 is the time that the actor computes before it sends.
  /// The wall-clock runtime ignores `after`, because there the actor has really spent that time. In the wall-clock
  /// runtime, messages from one actor to another arrive in the order sent; in virtual time the transport decides when
  /// they arrive.
  virtual Sent send(ActorId target, std::uint32_t kind, const Body& body, std::uint64_t bytes,
                    Duration after = Duration{0}) = 0;
  /// Sends one message to each of many actors. ActorGroup::on_gathered is called once, when enough of them have
  /// responded or the deadline has passed (see ScatterRequest). Equivalent to that many calls of send(), but much
  /// faster if the receivers' groups are Guarantee::responds_only. An actor has at most one open request. The arrays
  /// that `request` refers to must not change until on_gathered() is called.
  virtual void scatter(const ScatterRequest& request) = 0;
  /// Sends a message of origin `timer` with this kind and body to self() after a delay ≥ 0; it never arrives before
  /// this call has returned. Wall-clock runtime: the delay is real time and may be slightly exceeded.
  virtual TimerId set_timer(Duration after, std::uint32_t kind, const Body& body) = 0;
  /// Cancels a timer of self(). True: it was pending and will not arrive. False: it has arrived, was already cancelled,
  /// or (wall-clock runtime only) has expired and is about to arrive.
  virtual bool cancel(TimerId timer) = 0;
  /// Adds a value, such as the hash of a model, to the run's digest.
  virtual void note(std::uint64_t value) = 0;
  /// Ends the run. Virtual runtime: after all events before now() + lookahead are committed, because other logical
  /// processes may already have reached that time. Wall-clock runtime: as soon as the calls in progress have returned;
  /// messages that wait in mailboxes are not delivered.
  virtual void stop() = 0;
  /// Counters of the run so far. Virtual runtime: up to the start of the current window, so they are the same in every
  /// run. Wall-clock runtime: they include at least everything that led to the message being received.
  [[nodiscard]] virtual Totals totals() const = 0;
  /// State from which a later run can resume (RuntimeOptions::begin); that run calls start() of every group at this
  /// time. Empty if a message or a timer is pending anywhere, and always empty in the wall-clock runtime. O(actors).
  [[nodiscard]] virtual std::optional<RunState> at_rest() const { return std::nullopt; }
  /// The same for programs that are never at rest: calls `save` with the state when the current window has ended. The
  /// transport must save its messages in transit. Only for actors on the coordinator's thread. There is no call if a
  /// scatter request is open then, or if the run has no Transport.
  virtual void after_window(const std::function<void(const RunState&)>& /*save*/) {}
  /// Virtual runtime: leaves all further events to the next window, so that after_window() sees the state of this
  /// moment. Only if the program has one logical process.
  virtual void end_window() {}

  /// A BlockRunner. In virtual time it uses the run's threads if the caller is on the coordinator's thread and no other
  /// logical process runs beside it; otherwise it uses the calling thread only.
  virtual void run_blocks(std::size_t count, const BlockWork& work) { stakemine::run_blocks({}, count, work); }
  /// Runs `own` on the calling thread. `other` runs beside it if run_blocks() could use another thread, and else after
  /// it. So the two must share no data that either changes. An exception is rethrown when neither runs any more.
  virtual void run_beside(const std::function<void()>& own, const std::function<void()>& other) {
    own();
    other();
  }
};

/// Code and state of a contiguous range of actors. The runtime may call one group from several threads at once, but
/// never for two actors of the same logical process. Calls for one logical process are sequential, and each sees what
/// the previous one wrote. An exception ends the run and is rethrown by Runtime::run.
class ActorGroup {
 public:
  virtual ~ActorGroup() = default;

  /// What the group guarantees about its messages. Constant during a run.
  [[nodiscard]] virtual Guarantee guarantee() const { return Guarantee::none; }
  /// Smallest number of actors, at one message each, whose work is worth handing to another thread. Handing work to a
  /// logical process costs as much as handling a dozen messages. Results do not depend on this value.
  [[nodiscard]] virtual std::uint32_t grain() const { return 1; }
  /// Called once for the range's first actor, at time 0 or at the time from which the run resumes, before that actor
  /// receives anything.
  virtual void start(Context&) {}
  /// Handles one message or timer for one actor of the range (message.target).
  virtual void receive(const Message& message, Context& context) = 0;
  /// Optional and only for speed, in groups that are Guarantee::responds_only: handles a slice of a scatter request in
  /// one call. It must have the same effect as receive() for each message that arrives, and may do nothing but respond.
  /// Returning false means that nothing was done and that the messages must be delivered one by one.
  [[nodiscard]] virtual bool receive_requests(RequestSlice&) { return false; }
  /// Called for the actor (context.self()) whose scatter request has ended. A response that arrives after the deadline
  /// goes to receive() like any other message.
  virtual void on_gathered(const Responses& responses, Context& context);
  /// Optional and only for speed: receive() will get this message later. It must have no effect but on the caches.
  virtual void prefetch_for(const Message&) const noexcept {}
};

}  // namespace stakemine::engine

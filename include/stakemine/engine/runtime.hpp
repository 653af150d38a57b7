// SPDX-License-Identifier: Apache-2.0
/// The two runtimes. Both run the same programs: one in virtual time and deterministically, the other in real time, as
/// fast as the machine allows. In both, the groups placed on the coordinator's thread share one thread that is started
/// for the run; all other groups run on a thread pool.
#pragma once

#include "stakemine/core/time.hpp"
#include "stakemine/engine/mailbox.hpp"
#include "stakemine/engine/program.hpp"
#include "stakemine/engine/run_state.hpp"
#include "stakemine/engine/totals.hpp"
#include "stakemine/engine/transport.hpp"

#include <cstdint>
#include <exception>
#include <functional>
#include <memory>
#include <stop_token>
#include <vector>

namespace stakemine::engine {

class EventObserver;

struct RuntimeOptions {
  /// Threads that run actor groups; 0 = one per core. In the virtual runtime the coordinator's thread is one of them
  /// and helps when it is idle; in the wall-clock runtime it is an additional thread.
  unsigned threads = 0;
  /// Seed of the run; used only in messages of failed assertions.
  std::uint64_t seed = 0;
  /// Actors per logical process; 0 = default_lp_size. Results do not depend on it.
  std::uint32_t lp_size = 0;
  /// Requests the end of the run. The virtual runtime stops between two windows, the wall-clock runtime stops like
  /// Context::stop.
  std::stop_token stop;
  /// Receives every committed event. Virtual runtime only; the wall-clock runtime asserts that it is null.
  EventObserver* observer = nullptr;
  /// Virtual runtime: state to resume from (Context::at_rest); null: start at time 0. Must outlive the runtime. The
  /// program must be the same, and its groups must have restored their own state. Mailbox counters start at zero.
  const RunState* begin = nullptr;
  /// Capacity and policy of every logical process's mailbox. Wall-clock runtime only.
  MailboxOptions mailbox;
  /// Wall-clock runtime: simulated latency and loss of messages; null: none. Must outlive the runtime. Messages from
  /// one actor to another still keep their order.
  const Delay* delay = nullptr;
  /// Factor on all delays, ≥ 0.
  double delay_scale = 1;
  /// Virtual runtime: a window whose predicted cost is below this value runs on the coordinator's thread alone, because
  /// waking other threads would cost more than it saves. Wall-clock runtime: the same for the messages that the
  /// coordinator has just sent. 0: always use all threads. Results do not depend on it.
  Duration sequential_below = std::chrono::microseconds{20};
  /// Wall-clock runtime: keeps time at the cost of speed. The coordinator's thread runs no other actors, and messages
  /// leave after each handler. A scatter request that can end early turns this on for the rest of the run.
  bool is_punctual = false;
  /// Gets an actor's exception. If it returns true, the run ends as interrupted and does not throw. May be null.
  std::function<bool(const std::exception_ptr&)> tolerates{};
};

/// Why a run ended.
enum class Ending {
  quiescent,    ///< no message and no timer was left
  stopped,      ///< an actor called Context::stop
  interrupted,  ///< RuntimeOptions::stop was requested
};

struct MailboxReport {
  ActorRange actors;  ///< the actors of the logical process that owns the mailbox
  Placement placement = Placement::arena;
  MailboxCounters counters;
};

/// How the coordinator's thread spent real time. Virtual runtime only.
struct RunPhases {
  double deliver_s = 0;  ///< computing arrival times of messages, and filling mailboxes
  double compute_s = 0;  ///< running actors, including those on its own thread
  double gather_s = 0;   ///< computing arrival times of responses, and committing events
};

/// Invariant: totals.sent = totals.delivered + dropped + undelivered.
struct RunReport {
  Ending ending = Ending::quiescent;
  Totals totals;
  std::uint64_t dropped = 0;      ///< lost by the Transport, the Delay or a mailbox, or cancelled (LateResponses)
  std::uint64_t undelivered = 0;  ///< still in transit when the run ended
  VirtualTime end_time{};         ///< time of the last event; wall-clock runtime: duration of the run
  unsigned threads = 0;           ///< number of threads used, ≥ 1
  RunPhases phases;
  /// Ordered by first actor. The sum of `popped` is the number of delivered messages (virtual runtime), or of delivered
  /// messages and timers (wall-clock runtime, unless the run was stopped).
  std::vector<MailboxReport> mailboxes;

  [[nodiscard]] bool interrupted() const noexcept { return ending == Ending::interrupted; }
};

class Runtime {
 public:
  virtual ~Runtime() = default;

  /// Runs the program from time 0 until it ends, and blocks meanwhile. Rethrows an actor's exception after all threads
  /// have stopped; in virtual time, the first one in commit order. Only one call at a time.
  virtual RunReport run(const Program& program) = 0;
};

/// Runs in simulated time. The report, the events and all results are a function of the program and the transport: they
/// are bit-identical for every number of threads and every lp_size. `transport` must outlive the runtime, must have
/// nothing in transit, and serves only one run.
[[nodiscard]] std::unique_ptr<Runtime> make_virtual_runtime(const RuntimeOptions& options, Transport& transport);
/// The same for networks in which messages do not affect each other. `delay` must outlive the runtime.
[[nodiscard]] std::unique_ptr<Runtime> make_virtual_runtime(const RuntimeOptions& options, const Delay& delay);

/// Runs in real time. A message is delivered as soon as a thread is free for its target, or after the delay in the
/// options.
[[nodiscard]] std::unique_ptr<Runtime> make_wall_runtime(const RuntimeOptions& options);

}  // namespace stakemine::engine

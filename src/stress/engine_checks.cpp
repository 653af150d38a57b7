// SPDX-License-Identifier: Apache-2.0
#include "stress/engine_checks.hpp"

#include <algorithm>
#include <string>

#include <fmt/core.h>

namespace stakemine::stress {
namespace {

BoundFigures bounds_of(const engine::RunReport& report, const engine::MailboxOptions& options, const Waiting& waiting) {
  // If the oldest messages are dropped, each thread first adds a chunk, and the receiver may take them before that.
  constexpr std::uint64_t kBeforeDropping = 128;
  const bool drops = options.policy == engine::MailboxPolicy::drop_oldest;
  const std::uint64_t threads = report.threads + 1;  // The coordinator has a thread of its own.
  std::uint64_t range = 1;
  for (const engine::MailboxReport& mailbox : report.mailboxes)
    range = std::max<std::uint64_t>(range, mailbox.actors.count);
  // A handler may also send one message to each actor of a mailbox, and each of them may have one answer waiting.
  const std::uint64_t per_thread = std::max({waiting.per_handler, range, drops ? kBeforeDropping : 0});
  return {.capacity = options.capacity,
          .actor_most = drops ? std::nullopt : std::optional{waiting.most},
          .actor_bound = options.capacity + threads * waiting.per_handler,
          .mailbox_bound = options.capacity + threads * per_thread + range};
}

}  // namespace

void compare_books(const engine::RunReport& report, LoadRun& load_run) {
  Verdicts& verdicts = load_run.verdicts();
  verdicts.expect(Invariant::quiescent, report.ending == engine::Ending::quiescent,
                  [] { return std::string{"the run was stopped before all messages were handled"}; });
  const std::uint64_t lost = report.totals.sent - report.totals.delivered;
  // After a complete run no message is in flight, so every undelivered message must have been dropped.
  verdicts.expect(Invariant::books_agree, report.ending != engine::Ending::quiescent || report.dropped == lost, [&] {
    return fmt::format("at the end, {} of {} messages were not delivered, but {} were dropped", lost,
                       report.totals.sent, report.dropped);
  });
  if (load_run.sent() > 0) {
    verdicts.expect(Invariant::books_agree,
                    load_run.sent() == report.totals.sent && load_run.received() == report.totals.delivered, [&] {
                      return fmt::format("the checkers count {} messages sent and {} received, the engine {} and {}",
                                         load_run.sent(), load_run.received(), report.totals.sent,
                                         report.totals.delivered);
                    });
  }
  load_run.close(lost);
}

BoundFigures check_mailboxes(const engine::RunReport& report, const engine::MailboxOptions& options,
                             LoadRun& load_run) {
  Verdicts& verdicts = load_run.verdicts();
  const Waiting waiting = load_run.waiting();
  BoundFigures bounds = bounds_of(report, options, waiting);
  const engine::MailboxReport& fullest = *std::ranges::max_element(
      report.mailboxes, {}, [](const engine::MailboxReport& mailbox) { return mailbox.counters.high_water; });
  const bool actor_holds = bounds.actor_most.value_or(0) <= bounds.actor_bound;
  const bool mailbox_holds = fullest.counters.high_water <= bounds.mailbox_bound;
  if (!(actor_holds && mailbox_holds) && options.policy == engine::MailboxPolicy::block) bounds.excess = waiting.excess;
  if (bounds.excess == Waiting::Excess::none) {
    verdicts.checked(Invariant::bounds_held, (bounds.actor_most ? waiting.checks : 0) + report.mailboxes.size());
    if (!actor_holds)
      verdicts.broken(Invariant::bounds_held,
                      fmt::format("{} messages waited for actor {}; a capacity of {} allows {}", waiting.most,
                                  waiting.actor, options.capacity, bounds.actor_bound));
    if (!mailbox_holds)
      verdicts.broken(
          Invariant::bounds_held,
          fmt::format("{} messages waited in the mailbox of actor {} and following; a capacity of {} allows {}",
                      fullest.counters.high_water, fullest.actors.first, options.capacity, bounds.mailbox_bound));
  }
  for (const engine::MailboxReport& mailbox : report.mailboxes) {
    const engine::MailboxCounters& counters = mailbox.counters;
    verdicts.expect(Invariant::books_agree, counters.pushed == counters.popped + counters.dropped, [&] {
      return fmt::format("mailbox of actor {} and following: {} pushed, {} popped, {} dropped", mailbox.actors.first,
                         counters.pushed, counters.popped, counters.dropped);
    });
  }
  return bounds;
}

}  // namespace stakemine::stress

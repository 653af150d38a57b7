// SPDX-License-Identifier: Apache-2.0
// Law 3 (outages) for leaders: a leader that has failed sends and receives nothing, and its round has no effect.
#include "stress/checker/checked_run.hpp"

namespace stakemine::stress::checker {
namespace {

void check_failed_leader(const CheckedRun& run, const CheckedRound& round, const LawCheck& law) {
  const double fails_s = round.leader_fails_s;
  double last_s = 0;
  for (const HistoryRow& row : round.rows) {
    last_s = std::max(last_s, row.ended_s);
    if (!run.has_own_clocks)
      law.expect(not_after(row.sent_s, fails_s), "a leader that has failed sends nothing", row, fails_s);
    if (was_taken(row))
      law.expect(not_after(row.arrived_s, fails_s), "a leader that has failed receives nothing", row, fails_s);
  }
  if (not_after(round.virtual_time_s, fails_s)) return;
  // Validators finish an attempt to vote that has begun, and each of its four phases has its own timeout.
  const auto votes = run.config.consensus.make()->vote_options().value();
  const double attempt_s = 4 * (votes.timeout_s + static_cast<double>(votes.attempts - 1) * votes.timeout_step_s);
  const double given_up_s = fails_s + std::max(run.leader_timeout_s, fails_s < last_s ? 0 : attempt_s);
  // Votes that were under way can still commit the aggregate.
  if (!round.is_committed || fails_s < last_s)
    law.expect_between(round.virtual_time_s, std::min(fails_s, round.leader_may_fail_s) + run.leader_timeout_s,
                       given_up_s, "a round ends one timeout after its leader fails", {.round = round.number});
}

}  // namespace

void check_leaders(const CheckedRun& run, const LawCheck& law) {
  for (const CheckedRound& round : run.rounds) {
    // Under the wall clock, time passes between a decision and its record.
    if (round.leader_fails_s != kNoTime && run.is_simulated) check_failed_leader(run, round, law);
    if (!round.is_void) continue;
    for (const HistoryRow& row : round.rows)
      law.expect(round.leader && row.outcome != Outcome::counted, "nothing counts without a commit", row);
  }
}

}  // namespace stakemine::stress::checker

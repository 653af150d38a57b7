// SPDX-License-Identifier: Apache-2.0
// Law 3: a node that is down does nothing.
#include "stress/checker/silence.hpp"
#include "tasks/arrival_times.hpp"
#include "tasks/setup_of_task.hpp"

namespace stakemine::stress::checker {
namespace {

void check_work_while_down(const CheckedRun& run, const Assignment& work, const LawCheck& law) {
  const MinerOutages& outages = run.outages[work.miner];
  // Of a miner's own hops in a tree, only the latency is certain.
  const double latency_s = run.population.latency_s[work.miner];
  const double first_s = run.is_tree ? work.began_s - latency_s : work.departed_s();
  const double fails_s = outages.failed.first_s(first_s + slack_s(first_s));
  if (work.began_s != kNoTime && !run.has_own_clocks)
    law.expect(not_after(work.began_s, fails_s), "a miner that is down receives nothing", work, fails_s);
  if (work.done_s != kNoTime) {
    law.expect(not_after(work.done_s, fails_s), "a miner that is down computes nothing", work, fails_s);
    const double slack = slack_s(work.done_s);
    law.expect(outages.paused.length_s(work.done_s - slack, work.done_s + slack) < 1.5 * slack,
               "a miner does not finish during a pause", work);
  }
  // An update may also wait in the coordinator's queue.
  if (work.arrived_s != kNoTime && (run.message_s == 0 || !run.overlaps))
    law.expect(not_after(run.is_tree || (run.message_s > 0 && !run.is_ring) ? work.done_s + latency_s : work.arrived_s,
                         fails_s),
               "a miner that is down delivers nothing", work, fails_s);
}

void check_named_cause(const CheckedRun& run, const Assignment& work, const LawCheck& law) {
  const Periods& failed = run.outages[work.miner].failed;
  if (work.outcome == Outcome::down) {
    const double from_s = run.is_secure ? run.rounds[work.round - 1].began_s : work.sent_s;
    const double until_s = work.is_dropped ? run.rounds[work.round - 1].virtual_time_s : work.ended_s;
    law.expect(not_after(failed.first_s(from_s - slack_s(from_s)), until_s),
               "only a miner that crashed or left is called down", work);
    return;
  }
  const bool ends_with_run = run.is_asynchronous && same_time(work.ended_s, run.end_s());
  if (work.arrived_s != kNoTime || run.is_tree || ends_with_run) return;
  // A lost message might have arrived before the miner failed.
  const bool was_computing = work.began_s != kNoTime && work.done_s == kNoTime;
  if (work.outcome == Outcome::lost && !was_computing) return;
  const double fails_s = failed.first_s(work.sent_s + slack_s(work.sent_s));
  law.expect(not_after(work.ended_s, fails_s), "a miner that failed during its work is called down", work, fails_s);
}

void check_absent_get_no_work(const CheckedRun& run, const Assignment& work, const LawCheck& law) {
  // In these cases, time passes between the plan of a round and the messages that the history shows.
  const bool is_delayed = !run.is_asynchronous && (!run.is_simulated || run.is_secure || run.has_own_clocks);
  const double planned_s = is_delayed ? run.rounds[work.round - 1].began_s : work.sent_s;
  const double back_s = run.outages[work.miner].away.end_s(std::min(planned_s, work.sent_s));
  law.expect(not_after(back_s, std::max(planned_s, work.sent_s)), "a miner that has left gets no work", work, back_s);
}

// A notice can wait for a busy coordinator, or for the end of a partition.
void check_notice(const CheckedRun& run, const Assignment& work, const LawCheck& law) {
  if (!run.is_simulated || !run.is_star || run.message_s > 0 || run.config.faults.concern_messages()) return;
  // A notice that arrives during the last vote is never read, like a response or a time limit.
  if (run.is_asynchronous && run.updates_wait && work.outcome == Outcome::not_needed) return;
  const double notice_s = notice_of_leave_s(run, work);
  if (notice_s < run.rounds[work.round - 1].leader_may_fail_s)
    law.expect(not_after(work.ended_s, notice_s), "work ends one latency after its miner has left", work, notice_s);
}

// A service sends no request to a miner whose heartbeats are missing, or whose set-ups fail.
bool may_get_no_request(const CheckedRun& run, const CheckedRound& round, std::uint32_t miner) {
  if (tasks::arrivals_of(run.config.task) == nullptr || !run.config.faults.any()) return false;
  const Silence silence{run, {.round = round.number, .miner = miner}};
  const bool falls_silent = silence.first_s(round.began_s) <= round.virtual_time_s;
  if (tasks::setup_of(run.config.task) == nullptr) return run.has_heartbeats && falls_silent;
  return falls_silent || loses_by_chance(run.config.faults);
}

// A round that sends nothing has waited for a miner in vain.
void check_empty_round(const CheckedRun& run, const CheckedRound& round, const LawCheck& law) {
  // On the wall clock, miners can leave between the start of a round and its plan.
  const double planned_s = run.is_simulated ? round.began_s : round.virtual_time_s;
  for (std::uint32_t miner = 0; miner < run.population.size(); ++miner)
    if (always_may_work(run, miner) && !may_get_no_request(run, round, miner))
      law.expect_between(run.outages[miner].away.end_s(planned_s), kNoTime, kNoTime,
                         "work waits for the first miner that comes", {round.number, miner});
}

}  // namespace

void check_outages(const CheckedRun& run, const LawCheck& law) {
  if (run.outages.empty()) return;
  const bool has_churn = !run.config.faults.churn.empty();
  for (const Assignment& work : run.messages()) {
    if (has_churn) check_work_while_down(run, work, law);
    if (has_churn || work.outcome == Outcome::down) check_named_cause(run, work, law);
    if (has_churn) check_absent_get_no_work(run, work, law);
    if (has_churn) check_notice(run, work, law);
  }
  for (const CheckedRound& round : run.rounds)
    if (!run.is_asynchronous && !run.is_secure && round.rows.empty() && !round.is_void)
      check_empty_round(run, round, law);
}

}  // namespace stakemine::stress::checker

// SPDX-License-Identifier: Apache-2.0
// Law 1: cause comes first.
#include "stress/checker/checked_run.hpp"

namespace stakemine::stress::checker {
namespace {

void check_order(const CheckedRun& run, const HistoryRow& row, const LawCheck& law) {
  double last_s = row.departed_s();
  for (const double time_s : {row.began_s, row.done_s, row.arrived_s})
    if (time_s != kNoTime) last_s = time_s;
  law.expect(not_after(0, row.sent_s) && row.setup_s >= 0 && not_after(row.departed_s(), row.began_s) &&
                 not_after(row.began_s, row.done_s) && not_after(row.done_s, row.arrived_s) &&
                 not_after(last_s, row.ended_s),
             "the times of an assignment are in order", row);
  if (was_taken(row)) law.expect(same_time(row.arrived_s, row.ended_s), "an update is judged when it arrives", row);
  const CheckedRound& round = run.rounds[row.round - 1];
  law.expect(
      (run.updates_wait || not_after(round.began_s, row.ended_s)) && not_after(row.ended_s, round.virtual_time_s),
      "an assignment ends within its round", row, round.virtual_time_s);
  if (!run.is_asynchronous && !run.has_own_clocks)
    law.expect(not_after(round.began_s, row.sent_s), "work is sent after its round has begun", row, round.began_s);
}

void check_start_of_ring(const CheckedRun& run, const CheckedRound& round, const LawCheck& law) {
  double ready_s = 0, known_s = 0;
  for (const HistoryRow& row : round.rows) {
    if (!was_taken(row)) known_s = std::max(known_s, row.ended_s);
    if (was_taken(row) && run.config.exchange.overlap.backward == 0) ready_s = std::max(ready_s, row.done_s);
  }
  for (const HistoryRow& row : round.rows) {
    if (!was_taken(row)) continue;
    law.expect(not_after(ready_s, row.arrived_s), "a ring ends after all members have computed", row, ready_s);
    law.expect(not_after(known_s, row.arrived_s), "a ring ends after its members are known", row, known_s);
  }
}

void check_results_are_awaited(const CheckedRun& run, const LawCheck& law) {
  std::vector<double> result_s(run.population.size());
  for (const Assignment& work : run.assignments) {
    law.expect(not_after(result_s[work.miner], work.began_s), "a miner begins after its last exchange", work,
               result_s[work.miner]);
    if (was_taken(work)) result_s[work.miner] = work.ended_s;
  }
}

}  // namespace

void check_causes(const CheckedRun& run, const LawCheck& law) {
  for (const HistoryRow& row : run.rows) check_order(run, row, law);
  for (const HistoryRow& sum : run.sums) check_order(run, sum, law);
  for (const CheckedRound& round : run.rounds) {
    law.expect_between(round.virtual_time_s, round.began_s, kNoTime, "time goes forward", {.round = round.number});
    for (std::size_t wait = 1; wait < round.waits.size(); ++wait)
      law.expect_between(round.waits[wait].sent_s, round.waits[wait - 1].ended_s, kNoTime,
                         "work is repeated after the wait for it has ended", {.round = round.number});
    // The history does not show the groups of gossip.
    if (run.is_ring && !run.config.exchange.is_gossip()) check_start_of_ring(run, round, law);
  }
  if (run.has_own_clocks && !run.overlaps) check_results_are_awaited(run, law);
}

}  // namespace stakemine::stress::checker

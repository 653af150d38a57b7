// SPDX-License-Identifier: Apache-2.0
// Law 2 for the coordinator and the aggregators: each handles one message at a time.
#include "stress/checker/checked_run.hpp"

#include <algorithm>

namespace stakemine::stress::checker {
namespace {

// In a tree, each of the two messages is handled by the coordinator, and twice by an aggregator.
void check_handling(const CheckedRun& run, const Assignment& work, const LawCheck& law) {
  const double least_s = run.population.latency_s[work.miner] + (run.is_tree ? 3 : 1) * run.message_s;
  if (!run.has_own_clocks)
    law.expect(not_after(work.departed_s() + least_s, work.began_s), "sending a message takes its time", work, least_s);
  law.expect(not_after(work.done_s + least_s, work.arrived_s), "receiving a message takes its time", work, least_s);
}

// A message takes its time between when it is due and when it is known to have been handled.
struct Handling {
  double due_s = 0, handled_s = 0;
};

void check_load(const CheckedRun& run, const CheckedRound& round, const LawCheck& law) {
  const LawCheck::RowLocation location{.round = round.number};
  std::vector<Handling> messages;
  double last_s = -kNoTime;
  for (const Wait& wait : round.waits)
    for (const Assignment* work : wait.assignments) {
      if (work->began_s != kNoTime && !run.has_own_clocks)
        messages.push_back({work->departed_s(), work->began_s - run.population.latency_s[work->miner]});
      if (work->arrived_s == kNoTime) continue;
      messages.push_back({work->arrived_s - run.message_s, work->arrived_s});
      law.expect(not_after(last_s + run.message_s, work->arrived_s), "responses are handled one at a time", *work,
                 last_s);
      last_s = work->arrived_s;
    }
  std::ranges::sort(messages, {}, &Handling::handled_s);
  double first_s = kNoTime, busy_s = 0;
  for (const Handling& message : messages) {
    first_s = std::min(first_s, message.due_s);
    busy_s += run.message_s - 1e-9;  // Each time is rounded to a nanosecond.
    law.expect_between(first_s + busy_s, -kNoTime, message.handled_s, "the coordinator has time for its messages",
                       location);
  }
}

}  // namespace

void check_message_time(const CheckedRun& run, const LawCheck& law) {
  // An upload that begins during the backward pass can be handled before the arrival that the history shows.
  if (run.message_s == 0 || !run.is_simulated || run.is_ring || run.config.exchange.overlap.backward > 0) return;
  for (const Assignment& work : run.messages()) check_handling(run, work, law);
  if (run.is_tree) return;
  for (const CheckedRound& round : run.rounds) check_load(run, round, law);
}

}  // namespace stakemine::stress::checker

// SPDX-License-Identifier: Apache-2.0
// Law 4 for /protocol/dispatch/heartbeat: work is given up after a whole deadline of silence, neither sooner nor later.
// The history does not always show when a message was lost, so each of the two directions uses its own bound for that.
#include "stress/checker/silence.hpp"

namespace stakemine::stress::checker {
namespace {

/// The times at which the coordinator hears nothing of one assignment.
class WorkSilence {
 public:
  WorkSilence(const CheckedRun& run, const HistoryRow& work)
      : run_(run),
        work_(work),
        departure_s_(work.began_s == kNoTime ? work.departed_s() : work.done_s),
        cuts_(run, run.cuts, work),
        outages_(Silence{run, work}.within({work.departed_s() - run.deadline_s, work.ended_s})) {}

  /// Returns when its last message can have met a cut that lasts for a deadline, or kNoTime.
  [[nodiscard]] double lasting_cut_s() const {
    // A cut that outlasts the run may be followed by another one, which the table lacks.
    for (const auto& [from_s, until_s] : cuts_.within({departure_s_, work_.ended_s}))
      if (not_after(std::min(from_s + run_.deadline_s, run_.end_s()), until_s)) return from_s;
    return kNoTime;
  }

  [[nodiscard]] Periods possible() const {
    // A crash, or the coordinator's queue, can hide a lost message behind another outcome.
    const bool may_be_lost = work_.outcome == Outcome::lost || work_.outcome == Outcome::down || run_.message_s > 0;
    return with_loss_at(may_be_lost && loses_by_chance(run_.config.faults) ? departure_s_ : lasting_cut_s());
  }

  [[nodiscard]] Periods certain() const {
    const bool is_request = work_.began_s == kNoTime;
    const bool may_depart_later = run_.config.faults.loss.retransmit || (is_request && run_.has_leaders());
    if (work_.arrived_s != kNoTime || may_depart_later || run_.message_s > 0) return with_loss_at(kNoTime);
    const bool is_lost_by_chance =
        work_.outcome == Outcome::lost && cuts_.first_s(work_.ended_s - run_.deadline_s) > work_.ended_s;
    return with_loss_at(is_lost_by_chance ? cuts_.end_s(departure_s_) : kNoTime);
  }

 private:
  [[nodiscard]] Periods with_loss_at(double lost_s) const {
    std::vector<Periods::Period> periods = outages_;
    periods.push_back({std::min(lost_s, run_.outages[work_.miner].failed.first_s(work_.departed_s())), kNoTime});
    return Periods{std::move(periods)};
  }

  const CheckedRun& run_;
  const HistoryRow& work_;
  double departure_s_;  // of its last message; kNoTime if it ended while the miner computed
  Silence cuts_;
  std::vector<Periods::Period> outages_;
};

// Returns when the work has certainly been silent for a deadline, or kNoTime.
double latest_timeout_s(const CheckedRun& run, const HistoryRow& work) {
  const Periods silence = WorkSilence{run, work}.certain();
  double from_s = silence.first_s(work.departed_s());
  while (from_s != kNoTime && not_after(silence.end_s(from_s), from_s + run.deadline_s))
    from_s = silence.first_s(silence.end_s(from_s));
  return from_s + run.deadline_s;
}

void check_cause_of_silence(const CheckedRun& run, const HistoryRow& work, const LawCheck& law) {
  const double from_s = work.ended_s - run.deadline_s + slack_s(work.ended_s);
  if (work.outcome == Outcome::late)
    law.expect(Silence{run, run.cuts, work}.end_s(from_s) < work.ended_s,
               "work that a cut has ended is not called late", work);
  // A message that waits for a busy coordinator departs at an unknown time.
  if (work.outcome == Outcome::lost && !loses_by_chance(run.config.faults) && run.message_s == 0)
    law.expect(may_end_in_silence(run, work) || WorkSilence{run, work}.lasting_cut_s() != kNoTime,
               "a cut that is shorter than the deadline loses no work", work);
}

}  // namespace

bool may_end_in_silence(const CheckedRun& run, const HistoryRow& row) {
  if (run.outages.empty()) return true;
  const double silent_s = WorkSilence{run, row}.possible().length_s(row.ended_s - run.deadline_s, row.ended_s);
  return silent_s >= run.deadline_s - slack_s(row.ended_s);
}

void check_heartbeats(const CheckedRun& run, const LawCheck& law) {
  if (!run.has_heartbeats || !run.is_simulated || run.outages.empty()) return;
  for (const Assignment& work : run.messages()) {
    if (outlives_leader(run.rounds[work.round - 1], work) || is_held(work)) continue;
    if (work.arrived_s == kNoTime) check_cause_of_silence(run, work, law);
    const double timeout_s = latest_timeout_s(run, work);
    const bool may_wait_in_queue = run.message_s > 0 && work.done_s <= timeout_s;
    law.expect(not_after(work.ended_s, timeout_s) || may_wait_in_queue, "no work outlasts a deadline of silence", work,
               timeout_s);
  }
}

}  // namespace stakemine::stress::checker

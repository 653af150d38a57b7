// SPDX-License-Identifier: Apache-2.0
// Law 4 for /protocol/dispatch/heartbeat: work is given up after a whole deadline of silence, neither sooner nor later.
// The history does not always show when a message was lost, so each of the two directions uses its own bound for that.
#include "stress/checker/checked_run.hpp"

namespace stakemine::stress::checker {
namespace {

bool loses_by_chance(const network::FaultsConfig& faults) {
  return faults.loss.rate > 0 ||
         std::ranges::any_of(faults.loss.windows, [](const network::FaultWindow& window) { return window.rate < 1; });
}

/// The times at which the coordinator hears nothing of one assignment.
class WorkSilence {
 public:
  WorkSilence(const CheckedRun& run, const HistoryRow& work)
      : run_(run), work_(work), departure_s_(work.began_s == kNoTime ? work.sent_s : work.done_s) {
    add(run.outages[work.miner].failed);
    add(run.outages[work.miner].paused);
    const auto& leader = run.rounds[work.round - 1].leader;
    for (const Cut& cut : run.cuts) {
      const bool deafens_leader =
          cut.kind == Cut::Kind::window && run.has_leaders() && leader && cut.inside[run.population.size() + *leader];
      if (!separates(run, cut, work) && !deafens_leader) continue;
      add(cut.periods);
      cut_s_ = std::min(cut_s_, cut.periods.first_s(departure_s_));
    }
  }

  [[nodiscard]] Periods possible() const {
    // A crash, or the coordinator's queue, can hide a lost message behind another outcome.
    const bool may_be_lost = work_.outcome == Outcome::lost || work_.outcome == Outcome::down || run_.message_s > 0;
    return with_loss_at(may_be_lost && loses_by_chance(run_.config.faults) ? departure_s_ : cut_s_);
  }

  [[nodiscard]] Periods certain() const {
    const bool is_request = work_.began_s == kNoTime;
    const bool may_depart_later = run_.config.faults.loss.retransmit || (is_request && run_.has_leaders());
    if (work_.arrived_s != kNoTime || may_depart_later || run_.message_s > 0) return with_loss_at(kNoTime);
    if (cut_s_ == departure_s_ || (work_.outcome == Outcome::lost && cut_s_ > work_.ended_s))
      return with_loss_at(departure_s_);
    return with_loss_at(is_request ? kNoTime : cut_s_);  // A request may have arrived, and wait for its turn.
  }

 private:
  void add(const Periods& outages) {
    for (double from_s = outages.first_s(work_.sent_s - run_.deadline_s); from_s < work_.ended_s;) {
      outages_.push_back({from_s, outages.end_s(from_s)});
      from_s = outages.first_s(outages_.back().until_s);
    }
  }
  [[nodiscard]] Periods with_loss_at(double lost_s) const {
    std::vector<Periods::Period> periods = outages_;
    periods.push_back({std::min(lost_s, run_.outages[work_.miner].failed.first_s(work_.sent_s)), kNoTime});
    return Periods{std::move(periods)};
  }

  const CheckedRun& run_;
  const HistoryRow& work_;
  double departure_s_;      // of its last message; kNoTime if it ended while the miner computed
  double cut_s_ = kNoTime;  // the first cut from then on
  std::vector<Periods::Period> outages_;
};

// Returns when the work has certainly been silent for a deadline, or kNoTime.
double latest_timeout_s(const CheckedRun& run, const HistoryRow& work) {
  const Periods silence = WorkSilence{run, work}.certain();
  double from_s = silence.first_s(work.sent_s);
  while (from_s != kNoTime && not_after(silence.end_s(from_s), from_s + run.deadline_s))
    from_s = silence.first_s(silence.end_s(from_s));
  return from_s + run.deadline_s;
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
    if (outlives_leader(run.rounds[work.round - 1], work)) continue;
    const double timeout_s = latest_timeout_s(run, work);
    const bool may_wait_in_queue = run.message_s > 0 && work.done_s <= timeout_s;
    law.expect(not_after(work.ended_s, timeout_s) || may_wait_in_queue, "no work outlasts a deadline of silence", work,
               timeout_s);
  }
}

}  // namespace stakemine::stress::checker

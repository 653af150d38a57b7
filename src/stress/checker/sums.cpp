// SPDX-License-Identifier: Apache-2.0
// Laws 3 and 4 for /protocol/accumulate: a result counts if and only if its miner has kept it, and has delivered its
// sum.
#include "stress/checker/shard_spans.hpp"

#include <map>
#include <set>

namespace stakemine::stress::checker {
namespace {

class HeldResultCheck {
 public:
  HeldResultCheck(const CheckedRun& run, const CheckedRound& round) : run_(run), round_(round) {
    for (const Assignment& sum : round.sums) last_sums_[sum.miner] = &sum;
  }

  void check(const LawCheck& law) const {
    const ShardSpans spans{run_, round_};
    std::set<std::size_t> delivered;
    for (const HistoryRow& row : round_.rows) {
      const bool is_copy = run_.most_copies > 1 && row.ended_s > round_.waits.front().ended_s;
      if (row.outcome == Outcome::counted && !is_copy)
        law.expect(is_in_a_sum(row), "no result outlives a crash, or counts without its sum", row);
      if (row.is_dropped)
        law.expect(!is_in_a_sum(row) || may_be_dropped_later(row), "a result is dropped only if its sum is missing",
                   row);
      if (was_taken(row) && !row.is_dropped && is_in_a_sum(row))
        for (const std::size_t span : spans.of(row)) delivered.insert(span);
    }
    auto missing = static_cast<double>(round_.shards);
    for (const std::size_t span : delivered) missing -= static_cast<double>(spans.shards(span));
    law.expect_between(static_cast<double>(round_.lost_shards), missing, kNoTime, "shards that are in no sum are lost",
                       {.round = round_.number});
  }

 private:
  // check_outages() tests that the miner has also survived the request itself.
  [[nodiscard]] bool is_in_a_sum(const HistoryRow& row) const {
    const auto sum = last_sums_.find(row.miner);
    if (sum == last_sums_.end() || sum->second->outcome != Outcome::counted) return false;
    return sum->second->began_s <= run_.outages[row.miner].failed.first_s(row.done_s);
  }
  // A leader can censor a result, and a ring can lose a member after the roll call.
  [[nodiscard]] bool may_be_dropped_later(const HistoryRow& row) const {
    return (run_.has_leaders() && row.outcome == Outcome::late) ||
           (run_.config.exchange.is_direct() && run_.config.faults.any());
  }

  const CheckedRun& run_;
  const CheckedRound& round_;
  std::map<std::uint32_t, const Assignment*> last_sums_;  // by miner
};

void check_deadline_of_sum(const CheckedRun& run, const Assignment& sum, const LawCheck& law) {
  if (run.has_heartbeats) {
    law.expect(sum.arrived_s != kNoTime || may_end_in_silence(run, sum) || is_known_to_be_down(run, sum),
               "a sum is given up only after a deadline of silence, or with its miner", sum);
    return;
  }
  const double due_s = sum.sent_s + run.deadline_s;
  law.expect(not_after(sum.ended_s, due_s), "a sum ends by its deadline", sum, due_s);
  if (sum.arrived_s == kNoTime && !run.is_tree)  // An aggregator has its own time limit.
    law.expect(same_time(sum.ended_s, due_s) || not_after(notice_of_leave_s(run, sum), sum.ended_s),
               "a sum is given up only at a deadline, or with its miner", sum, due_s);
}

void check_requests_for_sums(const CheckedRun& run, const CheckedRound& round, const LawCheck& law) {
  std::map<std::uint32_t, std::vector<const Assignment*>> of_miners;
  for (const Assignment& sum : round.sums) {
    law.expect(!round.waits.empty() && not_after(round.waits.back().ended_s, sum.sent_s), "sums follow all receipts",
               sum);
    if (run.is_simulated && !outlives_leader(round, sum)) check_deadline_of_sum(run, sum, law);
    std::vector<const Assignment*>& earlier = of_miners[sum.miner];
    const auto may_follow = [&](Outcome before) {
      return before == Outcome::lost || (run.has_heartbeats && before == Outcome::late);
    };
    law.expect(
        earlier.empty() || (may_follow(earlier.back()->outcome) && earlier.size() <= run.config.protocol.reassign),
        "only a lost sum is repeated, or a paused one under heartbeats, and no more often than allowed", sum);
    earlier.push_back(&sum);
  }
}

}  // namespace

void check_held_results(const CheckedRun& run, const LawCheck& law) {
  if (!run.has_sums || run.outages.empty()) return;
  for (const CheckedRound& round : run.rounds)
    if (!round.is_void && !round.rows.empty()) HeldResultCheck{run, round}.check(law);
}

void check_waits_for_sums(const CheckedRun& run, const LawCheck& law) {
  for (const CheckedRound& round : run.rounds) check_requests_for_sums(run, round, law);
}

}  // namespace stakemine::stress::checker

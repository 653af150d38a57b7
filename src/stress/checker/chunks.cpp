// SPDX-License-Identifier: Apache-2.0
// Law 4 for /protocol/dispatch: each chunk has its own wait, and a free miner waits only if there is no work for it.
#include "stakemine/tasks/task.hpp"

#include "stress/checker/checked_run.hpp"

#include <algorithm>
#include <map>
#include <tuple>

namespace stakemine::stress::checker {
namespace {

using Chunks = std::vector<const Assignment*>;  // in the order of sending

std::uint32_t patience_of(const CheckedRun& run) {
  return run.config.protocol.dispatch->probe ? run.config.protocol.reassign + 2 : 1;
}

class FirstResponses {
 public:
  explicit FirstResponses(const CheckedRound& round) {
    for (const HistoryRow& row : round.rows)
      if (was_taken(row)) times_s_[row.first_shard] = std::min(of(row), row.arrived_s);
  }
  [[nodiscard]] double of(const HistoryRow& row) const {
    const auto found = times_s_.find(row.first_shard);
    return found == times_s_.end() ? kNoTime : found->second;
  }

 private:
  std::map<std::uint64_t, double> times_s_;
};

void check_ends_of_chunks(const CheckedRun& run, const CheckedRound& round, const LawCheck& law) {
  const Wait& wait = round.waits.front();
  const FirstResponses first{round};
  double needed_until_s = 0;
  for (const Assignment* work : wait.assignments) {
    const double deadline_s = work->sent_s + run.deadline_s, first_s = first.of(*work);
    const double end_s = std::min({work->arrived_s, deadline_s, wait.ended_s});
    law.expect(run.is_simulated ? same_time(work->ended_s, end_s) : not_after(end_s, work->ended_s),
               "a chunk ends with its response, its deadline or the round", *work, end_s);
    if (was_taken(*work)) law.expect(work->arrived_s == first_s, "the first response counts", *work, first_s);
    if (work->outcome == Outcome::not_needed) {
      law.expect(not_after(first_s, work->ended_s), "a chunk is needed until a copy arrives", *work, first_s);
    } else if (!was_taken(*work) && first_s > work->ended_s) {
      law.expect(work->arrived_s == kNoTime && not_after(deadline_s, work->ended_s),
                 "a needed chunk is given up only at its deadline", *work, deadline_s);
    }
    if (work->outcome == Outcome::late)
      law.expect(not_after(work->ended_s, first_s), "a chunk is not late after a copy has arrived", *work, first_s);
    needed_until_s = std::max(needed_until_s, std::min(work->ended_s, first_s));
  }
  // Otherwise it may have waited for the miner of a spare copy, to give it shards that were left.
  if (round.lost_shards == 0 && run.is_simulated)
    law.expect_between(wait.ended_s, needed_until_s, needed_until_s, "nobody waits for spare copies",
                       {.round = round.number});
}

// Returns until when shards waited that had never been sent; kNoTime if some never were.
double check_repeated_chunks(const CheckedRun& run, const CheckedRound& round, const Chunks& chunks,
                             const LawCheck& law) {
  struct Attempt {
    std::uint64_t end_shard = 0, returns = 0, backups = 0;
    double ended_s = 0;
  };
  const protocol::ProtocolConfig& rules = run.config.protocol;
  std::map<std::uint64_t, Attempt> latest;  // by first shard; the ranges are disjoint
  double waiting_until_s = 0, first_backup_s = kNoTime;
  std::uint64_t sent = 0;
  for (const Assignment* work : chunks) {
    const std::uint64_t end_shard = work->first_shard + work->shards;
    const auto next = latest.upper_bound(work->first_shard);
    Attempt own{.end_shard = end_shard, .ended_s = work->ended_s};
    if (next == latest.begin() || std::prev(next)->second.end_shard <= work->first_shard) {
      sent += work->shards;
      waiting_until_s = work->sent_s;
    } else if (Attempt& earlier = std::prev(next)->second; work->sent_s < earlier.ended_s) {
      ++earlier.backups;
      law.expect(earlier.backups <= rules.dispatch->backups, "a chunk has no more backups than allowed", *work);
      earlier.ended_s = std::max(earlier.ended_s, work->ended_s);
      first_backup_s = std::min(first_backup_s, work->sent_s);
      continue;
    } else {
      // A backup can also be sent at the very moment at which the chunk ends.
      const bool may_be_backup = work->sent_s == earlier.ended_s && earlier.backups < rules.dispatch->backups;
      own.returns = earlier.returns + (may_be_backup ? 0 : 1);
      law.expect(own.returns <= rules.reassign, "a chunk returns no more often than allowed", *work);
      if (earlier.end_shard > end_shard) latest[end_shard] = earlier;
      earlier.end_shard = work->first_shard;
    }
    latest[work->first_shard] = own;
    // A backup that is sent together with its chunk has the size for the other miner.
    const double cores = run.population.groups[run.population.group[work->miner]].host.cores;
    if (rules.dispatch->backups == 0)
      law.expect(static_cast<double>(work->shards) <= cores * static_cast<double>(rules.dispatch->chunk),
                 "a chunk has no more shards than allowed", *work);
  }
  if (sent < round.shards) waiting_until_s = kNoTime;
  law.expect_between(first_backup_s, waiting_until_s, kNoTime, "backups begin when no shard waits",
                     {.round = round.number});
  return waiting_until_s;
}

bool can_leave(const CheckedRun& run, const Assignment& last) {
  return run.outages.empty() ? !run.config.faults.churn.empty()
                             : run.outages[last.miner].away.first_s(last.sent_s) != kNoTime;
}

// Probes are not in the history, but they take time. A miner that has delivered a chunk is fast enough for another one
// of that size, so the round must not give up shards without waiting for its probes.
void check_overdue_miners(const CheckedRun& run, const CheckedRound& round, const Chunks& chunks,
                          double waiting_until_s, const LawCheck& law) {
  struct Miner {
    const Assignment* last = nullptr;
    std::uint64_t missed = 0, largest_delivered = 0;
  };
  std::map<std::uint32_t, Miner> miners;
  for (const Assignment* work : chunks) {
    Miner& own = miners[work->miner];
    law.expect(own.missed < patience_of(run), "a miner that misses too many chunks gets no more", *work);
    if (own.missed > 0 && run.is_simulated && !can_leave(run, *own.last))
      law.expect(not_after(own.last->ended_s + 2 * run.population.latency_s[work->miner], work->sent_s),
                 "an overdue miner gets a chunk only after a probe", *work, own.last->ended_s);
    own.last = work;
    own.missed = work->arrived_s == kNoTime ? own.missed + 1 : 0;
    if (own.missed == 0) own.largest_delivered = std::max(own.largest_delivered, work->shards);
  }
  // The shards of other tasks can differ in size.
  if (waiting_until_s != kNoTime || run.config.task.options_as<tasks::SyntheticTask::Options>() == nullptr) return;
  for (const auto& [miner, own] : miners)
    if (own.missed > 0 && own.missed < patience_of(run) && own.last->shards <= own.largest_delivered &&
        !can_leave(run, *own.last))
      law.expect(not_after(own.last->ended_s + patience_of(run) * run.deadline_s, round.virtual_time_s),
                 "an overdue miner is probed while shards wait", *own.last, round.virtual_time_s);
}

void check_turns(const CheckedRun& run, const Chunks& chunks, double waiting_until_s, const LawCheck& law) {
  const bool steals = run.config.protocol.dispatch->steal;
  const auto check_pause = [&](const Assignment& last, double next_s) {
    // Shards that are never sent have lost their miner, so that everybody may take them in the end.
    const bool may_take_any = steals || (waiting_until_s == kNoTime && next_s == kNoTime);
    if (may_take_any && last.arrived_s < waiting_until_s && !can_leave(run, last))
      law.expect(same_time(next_s, last.arrived_s), "a free miner gets the shards that wait", last, waiting_until_s);
  };
  std::map<std::uint32_t, const Assignment*> last_of;
  for (const Assignment* work : chunks) {
    const Assignment*& last = last_of[work->miner];
    if (last != nullptr) {
      law.expect(not_after(last->ended_s, work->sent_s), "a miner gets a chunk only after its response or deadline",
                 *work, last->ended_s);
      check_pause(*last, work->sent_s);
    }
    last = work;
  }
  for (const auto& [miner, last] : last_of) check_pause(*last, kNoTime);
}

}  // namespace

double longest_probing_s(const CheckedRun& run, const CheckedRound& round) {
  const bool probes = run.is_dispatched && run.config.protocol.dispatch->probe;
  return probes && round.lost_shards > 0 && run.deadline_s != kNoTime ? patience_of(run) * run.deadline_s : 0;
}

double end_of_chunks_s(const CheckedRun& run, const CheckedRound& round) {
  if (!run.config.protocol.verification) return kNoTime;
  const FirstResponses first{round};
  double end_s = 0;
  for (const HistoryRow& row : round.rows)
    if (row.sent_s < first.of(row) || row.sent_s < end_s) end_s = std::max(end_s, row.ended_s);
  return end_s;
}

void check_chunks(const CheckedRun& run, const CheckedRound& round, const LawCheck& law) {
  Chunks chunks = round.waits.front().assignments;
  std::ranges::stable_sort(chunks, {}, [](const Assignment* work) { return std::tuple{work->sent_s, -work->ended_s}; });
  check_ends_of_chunks(run, round, law);
  const double waiting_until_s = check_repeated_chunks(run, round, chunks, law);
  check_turns(run, chunks, waiting_until_s, law);
  check_overdue_miners(run, round, chunks, waiting_until_s, law);
}

}  // namespace stakemine::stress::checker

// SPDX-License-Identifier: Apache-2.0
// Law 4 for /protocol/dispatch: each chunk has its own wait, and is repeated no more often than the rules allow.
#include "stress/checker/chunks.hpp"

#include <tuple>
#include <utility>

namespace stakemine::stress::checker {
namespace {

constexpr std::string_view kBackupsComeLast = "backups begin when no shard waits";

bool has_arrived(const HistoryRow& row) {
  return row.arrived_s != kNoTime;
}

// A chunk can end at the moment at which it is sent, and be sent again at once.
void sort_by_sending(Chunks& chunks) {
  std::ranges::stable_sort(chunks, {}, [](const Assignment* work) {
    return std::tuple{work->sent_s, work->ended_s > work->sent_s, -work->ended_s};
  });
}

std::map<std::uint32_t, ChunkEnds> ends_by_miner(Chunks chunks) {
  std::ranges::sort(chunks, {}, &Assignment::ended_s);
  std::map<std::uint32_t, ChunkEnds> ends;
  for (const Assignment* work : chunks) {
    ChunkEnds& of_miner = ends[work->miner];
    (has_arrived(*work) ? of_miner.results_s : of_miner.failures_s).push_back(work->ended_s);
    if (!has_arrived(*work) && work->outcome != Outcome::down)
      of_miner.first_miss_s = std::min(of_miner.first_miss_s, work->ended_s);
  }
  return ends;
}

// The deadline of a prefetched chunk begins when the one before it ends. The history does not show which that is.
double latest_deadline_s(const ChunkRound& chunks, const Assignment& work) {
  double start_s = work.timed_from_s;
  if (chunks.rules.prefetch > 0) {
    const std::set<double>& ends_s = chunks.ends_s.at(work.miner);
    if (const auto end = ends_s.find(work.ended_s); end != ends_s.begin()) start_s = std::max(start_s, *std::prev(end));
  }
  return std::min(start_s + chunks.run.deadline_s,
                  work.timed_from_s + (1 + chunks.rules.prefetch) * chunks.run.deadline_s);
}

void check_end_of_chunk(const ChunkRound& chunks, const Assignment& work, const LawCheck& law) {
  const CheckedRun& run = chunks.run;
  const double deadline_s = latest_deadline_s(chunks, work);
  // A response that finds no leader stays open until the leader is given up.
  const bool finds_no_leader = work.done_s != kNoTime && chunks.round.leader_may_fail_s <= deadline_s;
  if (run.is_simulated && !finds_no_leader && !run.has_heartbeats)
    law.expect(not_after(work.ended_s, deadline_s), "a chunk ends by its deadline", work, deadline_s);
  if (work.arrived_s != kNoTime) {
    law.expect(same_time(work.ended_s, work.arrived_s), "a chunk ends with its response", work);
  } else if (!outlives_leader(chunks.round, work)) {
    const double chunks_end_s = chunks.round.waits.front().ended_s;
    const double served_s = work.ended_s > chunks_end_s
                                ? chunks.first_check.of(work)
                                : std::max(chunks_end_s, std::min(chunks.first.of(work), chunks.quorum_s));
    law.expect(chunks.is_overdue(work) || is_known_to_be_down(run, work) || not_after(served_s, work.ended_s),
               "a chunk is given up only at its deadline, with its miner, or with the wait", work, deadline_s);
  }
}

void check_outcome_of_chunk(const ChunkRound& chunks, const Assignment& work, const LawCheck& law) {
  const double first_s = chunks.first.of(work);
  if (was_taken(work)) {
    law.expect(not_after(work.arrived_s, chunks.quorum_s), "no chunk counts after the quorum", work, chunks.quorum_s);
    if (chunks.run.config.protocol.replication.copies == 1)
      law.expect(work.arrived_s == first_s, "the first response counts", work, first_s);
  } else if (work.outcome == Outcome::not_needed) {
    law.expect(not_after(std::min(first_s, chunks.quorum_s), work.ended_s), "a chunk is needed until a copy arrives",
               work, first_s);
    // Only a piece of a larger chunk is replaced after its arrival.
    const double taken_s = chunks.first_taken.of(work);
    const bool may_be_piece = chunks.run.has_sized_chunks && chunks.backups() > 0;
    if (has_arrived(work))
      law.expect(not_after(std::min(taken_s, chunks.quorum_s),
                           may_be_piece ? chunks.round.waits.front().ended_s : work.ended_s),
                 "a result is needed unless another one counts for its shards", work, taken_s);
  } else {
    law.expect(work.arrived_s == kNoTime, "a chunk that arrives in time is taken", work);
  }
  if (work.outcome == Outcome::late && work.arrived_s == kNoTime)  // A leader may also drop a chunk that has arrived.
    law.expect(not_after(work.ended_s, first_s), "a chunk is not late after a copy has arrived", work, first_s);
}

/// Follows the copies of each shard in the order of sending.
class Attempts {
 public:
  Attempts(const ChunkRound& chunks, const LawCheck& law)
      : chunks_(chunks), rules_(chunks.run.config.protocol), law_(law), latest_(chunks.spans.size()) {}

  /// Returns how many of its shards are sent for the first time.
  std::uint64_t add(const Assignment& work) {
    is_free_ = chunks_.may_spare_retry(work);
    std::uint64_t fresh = 0;
    for (const std::size_t span : chunks_.spans.of(work)) {
      if (!latest_[span]) fresh += chunks_.spans.shards(span);
      add_attempt(work, latest_[span]);
      if (chunks_.run.has_heartbeats && !has_arrived(work)) latest_[span]->failed_s.push_back(work.ended_s);
    }
    // A copy that is sent together with its chunk has the size for the other miner.
    const double most = chunks_.run.cores_of_assignment(work.miner) * static_cast<double>(chunks_.rules.chunk);
    if (backups() + replicas() == 0 && !chunks_.run.has_sized_chunks)
      law_.expect(static_cast<double>(work.shards) <= most, "a chunk has no more shards than allowed", work, most);
    return fresh;
  }
  [[nodiscard]] const Chunks& sent_backups() const { return sent_backups_; }

 private:
  struct Attempt {
    std::uint64_t sendings = 0, returns = 0, copies = 0;
    double ended_s = 0;
    bool is_free = false;            // It may have returned without using a retry.
    std::vector<double> failed_s{};  // With heartbeats, a copy that has failed may be replaced.
  };

  [[nodiscard]] std::uint64_t replicas() const { return rules_.replication.copies - 1; }
  [[nodiscard]] std::uint64_t backups() const { return chunks_.backups(); }
  [[nodiscard]] std::uint64_t backups_at(double time_s, const Attempt& attempt) const {
    const auto failed = std::ranges::count_if(attempt.failed_s, [&](double ended_s) { return ended_s <= time_s; });
    return backups() + (backups() == 0 || rules_.reassign == 0 ? 0 : static_cast<std::uint64_t>(failed));
  }

  void add_attempt(const Assignment& work, std::optional<Attempt>& earlier) {
    if (earlier && work.sent_s < earlier->ended_s) {
      add_copy(work, *earlier);
      return;
    }
    Attempt attempt{.ended_s = work.ended_s, .is_free = is_free_};
    if (earlier) {
      attempt.sendings = earlier->sendings + (earlier->is_free ? 0 : 1);
      // A backup can also be sent at the very moment at which the chunk ends, and a replica later still.
      const bool may_be_copy =
          replicas() > 0 || (work.sent_s == earlier->ended_s && earlier->copies < backups_at(work.sent_s, *earlier));
      attempt.returns = earlier->returns + (may_be_copy || earlier->is_free ? 0 : 1);
      law_.expect(
          attempt.returns <= rules_.reassign && attempt.sendings < (1 + rules_.reassign) * (1 + replicas() + backups()),
          "a chunk returns no more often than allowed", work);
    }
    earlier = attempt;
  }

  void add_copy(const Assignment& work, Attempt& earlier) {
    ++earlier.copies;
    earlier.ended_s = std::max(earlier.ended_s, work.ended_s);
    earlier.is_free = earlier.is_free || is_free_;
    // A prefetched replica that returns is sent again.
    if (replicas() > 0 && earlier.is_free) return;
    law_.expect(earlier.copies <= replicas() + backups_at(work.sent_s, earlier),
                "a chunk has no more backups than allowed", work);
    if (earlier.copies > replicas()) sent_backups_.push_back(&work);
  }

  const ChunkRound& chunks_;
  const protocol::ProtocolConfig& rules_;
  const LawCheck& law_;
  std::vector<std::optional<Attempt>> latest_;  // [spans]
  Chunks sent_backups_;
  bool is_free_ = false;  // of the chunk that is being added
};

// A request that is routed without stealing waits for its own miner, whatever the others do.
void check_backups_of_service(const ChunkRound& chunks, const Chunks& backups, const LawCheck& law) {
  if (!chunks.rules.steal) return;
  std::vector<Periods::Period> periods;
  for (const Chunks& attempts : chunks.of_spans) {
    if (attempts.empty()) continue;
    const double arrival_s = chunks.arrival_s(*attempts.front());
    const double from_s = arrival_s + slack_s(arrival_s);
    if (from_s < attempts.front()->sent_s) periods.push_back({from_s, attempts.front()->sent_s});
  }
  const Periods waiting{std::move(periods)};
  for (const Assignment* work : backups)
    law.expect(waiting.first_s(work->sent_s) > work->sent_s, kBackupsComeLast, *work);
}

}  // namespace

ChunkRound::ChunkRound(const CheckedRun& its_run, const CheckedRound& its_round)
    : run(its_run),
      round(its_round),
      rules(*run.config.protocol.dispatch),
      spans(run, round),
      first(round, spans, has_arrived),
      first_taken(round, spans, was_taken),
      first_check(
          round, spans,
          [this](const HistoryRow& row) { return was_taken(row) && row.arrived_s > round.waits.front().ended_s; }),
      first_work(round.waits.front().assignments),
      of_spans(spans.size()) {
  const bool pushes_requests = !round.arrivals_s.empty() && !rules.steal && rules.prefetch == 0;
  if (pushes_requests) rules.prefetch = static_cast<std::uint32_t>(round.arrivals_s.size());
  const protocol::ProtocolConfig& protocol = run.config.protocol;
  const double share = protocol.quorum.value_or(1 / (1 + protocol.over_provisioning));
  const double needed = std::ceil(share * static_cast<double>(round.shards) - 1e-9);
  std::set<std::size_t> arrived;
  for (const Assignment* work : first_work) {  // They are still in the order of arrival.
    if (!has_arrived(*work)) continue;
    for (const std::size_t span : spans.of(*work))
      if (arrived.insert(span).second) delivered += static_cast<double>(spans.shards(span));
    if (share < 1 && delivered >= needed) quorum_s = std::min(quorum_s, work->arrived_s);
  }
  ends_of_miners = ends_by_miner(first_work);
  sort_by_sending(first_work);
  for (const Assignment* work : first_work)
    for (const std::size_t span : spans.of(*work)) of_spans[span].push_back(work);
  for (const Wait& wait : round.waits)
    for (const Assignment* work : wait.assignments) of_miners[work->miner].push_back(work);
  for (auto& [miner, miner_chunks] : of_miners) sort_by_sending(miner_chunks);
  if (rules.prefetch > 0)
    for (const HistoryRow& row : round.rows) ends_s[row.miner].insert(row.ended_s);
}

bool ChunkRound::is_overdue(const Assignment& work) const {
  if (work.arrived_s != kNoTime || run.deadline_s == kNoTime) return false;
  // A chunk may join its miner's set-up at the very moment at which that is given up.
  const auto ends_with_setup = [&](const Assignment* other) {
    return is_held(*other) && other->ended_s == work.ended_s;
  };
  if (work.ended_s == work.sent_s && std::ranges::any_of(of_miners.at(work.miner), ends_with_setup)) return true;
  if (run.has_heartbeats && !is_held(work))
    return may_end_in_silence(run, work) &&
           (rules.prefetch > 0 || not_after(work.timed_from_s + run.deadline_s, work.ended_s));
  const auto begins_deadline = [&](double start_s) {
    return run.is_simulated ? same_time(start_s + run.deadline_s, work.ended_s)
                            : not_after(start_s + run.deadline_s, work.ended_s);
  };
  if (rules.prefetch == 0) return begins_deadline(work.timed_from_s);
  return std::ranges::any_of(of_miners.at(work.miner), [&](const Assignment* other) {
    return begins_deadline(other->timed_from_s) || begins_deadline(other->ended_s);
  });
}

// If two chunks were sent together, the older one begins first, unless faults change their order.
Known ChunkRound::is_oldest(const Assignment& work) const {
  if (rules.prefetch == 0) return Known::yes;
  const bool has_one_worker = run.workers_of(work.miner) == 1;
  const bool keeps_order =
      has_one_worker && run.is_simulated && !run.config.faults.concern_messages() && !run.has_jitter;
  Known known = Known::yes;
  for (const Assignment* other : of_miners.at(work.miner)) {
    if (other->sent_s > work.sent_s) break;
    if (other == &work || other->ended_s < work.ended_s) continue;
    if (has_one_worker && other->sent_s < work.sent_s && other->arrived_s > work.ended_s) return Known::no;
    if (!keeps_order || other->began_s <= work.began_s) known = Known::maybe;
  }
  return known;
}

// A result at that very time may have come after the failures.
std::size_t ChunkRound::failures_in_a_row(std::uint32_t miner, double time_s) const {
  const auto found = ends_of_miners.find(miner);
  if (found == ends_of_miners.end()) return 0;
  const ChunkEnds& ends = found->second;
  const auto next = std::ranges::lower_bound(ends.results_s, time_s);
  const double since_s = next == ends.results_s.begin() ? 0 : *std::prev(next);
  return static_cast<std::size_t>(std::ranges::upper_bound(ends.failures_s, time_s) -
                                  std::ranges::lower_bound(ends.failures_s, since_s));
}

bool ChunkRound::is_in_crash_loop(std::uint32_t miner, double time_s) const {
  constexpr std::size_t kManyFailures = 30;
  return !rules.plain_retries && failures_in_a_row(miner, time_s) >= kManyFailures;
}

bool ChunkRound::may_steal(std::uint32_t miner) const {
  const auto& reputation = run.config.protocol.reputation;
  const bool weighs = reputation && std::ranges::count(reputation->applies_to, protocol::AppliesTo::allocation) > 0;
  return !weighs || run.first_rejection[miner] >= round.number;
}

void check_ends_of_chunks(const ChunkRound& chunks, const LawCheck& law) {
  for (const auto& [miner, miner_chunks] : chunks.of_miners)
    for (const Assignment* work : miner_chunks) check_end_of_chunk(chunks, *work, law);
  double needed_until_s = 0;
  for (const Assignment* work : chunks.first_work) {
    check_outcome_of_chunk(chunks, *work, law);
    needed_until_s = std::max(needed_until_s, std::min({work->ended_s, chunks.first.of(*work), chunks.quorum_s}));
  }
  // Otherwise it may have waited for the miner of a spare copy, to give it shards that were left.
  const bool is_served = chunks.delivered >= static_cast<double>(chunks.round.shards) || chunks.quorum_s != kNoTime;
  if (is_served && chunks.run.is_simulated)
    law.expect_between(chunks.round.waits.front().ended_s, needed_until_s, needed_until_s,
                       "nobody waits for spare copies", {.round = chunks.round.number});
}

double check_repeated_chunks(const ChunkRound& chunks, const LawCheck& law) {
  Attempts attempts{chunks, law};
  double waiting_until_s = 0;
  std::uint64_t sent = 0;
  for (const Assignment* work : chunks.first_work) {
    const std::uint64_t fresh = attempts.add(*work);
    sent += fresh;
    if (fresh > 0) waiting_until_s = work->sent_s;
  }
  if (sent < chunks.round.shards) waiting_until_s = kNoTime;
  const Chunks& backups = attempts.sent_backups();
  if (!chunks.round.arrivals_s.empty()) {
    check_backups_of_service(chunks, backups, law);
  } else if (!backups.empty()) {
    law.expect(not_after(waiting_until_s, backups.front()->sent_s), kBackupsComeLast, *backups.front(),
               waiting_until_s);
  }
  return waiting_until_s;
}

double end_of_chunks_s(const CheckedRun& run, const CheckedRound& round) {
  if (!run.config.protocol.verification) return kNoTime;
  const ShardSpans spans{run, round};
  const FirstResponses first{round, spans, has_arrived};
  double end_s = 0;
  for (const HistoryRow& row : round.rows)
    if (row.sent_s < first.of(row) || row.sent_s < end_s) end_s = std::max(end_s, row.ended_s);
  return end_s;
}

void check_chunks(const CheckedRun& run, const CheckedRound& round, const LawCheck& law) {
  const ChunkRound chunks{run, round};
  check_ends_of_chunks(chunks, law);
  check_limits_of_chunks(chunks, law);
  check_retries(chunks, law);
  check_returns(chunks, law);
  check_turns(chunks, check_repeated_chunks(chunks, law), law);
}

}  // namespace stakemine::stress::checker

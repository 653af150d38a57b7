// SPDX-License-Identifier: Apache-2.0
// Law 5: each shard of a round enters the aggregate once, or is reported.
#include "stress/checker/checked_run.hpp"

#include <utility>

namespace stakemine::stress::checker {
namespace {

struct ShardCount {
  double with_copies = 0, distinct = 0;
};

ShardCount count_shards(const CheckedRun& run, const CheckedRound& round, bool (*is_wanted)(const HistoryRow&)) {
  std::vector<std::pair<std::uint64_t, std::uint64_t>> ranges;
  const std::uint64_t wraps_at = run.costs.may_wrap() ? run.costs.shards() : UINT64_MAX;
  for (const HistoryRow& row : round.rows) {
    if (!is_wanted(row)) continue;
    const std::uint64_t end = row.first_shard + row.shards;
    ranges.emplace_back(std::min(row.first_shard, wraps_at), std::min(end, wraps_at));
    if (end > wraps_at) ranges.emplace_back(0, end - wraps_at);
  }
  std::ranges::sort(ranges);
  ShardCount count;
  std::uint64_t reached = 0;
  for (const auto& [first, end] : ranges) {
    count.with_copies += static_cast<double>(end - first);
    count.distinct += static_cast<double>(std::max(end, reached) - std::max(first, reached));
    reached = std::max(reached, end);
  }
  return count;
}

bool passes_work_on(const CheckedRun& run) {
  return run.is_asynchronous && (run.config.protocol.reassign > 0 || run.most_copies > 1);
}

// The history does not show which assignment repeats which. But a lost shard has failed at least once, and each miner
// holds at most five pieces of work that have failed and are still open.
void check_repeated_work(const CheckedRun& run, const LawCheck& law) {
  double failed = 0, taken = 0, rejected = 0, lost = 0, largest = 0;
  for (const HistoryRow& row : run.rows) {
    const auto shards = static_cast<double>(row.shards);
    largest = std::max(largest, shards);
    if (row.outcome != Outcome::not_needed) (was_taken(row) ? taken : failed) += shards;
    if (row.outcome == Outcome::rejected) rejected += shards;
  }
  for (const CheckedRound& round : run.rounds) lost += static_cast<double>(round.lost_shards);
  const double open = 5 * largest * static_cast<double>(run.population.size());
  const double attempts = run.most_copies + static_cast<double>(run.config.protocol.reassign);
  law.expect_between(lost, (failed - (attempts - 1) * (taken + open)) / attempts, failed + rejected,
                     "lost_shards are those that no attempt has delivered", {});
}

}  // namespace

void check_shards(const CheckedRun& run, const LawCheck& law) {
  if (passes_work_on(run)) check_repeated_work(run, law);
  for (const CheckedRound& round : run.rounds) {
    const LawCheck::RowLocation location{.round = round.number};
    const auto shards = static_cast<double>(round.shards), lost = static_cast<double>(round.lost_shards);
    const ShardCount counted =
        count_shards(run, round, [](const HistoryRow& row) { return row.outcome == Outcome::counted; });
    const ShardCount taken =
        count_shards(run, round, [](const HistoryRow& row) { return was_taken(row) && !row.is_dropped; });
    if (run.is_asynchronous) {
      const double needed = count_shards(run, round, [](const HistoryRow& row) {
                              return row.outcome != Outcome::not_needed;
                            }).with_copies;
      law.expect_between(shards, counted.with_copies / run.most_copies, taken.with_copies,
                         "a round has the shards of its buffer", location);
      if (!passes_work_on(run))
        law.expect_between(lost, needed - taken.with_copies, needed - counted.with_copies,
                           "lost_shards are those that timed out", location);
      continue;
    }
    const double assigned = count_shards(run, round, [](const HistoryRow&) { return true; }).distinct;
    // Chunks stay in their queues if no miner is left for them; check_chunks() tests that none was.
    // Nothing is sent without miners or without a leader; check_outages() tests that.
    const bool may_be_unsent =
        run.is_dispatched || (round.rows.empty() && (round.is_void || !run.config.faults.churn.empty()));
    law.expect_between(assigned, may_be_unsent ? 0 : shards, shards, "each shard of a round is in the history",
                       location);
    const double all = may_be_unsent ? shards : assigned;
    // The copies of a result stay counted if its sum is missing.
    const double without_sum =
        run.has_sums && run.most_copies > 1
            ? count_shards(run, round, [](const HistoryRow& row) { return row.is_dropped; }).distinct
            : 0;
    // So do the spare replicas of an update that is not finite.
    const double with_invalid_first =
        run.config.protocol.replication.copies > 1
            ? count_shards(run, round, [](const HistoryRow& row) { return row.outcome == Outcome::rejected; }).distinct
            : 0;
    const double uncounted = all - counted.distinct;
    law.expect_between(lost, std::max(uncounted, without_sum), uncounted + without_sum + with_invalid_first,
                       "lost_shards are those without a counted update", location);
    if (round.is_void) law.expect_between(shards - lost, 0, 0, "a void round loses all its shards", location);
    law.expect_between(counted.with_copies, counted.distinct,
                       counted.distinct * run.most_copies * run.config.protocol.replication.copies,
                       "no shard counts more often than it has copies", location);
  }
}

}  // namespace stakemine::stress::checker

// SPDX-License-Identifier: Apache-2.0
// Law 5: each shard of a round enters the aggregate once, or is reported.
#include "stress/checker/checked_run.hpp"

#include <utility>

namespace stakemine::stress::checker {
namespace {

struct ShardCount {
  double with_copies = 0, distinct = 0;
};

ShardCount count_shards(const CheckedRound& round, bool (*is_wanted)(const HistoryRow&)) {
  std::vector<std::pair<std::uint64_t, std::uint64_t>> ranges;
  for (const HistoryRow& row : round.rows)
    if (is_wanted(row)) ranges.emplace_back(row.first_shard, row.first_shard + row.shards);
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

}  // namespace

// An update that is not finite is reported in the column "rejected", so rejected shards may or may not be lost ones.
void check_shards(const CheckedRun& run, const LawCheck& law) {
  for (const CheckedRound& round : run.rounds) {
    const LawCheck::Place place{.round = round.number};
    const auto shards = static_cast<double>(round.shards), lost = static_cast<double>(round.lost_shards);
    const ShardCount counted =
        count_shards(round, [](const HistoryRow& row) { return row.outcome == Outcome::counted; });
    const ShardCount taken = count_shards(round, was_taken);
    if (run.is_asynchronous) {
      const double needed =
          count_shards(round, [](const HistoryRow& row) { return row.outcome != Outcome::not_needed; }).with_copies;
      law.expect_between(shards, counted.with_copies / run.most_copies, taken.with_copies,
                         "a round has the shards of its buffer", place);
      law.expect_between(lost, needed - taken.with_copies, needed - counted.with_copies,
                         "lost_shards are those that timed out", place);
      continue;
    }
    const double assigned = count_shards(round, [](const HistoryRow&) { return true; }).distinct;
    // Chunks stay in their queues if no miner is left for them; check_chunks() tests that none was.
    law.expect_between(assigned, run.is_dispatched ? 0 : shards, shards, "each shard of a round is in the history",
                       place);
    const double all = run.is_dispatched ? shards : assigned;
    law.expect_between(lost, all - taken.distinct, all - counted.distinct,
                       "lost_shards are those without a counted update", place);
    if (run.config.protocol.verification) continue;
    law.expect_between(counted.with_copies, counted.distinct, counted.distinct * run.config.protocol.replication.copies,
                       "no shard counts more often than it has copies", place);
  }
}

}  // namespace stakemine::stress::checker

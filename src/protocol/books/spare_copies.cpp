// SPDX-License-Identifier: Apache-2.0
#include "protocol/books/spare_copies.hpp"

#include "protocol/checks/recomputation.hpp"

#include <algorithm>
#include <set>
#include <vector>

namespace stakemine::protocol {
namespace {

// Records an offence for each miner with an invalid spare copy. A miner gets at most one such offence in a round, so it
// is skipped if one of its chosen updates is invalid too: the aggregation will find that one.
void note_invalid_copies(RunParts& parts, RoundState& round, std::span<const std::size_t> chosen) {
  const auto is_invalid = [&](std::size_t update) { return !is_valid_update(round.updates.row(update)); };
  // Collect the miners of all invalid updates, and then drop those whose chosen update is invalid.
  std::set<MinerIndex> offenders;
  for (std::size_t update = 0; update < round.plan.size(); ++update)
    if (is_invalid(update)) offenders.insert(round.plan.miner[update]);
  if (offenders.empty()) return;
  for (const std::size_t update : chosen)
    if (is_invalid(update)) offenders.erase(round.plan.miner[update]);
  for (const MinerIndex miner : offenders)
    round.offences.push_back({.kind = RoundOffence::Kind::invalid_update, .holder = miner});

  // Reject the invalid copies in the book.
  for (std::size_t update = 0; update < round.plan.size(); ++update) {
    const bool is_rejected = offenders.contains(round.plan.miner[update]) && is_invalid(update);
    if (is_rejected) parts.book.revise(round, update, {.outcome = WorkOutcome::rejected});
  }
}

// Merges the copies of each miner into one update.
DeliveredCopies merge_copies(const RunParts& parts, const RoundState& round) {
  DeliveredCopies copies{round.plan, round.updates};
  parts.aggregator.merge_miners(copies.plan, copies.updates);
  // A merged range is as long as all of its miner's ranges together, so it may reach beyond the last shard. Shorten and
  // shift it until it fits.
  for (ShardRange& range : copies.plan.shards) {
    range.count = std::min(range.count, parts.workload.shards());
    range.first = std::min(range.first, parts.workload.shards() - range.count);
  }
  return copies;
}

}  // namespace

void remove_spare_copies(RunParts& parts, RoundState& round, std::span<const std::size_t> chosen) {
  note_invalid_copies(parts, round, chosen);
  // Keep all copies aside if validators rate them, or if the reward rule reads single updates.
  const bool is_rated = parts.setup.consensus != nullptr && parts.setup.consensus->ratings();
  if (is_rated || parts.setup.payroll.rule->needs_single_updates()) round.copies.emplace(merge_copies(parts, round));
  keep_updates(round.plan, round.updates, chosen);
}

}  // namespace stakemine::protocol

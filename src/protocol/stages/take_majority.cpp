// SPDX-License-Identifier: Apache-2.0
#include "protocol/stages/take_majority.hpp"

#include "protocol/books/spare_copies.hpp"
#include "protocol/checks/recomputation.hpp"
#include "protocol/grouped_updates.hpp"
#include "protocol/shared_metrics.hpp"

#include <algorithm>

namespace stakemine::protocol {
namespace {

// Calls `visit` for each range of shards, with the updates that have arrived for it.
template <class Visit>
void for_each_range_of_shards(const WorkPlan& plan, const Visit& visit) {
  const auto first_shard = [&](std::size_t update) { return plan.shards[update].first; };
  for_each_group(plan.size(), first_shard, visit);
}

// Returns the one of a range's copies that is in the ascending list `accepted`, if there is one.
std::optional<std::size_t> accepted_copy_among(std::span<const std::size_t> copies,
                                               std::span<const std::size_t> accepted) {
  for (const std::size_t update : copies)
    if (std::ranges::binary_search(accepted, update)) return update;
  return std::nullopt;
}

}  // namespace

std::vector<std::size_t> majority_copies(const WorkPlan& plan, const UpdateComparison& comparison,
                                         std::uint32_t copies) {
  std::vector<std::size_t> accepted;
  for_each_range_of_shards(plan, [&](std::span<const std::size_t> arrived) {
    for (const std::size_t update : arrived) {
      const auto agrees = [&](std::size_t other) { return comparison.agree(update, other); };
      const auto votes = std::ranges::count_if(arrived, agrees);
      if (2 * votes > copies) {
        accepted.push_back(update);
        break;
      }
    }
  });
  std::ranges::sort(accepted);
  return accepted;
}

std::optional<Request> TakeMajority::begin(RoundState& round, engine::Context&) {
  const UpdateComparison comparison{round, parts_.population};
  const auto accepted = majority_copies(round.plan, comparison, parts_.setup.protocol.replication.copies);
  if (parts_.workload.can_recompute()) count_wrong_copies(round, accepted);
  // Note the cause in advance. It is reported only if no update is left in the end.
  if (round.plan.size() > 0) round.why_no_update = "no majority of copies agreed";

  // Reject each copy that differs from its range's majority, and all copies of a range that has none.
  for_each_range_of_shards(round.plan, [&](std::span<const std::size_t> arrived) {
    const std::optional<std::size_t> winner = accepted_copy_among(arrived, accepted);
    for (const std::size_t update : arrived) {
      const bool agrees = winner && comparison.agree(update, *winner);
      if (!agrees) parts_.book.revise(round, update, {.outcome = WorkOutcome::rejected});
    }
  });

  remove_spare_copies(parts_, round, accepted);
  parts_.accept(round.plan);
  round.record.metrics.set(kLostShards, parts_.lost_shards(round.plan));
  return std::nullopt;
}

void TakeMajority::count_wrong_copies(RoundState& round, std::span<const std::size_t> accepted) {
  Recomputation recomputation{round, parts_.population, parts_.workload};
  const UpdateComparison comparison{round, parts_.population};
  double checked_shards = 0;
  double wrong = 0;
  double caught = 0;
  double accepted_wrong = 0;
  double right_rejected = 0;
  for_each_range_of_shards(round.plan, [&](std::span<const std::size_t> arrived) {
    const std::optional<std::size_t> winner = accepted_copy_among(arrived, accepted);
    const std::uint64_t shards = round.plan.shards[arrived.front()].count;
    if (winner) verified_.accepted_shards += static_cast<double>(shards);
    const std::size_t checks = arrived.size() - 1;  // Each copy after the first is a check.
    checked_shards += static_cast<double>(checks * shards);

    for (const std::size_t update : arrived) {
      const bool agrees = winner && comparison.agree(update, *winner);
      if (!recomputation.is_wrong(update)) {
        // Count a right copy as rejected only if a majority has outvoted it.
        if (winner && !agrees) ++right_rejected;
        continue;
      }
      ++wrong;
      if (!agrees) ++caught;
      if (winner == update) {
        ++accepted_wrong;
        verified_.wrong_shards += static_cast<double>(shards);
      }
    }
  });

  RoundRecord& record = round.record;
  record.set("checked_shards", checked_shards);
  record.set("wrong_results", wrong);
  record.set("wrong_caught", caught);
  record.set("accepted_results", static_cast<double>(accepted.size()));
  record.set("accepted_wrong", accepted_wrong);
  record.set("right_rejected", right_rejected);
}

}  // namespace stakemine::protocol

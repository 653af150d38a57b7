// SPDX-License-Identifier: Apache-2.0
#include "protocol/stages/take_majority.hpp"

#include "protocol/books/spare_copies.hpp"
#include "protocol/checks/recomputation.hpp"
#include "protocol/grouped_updates.hpp"
#include "protocol/shared_metrics.hpp"

#include <algorithm>

namespace stakemine::protocol {
namespace {

template <class Visit>
void for_each_range_of_shards(const WorkPlan& plan, const Visit& visit) {
  const auto first_shard = [&](std::size_t update) { return plan.shards[update].first; };
  for_each_group(plan.size(), first_shard, visit);
}

}  // namespace

std::vector<std::size_t> majority_copies(const WorkPlan& plan, const UpdateComparison& comparison,
                                         std::uint32_t copies) {
  std::vector<std::size_t> accepted;
  for_each_range_of_shards(plan, [&](std::span<const std::size_t> arrived) {
    const auto winner = std::ranges::find_if(arrived, [&](std::size_t update) {
      const auto agrees = [&](std::size_t other) { return comparison.agree(update, other); };
      return 2 * std::ranges::count_if(arrived, agrees) > copies;
    });
    if (winner != arrived.end()) accepted.push_back(*winner);
  });
  std::ranges::sort(accepted);
  return accepted;
}

std::optional<Request> TakeMajority::begin(RoundState& round, engine::Context&) {
  const auto accepted =
      majority_copies(round.plan, {round, parts_.population}, parts_.setup.protocol.replication.copies);
  if (parts_.workload.can_recompute()) count_wrong_copies(round, accepted);
  if (round.plan.size() > 0) round.why_no_update = "no majority of copies agreed";
  const UpdateComparison comparison{round, parts_.population};
  for_each_range_of_shards(round.plan, [&](std::span<const std::size_t> arrived) {
    const auto winner =
        std::ranges::find_if(arrived, [&](std::size_t update) { return std::ranges::binary_search(accepted, update); });
    for (const std::size_t update : arrived)
      if (winner == arrived.end() || !comparison.agree(update, *winner))
        parts_.book.revise(round, update, {.outcome = WorkOutcome::rejected});
  });
  remove_spare_copies(parts_, round, accepted);
  parts_.accept(round.plan);
  round.record.metrics.set(kLostShards, parts_.lost_shards(round.plan));
  return std::nullopt;
}

void TakeMajority::count_wrong_copies(RoundState& round, std::span<const std::size_t> accepted) {
  Recomputation recomputation{round, parts_.population, parts_.workload};
  const UpdateComparison comparison{round, parts_.population};
  double checked_shards = 0, wrong = 0, caught = 0, accepted_wrong = 0, right_rejected = 0;
  for_each_range_of_shards(round.plan, [&](std::span<const std::size_t> arrived) {
    const auto winner =
        std::ranges::find_if(arrived, [&](std::size_t update) { return std::ranges::binary_search(accepted, update); });
    const bool has_majority = winner != arrived.end();
    const auto shards = static_cast<double>(round.plan.shards[arrived.front()].count);
    if (has_majority) verified_.accepted_shards += shards;
    checked_shards += static_cast<double>((arrived.size() - 1) * round.plan.shards[arrived.front()].count);
    for (const std::size_t update : arrived) {
      const bool agrees = has_majority && comparison.agree(update, *winner);
      if (!recomputation.is_wrong(update)) {
        if (has_majority && !agrees) ++right_rejected;
        continue;
      }
      ++wrong;
      if (!agrees) ++caught;
      if (!has_majority || *winner != update) continue;
      ++accepted_wrong;
      verified_.wrong_shards += shards;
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

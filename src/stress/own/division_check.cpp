// SPDX-License-Identifier: Apache-2.0
// Compares merged results with one call of `compute` on the same shards.
#include "stress/own/round_checks.hpp"
#include "tasks/own/users_call.hpp"

namespace stakemine::stress {
namespace {

// Compares the results of the first shards, which these parts divide.
std::string difference_of_merge(const DividedRound& round, std::span<const protocol::MinerShards> parts,
                                CheckNotes& notes) {
  const auto compute = [&](const protocol::MinerShards& part) {
    notes.begin_call(round.number, part);
    return compute_part(*round.code, round.number, part);
  };
  const std::uint64_t shards = parts.back().shards.first + parts.back().shards.count;
  const tasks::ShardResult all = compute(parts.front()), once = compute({parts.back().miner, {0, shards}});
  for (const protocol::MinerShards& part : parts.subspan(1)) {
    const tasks::ShardResult next = compute(part);
    tasks::call_users("merge", round.number, &part, [&] { round.code->merge(all, next); });
  }
  const ValueDifference difference =
      ResultComparison{*round.code, round.number, {parts.begin(), parts.end()}}.compare(all, once);
  if (!difference.is_real()) return {};
  return fmt::format("{}{}, where one `compute` of shards 0 to {} gives {}", difference.found, difference.location,
                     shards - 1, difference.expected);
}

// A bisection finds a part before which the merged result is right, and with which it is wrong.
std::string first_wrong_merge(const DividedRound& round, std::span<const protocol::MinerShards> parts,
                              CheckNotes& notes) {
  std::string difference = difference_of_merge(round, parts, notes);
  if (difference.empty()) return {};
  std::size_t right = 1, wrong = parts.size();
  while (wrong - right > 1) {
    const std::size_t middle = (right + wrong) / 2;
    std::string found = difference_of_merge(round, parts.first(middle), notes);
    (found.empty() ? right : wrong) = middle;
    if (!found.empty()) difference = std::move(found);
  }
  return fmt::format("The result depends on how the shards are divided. In {}, your `merge` gives {}",
                     tasks::location_of_work(round.number, parts[wrong - 1]), difference);
}

}  // namespace

// A single miner, or equal shares, can hide a mistake. So each share is also cut into two unequal parts.
std::string find_dependence_on_division(const DividedRound& round, CheckNotes& notes) {
  if (std::string found = first_wrong_merge(round, round.parts, notes); !found.empty()) return found;
  std::vector<protocol::MinerShards> finer;
  for (const protocol::MinerShards& part : round.parts) {
    const std::uint64_t head = (part.shards.count + 2) / 3;
    finer.push_back({part.miner, {part.shards.first, head}});
    if (head < part.shards.count) finer.push_back({part.miner, {part.shards.first + head, part.shards.count - head}});
  }
  return first_wrong_merge(round, finer, notes);
}

}  // namespace stakemine::stress

// SPDX-License-Identifier: Apache-2.0
#include "protocol/stages/censor_updates.hpp"

#include <algorithm>
#include <tuple>
#include <vector>

namespace stakemine::protocol {

std::optional<Request> CensorUpdates::begin(RoundState& round, engine::Context& context) {
  if (!leadership_.round.has_leader_at(context.now())) return std::nullopt;
  const auto& misconduct = parts_.setup.validators->group_of(*leadership_.round.leader).as_leader;
  if (!misconduct || misconduct->censors.empty()) return std::nullopt;

  const Population& miners = parts_.population;
  std::vector<bool> is_censored;  // [groups]
  for (const PopulationGroup& group : miners.groups)
    is_censored.push_back(std::ranges::count(misconduct->censors, group.name) > 0);

  // Record the censored updates as late, and keep the others with their arrival times.
  std::vector<std::uint64_t> dropped_shards(miners.groups.size());
  std::vector<std::size_t> kept;
  for (std::size_t update = 0; update < round.plan.size(); ++update) {
    const std::uint32_t group = miners.group[round.plan.miner[update]];
    if (is_censored[group]) {
      dropped_shards[group] += round.plan.shards[update].count;
      parts_.book.revise(round, update, {.outcome = WorkOutcome::late});
      continue;
    }
    const std::size_t new_index = kept.size();
    if (!round.copy_arrivals.empty()) round.copy_arrivals[new_index] = round.copy_arrivals[update];
    kept.push_back(update);
  }
  if (kept.empty() && round.plan.size() > 0) round.why_no_update = "the leader censored all updates";
  if (!round.copy_arrivals.empty()) round.copy_arrivals.resize(kept.size());
  keep_updates(round.plan, round.updates, kept);

  for (std::size_t group = 0; group < dropped_shards.size(); ++group)
    if (dropped_shards[group] > 0) count_censored(miners.groups[group].name, dropped_shards[group]);
  return std::nullopt;
}

void CensorUpdates::count_censored(const std::string& group, std::uint64_t shards) {
  std::vector<CensoredWork>& totals = leadership_.totals.censored;  // sorted by leader, and then by group
  const CensoredWork wanted{.leader = *leadership_.round.leader, .group = group};
  const auto key = [](const CensoredWork& work) { return std::tie(work.leader, work.group); };
  auto entry = std::ranges::lower_bound(totals, key(wanted), {}, key);
  const bool is_listed = entry != totals.end() && key(*entry) == key(wanted);
  if (!is_listed) entry = totals.insert(entry, wanted);
  entry->shards += shards;
}

}  // namespace stakemine::protocol

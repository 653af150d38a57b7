// SPDX-License-Identifier: Apache-2.0
#include "protocol/dispatch/retry_division.hpp"

#include "stakemine/stake/uint128.hpp"

#include "core/sort_by_key.hpp"
#include "core/tie_rank.hpp"
#include "protocol/run_parts.hpp"
#include "stake/weighting/capped_share.hpp"

#include <algorithm>
#include <utility>

namespace stakemine::protocol {
namespace {

// Returns ⌈shards · allocation / allocated⌉.
std::uint64_t part_of_retry(std::uint64_t shards, std::uint64_t allocation, std::uint64_t allocated) {
  return static_cast<std::uint64_t>((stake::Uint128{allocation} * shards + allocated - 1) / allocated);
}

}  // namespace

std::uint64_t RetryDivision::allocated_shards(MinerIndex miner) const {
  return parts_.extra_work.allocated_shards(miner);
}

bool RetryDivision::retry_fits_cap(MinerIndex miner) const {
  const stake::CappedShareWeighting* const cap = stake::as_capped_share(parts_.setup.stake_weighting);
  if (cap == nullptr) return true;
  const double share = static_cast<double>(allocated_shards(miner)) / static_cast<double>(parts_.workload.shards());
  return 2 * share <= cap->maximum_share();
}

std::vector<MinerIndex> RetryDivision::rank_for_retries(Round round, const Candidates& candidates) const {
  // Begin with the miners that have responded, by descending allocation.
  const std::uint64_t tie_seed = parts_.tie_seed(RunParts::Tie::stake, round);
  std::vector<MinerIndex> miners = candidates.responsive;
  sort_by_key(miners, [tie_seed](MinerIndex miner) { return tie_rank(tie_seed, miner); });
  sort_by_descending_key(miners, [this](MinerIndex miner) { return allocated_shards(miner); });
  miners.insert(miners.end(), candidates.idle.begin(), candidates.idle.end());

  // Move the miners that would exceed the cap to the back.
  const auto fits_cap = [this](MinerIndex miner) { return retry_fits_cap(miner); };
  std::ranges::stable_partition(miners, fits_cap);
  return miners;
}

// A miner is large enough if its quota is one shard, or that of the smallest miner that has responded.
double RetryDivision::least_safe_quota(std::span<const MinerIndex> responsive) const {
  if (responsive.empty()) return 0;
  double least = 1;
  for (const MinerIndex miner : responsive) least = std::min(least, parts_.assigner.quota(miner));
  return least;
}

std::size_t RetryDivision::wanted_helpers(std::span<const MinerIndex> ranked, const RetryPlan& plan) const {
  // Each further miner costs a model and a result on the hub's link, and could fail too. So it must save notable time.
  constexpr double kNotableFactor = 1.5;
  const MinerIndex first = ranked.front();
  RetryTimes times = plan.times;
  std::size_t chosen = 0;
  std::uint64_t allocated = 0;  // to the chosen miners
  // Choose the first miners whose allocations together cover the shards, and further ones while that saves time.
  // A miner without shards may be down unnoticed, so it helps only if it is needed.
  const auto is_wanted = [&](MinerIndex miner) {
    if (allocated < plan.lost_shards) return true;
    if (parts_.assigner.shards()[miner] == 0 || !retry_fits_cap(miner)) return false;
    const std::uint64_t part = part_of_retry(plan.lost_shards, allocated_shards(first), allocated);
    const double least_s = times.expected_s(first, {.shards = 1, .results = 1});
    return times.expected_s(first, {.shards = part, .results = 1}) > kNotableFactor * least_s;
  };
  while (chosen < ranked.size() && is_wanted(ranked[chosen])) {
    allocated += allocated_shards(ranked[chosen]);
    times.add_sharer(ranked[chosen]);
    ++chosen;
  }
  return chosen;
}

void RetryDivision::give(RetryHelper& helper, std::uint64_t shards, RetryPlan& plan) const {
  while (shards > 0) {
    ShardRange& range = plan.lost.back().shards;
    const std::uint64_t offered = std::min(shards, range.count);
    const std::uint64_t taken = plan.times.shards_that_fit(helper, offered);
    if (taken == 0) return;
    plan.taken.push_back({helper.miner, parts_.extra_work.cut_front(range, taken)});
    if (range.count == 0) plan.lost.pop_back();
    plan.lost_shards -= taken;
    helper.load.shards += taken;
    ++helper.load.results;
    if (taken < offered) return;
    shards -= taken;
  }
}

RetryDivision::RetryPlan RetryDivision::share_among(std::span<const MinerIndex> miners, Record record,
                                                    RetryPlan plan) const {
  // Divide the shards in proportion to the allocations. The two counts hold only what remains for the later miners.
  std::uint64_t shards = plan.lost_shards;
  std::uint64_t allocated = 0;
  for (const MinerIndex miner : miners) allocated += allocated_shards(miner);
  std::vector<std::pair<RetryHelper, std::uint64_t>> shares;
  shares.reserve(miners.size());
  for (const MinerIndex miner : miners) {
    if (shards == 0) break;
    const RetryHelper helper{.miner = miner,
                             .allocation = allocated_shards(miner),
                             .first_response_s = parts_.extra_work.first_response_s(miner),
                             .has_failed = record == Record::has_failed};
    const std::uint64_t part = part_of_retry(shards, helper.allocation, allocated);
    shares.emplace_back(helper, part);
    plan.times.add_sharer(miner);
    shards -= part;
    allocated -= helper.allocation;
  }
  sort_by_key(shares, [](const auto& share) { return share.first.miner; });

  // Give each miner its part, and then fill the miners up with what the others could not take.
  for (auto& [helper, part] : shares) give(helper, part, plan);
  for (auto& [helper, part] : shares) give(helper, plan.lost_shards, plan);
  return plan;
}

RetryDivision::RetryPlan RetryDivision::share_among_wanted(std::span<const MinerIndex> ranked, Record record,
                                                           RetryPlan plan) const {
  if (ranked.empty() || plan.lost_shards == 0) return plan;
  const std::size_t wanted = wanted_helpers(ranked, plan);
  RetryPlan of_wanted = share_among(ranked.first(wanted), record, plan);
  if (of_wanted.lost_shards == 0 || wanted == ranked.size()) return of_wanted;
  RetryPlan of_all = share_among(ranked, record, std::move(plan));
  if (of_all.lost_shards < of_wanted.lost_shards) return of_all;
  return of_wanted;  // A shared link is the limit.
}

std::vector<LostWork> RetryDivision::divide(RoundState& round, std::vector<LostWork> lost, const Candidates& candidates,
                                            Attempt attempt) const {
  RetryPlan plan{.times = {parts_, round.number}, .lost = std::move(lost)};
  for (const LostWork& work : plan.lost) plan.lost_shards += work.shards.count;

  // Sort the miners into groups. Each group gets only what the earlier ones cannot take.
  std::vector<MinerIndex> reliable;
  std::vector<MinerIndex> unproven;  // They are idle, and may be down unnoticed. The last attempt avoids that risk.
  std::vector<MinerIndex> small;     // They are idle, and may be too slow.
  std::vector<MinerIndex> doubtful;  // They have failed, and may be down or slower than expected.
  const double safe_quota = least_safe_quota(candidates.responsive);
  for (const MinerIndex miner : rank_for_retries(round.number, candidates)) {
    const bool is_idle = !std::ranges::binary_search(candidates.responsive, miner);
    if (is_idle && parts_.assigner.quota(miner) < safe_quota) {
      small.push_back(miner);
    } else if (std::ranges::binary_search(candidates.failed, miner)) {
      doubtful.push_back(miner);
    } else if (is_idle && attempt == Attempt::last) {
      unproven.push_back(miner);
    } else {
      reliable.push_back(miner);
    }
  }
  plan = share_among_wanted(reliable, Record::reliable, std::move(plan));
  plan = share_among_wanted(unproven, Record::reliable, std::move(plan));
  if (plan.lost_shards > 0) {
    std::erase_if(small, [&](MinerIndex miner) { return !plan.times.fits(miner, {.shards = 1, .results = 1}); });
    plan = share_among_wanted(small, Record::reliable, std::move(plan));
  }
  plan = share_among_wanted(doubtful, Record::has_failed, std::move(plan));

  sort_by_key(plan.taken, [](const LostWork& work) { return work.miner; });
  round.assignments.restart(round.plan.size());
  for (const LostWork& work : plan.taken) parts_.extra_work.add_retry(round, work.miner, work.shards);
  return std::move(plan.lost);
}

}  // namespace stakemine::protocol

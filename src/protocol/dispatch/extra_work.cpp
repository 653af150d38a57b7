// SPDX-License-Identifier: Apache-2.0
#include "protocol/dispatch/extra_work.hpp"

#include "stakemine/protocol/messages.hpp"
#include "stakemine/stake/uint128.hpp"

#include "core/sort_by_key.hpp"
#include "core/tie_rank.hpp"
#include "protocol/append_update.hpp"
#include "protocol/checks/copy_dealer.hpp"
#include "protocol/run_parts.hpp"
#include "stake/weighting/capped_share.hpp"

#include <algorithm>
#include <cmath>
#include <utility>

namespace stakemine::protocol {
namespace {

// Returns ⌈shards · allocation / allocated⌉.
std::uint64_t part_of_retry(std::uint64_t shards, std::uint64_t allocation, std::uint64_t allocated) {
  return static_cast<std::uint64_t>((stake::Uint128{allocation} * shards + allocated - 1) / allocated);
}

}  // namespace

std::uint64_t largest_piece(const ProtocolConfig& protocol, const Verification* rule,
                            std::span<const std::uint64_t> stakes, std::uint64_t shards, double maximum_share) {
  constexpr double kRounding = 1 - 1e-9;  // A rounding error must not raise a whole number to the next one.
  const bool checks_pieces = checker_draw(protocol, rule, stakes.size()) == CheckerDraw::pieces;
  if (!checks_pieces) return shards;
  const auto checker_stake =
      static_cast<double>(least_stake_of_checker({stakes.begin(), stakes.end()}, rule->most_updates(), maximum_share));
  if (checker_stake == 0) return shards;
  double total_stake = 0;
  for (const std::uint64_t stake : stakes) total_stake += static_cast<double>(stake);

  // A piece is the smallest checker's share of the shards.
  double piece = kRounding * static_cast<double>(shards) * checker_stake / total_stake;
  // With chunks, a miner gets only 1 / factor of its share at a time, as under the queue "guided".
  if (protocol.dispatch) piece /= protocol.dispatch->factor.value_or(GuidedChunks::kDefaultFactor);
  return static_cast<std::uint64_t>(std::ceil(piece));
}

std::uint64_t ExtraWork::largest_piece_among(std::span<const MinerIndex> miners) const {
  if (!parts_.setup.protocol.pieces) return parts_.workload.shards();
  const stake::CappedStakes capped = parts_.capped_stakes(miners);
  std::vector<std::uint64_t> stakes;
  for (const MinerIndex miner : miners) stakes.push_back(capped[miner]);
  return largest_piece(parts_.setup.protocol, parts_.setup.verification, stakes, parts_.workload.shards(),
                       stake::cap_on_extra_work(parts_.setup.stake_weighting));
}

ShardRange ExtraWork::cut_front(ShardRange& rest, std::uint64_t most) const {
  const ShardRange piece{rest.first, std::min(most, rest.count)};
  rest.first = (rest.first + piece.count) % parts_.workload.shards();
  rest.count -= piece.count;
  return piece;
}

void ExtraWork::cut_into_pieces(RoundState& round) const {
  const std::uint64_t most = largest_piece_among(round.plan.miner);
  if (most >= parts_.workload.shards()) return;
  const WorkPlan whole = std::exchange(round.plan, {});
  round.assignments.restart(0);
  for (std::size_t update = 0; update < whole.size(); ++update) {
    ShardRange rest = whole.shards[update];
    while (rest.count > 0) {
      const ShardRange piece = cut_front(rest, most);
      add_update(round, whole.miner[update], piece);
    }
  }
  round.one_update_per_miner = round.plan.size() == whole.size();
}

void ExtraWork::add_update(RoundState& round, MinerIndex miner, ShardRange shards) const {
  const ModelCopies copies = parts_.setup.protocol.pieces ? ModelCopies::one : ModelCopies::for_each_update;
  append_update({miner, shards}, copies, parts_.workload, parts_.assigner, round.plan, round.assignments);
}

void ExtraWork::add_retry(RoundState& round, MinerIndex miner, ShardRange shards) const {
  append_update({miner, shards}, ModelCopies::one, parts_.workload, parts_.assigner, round.plan, round.assignments);
}

void ExtraWork::note_first_responses(const Assignments& asked, std::span<const VirtualTime> arrivals,
                                     VirtualTime sent) {
  response_s_.assign(parts_.population.size(), 0);
  for (std::size_t assignment = 0; assignment < arrivals.size(); ++assignment) {
    if (arrivals[assignment] == kNever) continue;
    response_s_[miner_of(asked.actor[assignment])] = seconds(arrivals[assignment] - sent);
  }
  slowest_response_s_ = std::ranges::max(response_s_);
}

std::uint64_t ExtraWork::allocated_shards(MinerIndex miner) const {
  const std::uint64_t shards = parts_.assigner.shards()[miner];
  if (shards > 0) return shards;
  return static_cast<std::uint64_t>(std::max(1.0, parts_.assigner.quota(miner)));
}

std::uint64_t ExtraWork::room_of(MinerIndex miner) const {
  const std::optional<double> deadline_s = parts_.setup.protocol.deadline_s;
  if (!deadline_s || slowest_response_s_ == 0) return parts_.workload.shards();
  // Every miner that has responded has computed its allocation within the slowest response time.
  const double allocations_in_deadline = std::max(1.0, *deadline_s / slowest_response_s_);
  const double room = static_cast<double>(allocated_shards(miner)) * allocations_in_deadline;
  return static_cast<std::uint64_t>(std::min(room, static_cast<double>(parts_.workload.shards())));
}

bool ExtraWork::retry_fits_cap(MinerIndex miner) const {
  const stake::CappedShareWeighting* const cap = stake::as_capped_share(parts_.setup.stake_weighting);
  if (cap == nullptr) return true;
  const double share = static_cast<double>(allocated_shards(miner)) / static_cast<double>(parts_.workload.shards());
  return 2 * share <= cap->maximum_share();
}

std::vector<MinerIndex> ExtraWork::rank_for_retries(Round round, const Candidates& candidates) const {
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
double ExtraWork::least_safe_quota(std::span<const MinerIndex> responsive) const {
  if (responsive.empty()) return 0;
  double least = 1;
  for (const MinerIndex miner : responsive) least = std::min(least, parts_.assigner.quota(miner));
  return least;
}

std::size_t ExtraWork::wanted_helpers(std::span<const MinerIndex> ranked, const RetryPlan& plan) const {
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

void ExtraWork::give(RetryHelper& helper, std::uint64_t shards, RetryPlan& plan) const {
  while (shards > 0) {
    ShardRange& range = plan.lost.back().shards;
    const std::uint64_t offered = std::min(shards, range.count);
    const std::uint64_t taken = plan.times.shards_that_fit(helper, offered);
    if (taken == 0) return;
    plan.taken.push_back({helper.miner, cut_front(range, taken)});
    if (range.count == 0) plan.lost.pop_back();
    plan.lost_shards -= taken;
    helper.load.shards += taken;
    ++helper.load.results;
    if (taken < offered) return;
    shards -= taken;
  }
}

ExtraWork::RetryPlan ExtraWork::share_among(std::span<const MinerIndex> miners, Record record, RetryPlan plan) const {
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
                             .first_response_s = response_s_[miner] > 0 ? response_s_[miner] : slowest_response_s_,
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

ExtraWork::RetryPlan ExtraWork::share_among_wanted(std::span<const MinerIndex> ranked, Record record,
                                                   RetryPlan plan) const {
  if (ranked.empty() || plan.lost_shards == 0) return plan;
  const std::size_t wanted = wanted_helpers(ranked, plan);
  RetryPlan of_wanted = share_among(ranked.first(wanted), record, plan);
  if (of_wanted.lost_shards == 0 || wanted == ranked.size()) return of_wanted;
  RetryPlan of_all = share_among(ranked, record, std::move(plan));
  if (of_all.lost_shards < of_wanted.lost_shards) return of_all;
  return of_wanted;  // A shared link is the limit.
}

std::vector<LostWork> ExtraWork::divide(RoundState& round, std::vector<LostWork> lost, const Candidates& candidates,
                                        Attempt attempt) const {
  RetryPlan plan{.times = {parts_, round.number}, .lost = std::move(lost)};
  for (const LostWork& work : plan.lost) plan.lost_shards += work.shards.count;

  // Sort the miners into groups. Each group gets only what the earlier ones cannot take.
  std::vector<MinerIndex> reliable;
  std::vector<MinerIndex> unproven;  // They are idle, and may be down unnoticed. The last attempt avoids that risk.
  std::vector<MinerIndex> small;     // They are idle, and may be too slow.
  std::vector<MinerIndex> doubtful;  // They have failed, and may be down or slower than expected.
  const double safe_quota = candidates.idle.empty() ? 0 : least_safe_quota(candidates.responsive);
  for (const MinerIndex miner : rank_for_retries(round.number, candidates)) {
    const bool is_idle = !candidates.idle.empty() && !std::ranges::binary_search(candidates.responsive, miner);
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
  for (const LostWork& work : plan.taken) add_retry(round, work.miner, work.shards);
  return std::move(plan.lost);
}

}  // namespace stakemine::protocol

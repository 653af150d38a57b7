// SPDX-License-Identifier: Apache-2.0
#include "protocol/dispatch/extra_work.hpp"

#include "stakemine/stake/uint128.hpp"

#include "core/sort_by_key.hpp"
#include "core/tie_rank.hpp"
#include "protocol/append_update.hpp"
#include "protocol/books/held_results.hpp"
#include "protocol/checks/copy_dealer.hpp"
#include "protocol/dispatch/shard_lengths.hpp"
#include "protocol/run_parts.hpp"
#include "stake/weighting/capped_share.hpp"

#include <algorithm>
#include <cmath>
#include <numeric>
#include <utility>

namespace stakemine::protocol {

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

void ExtraWork::note_first_responses(std::span<const VirtualTime> arrivals, VirtualTime sent) {
  slowest_response_s_ = 0;
  for (const VirtualTime arrival : arrivals)
    if (arrival != kNever) slowest_response_s_ = std::max(slowest_response_s_, seconds(arrival - sent));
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

double ExtraWork::declared_s(MinerIndex miner, const RetryLoad& load) const {
  const Workload& workload = parts_.workload;
  const Population& population = parts_.population;
  const ShardRange range{.first = 0, .count = load.shards};
  const std::uint64_t result_bytes = parts_.setup.protocol.accumulate ? kReceiptBytes : workload.update_message_bytes();
  const double transfers_s = population.transmission_s(
      miner, {.to_node = static_cast<double>(bytes_at_mean_length(workload, range)),
              .from_node = static_cast<double>(load.results) * static_cast<double>(result_bytes)});
  const double flops = flops_at_mean_length(workload, miner, range);
  const double compute_s = population.usual_compute_s({.miner = miner, .flops = flops, .shards = load.shards});
  return 2 * population.latency_s[miner] + transfers_s + compute_s;
}

bool ExtraWork::can_repeat_in_time(MinerIndex miner, std::uint64_t shards, std::uint64_t largest_range) const {
  constexpr double kShareOfDeadline = 0.8;  // The rest is a margin for shared links and slowdowns.
  const std::optional<double> deadline_s = parts_.setup.protocol.deadline_s;
  if (!deadline_s) return true;
  // The miner sends a result for each lost range of which it gets a part.
  const std::uint64_t results = (shards + largest_range - 1) / largest_range;
  return declared_s(miner, {.shards = shards, .results = results}) <= kShareOfDeadline * *deadline_s;
}

std::uint64_t ExtraWork::shards_that_fit(MinerIndex miner, const RetryLoad& before, std::uint64_t offered) const {
  constexpr double kShareOfDeadline = 0.9;  // The rest is a margin for TCP's headers and slow start.
  const std::optional<double> deadline_s = parts_.setup.protocol.deadline_s;
  if (!deadline_s) return offered;
  const auto fits = [&](std::uint64_t shards) {
    const RetryLoad load{.shards = before.shards + shards, .results = before.results + 1};
    return declared_s(miner, load) <= kShareOfDeadline * *deadline_s;
  };
  if (fits(offered)) return offered;
  // A first result may always be as large as the miner's own. Search the largest size that fits by bisection.
  std::uint64_t fitting = before.results == 0 ? std::min(offered, allocated_shards(miner)) : 0;
  std::uint64_t too_many = offered + 1;
  while (fitting + 1 < too_many) {
    const std::uint64_t middle = std::midpoint(fitting, too_many);
    if (fits(middle)) {
      fitting = middle;
    } else {
      too_many = middle;
    }
  }
  return fitting;
}

void ExtraWork::fill_share(RoundState& round, const RetryShare& share, std::vector<LostWork>& lost) const {
  const auto& [miner, shards] = share;
  RetryLoad load;
  while (load.shards < shards) {
    ShardRange& range = lost.back().shards;
    const std::uint64_t offered = std::min(shards - load.shards, range.count);
    const std::uint64_t taken = shards_that_fit(miner, load, offered);
    if (taken > 0) add_retry(round, miner, cut_front(range, taken));
    if (range.count == 0) lost.pop_back();
    if (taken < offered) return;  // One late reply would lose the whole share.
    load.shards += taken;
    ++load.results;
  }
}

bool ExtraWork::retry_fits_cap(MinerIndex miner) const {
  const stake::CappedShareWeighting* const cap = stake::as_capped_share(parts_.setup.stake_weighting);
  if (cap == nullptr) return true;
  const double share = static_cast<double>(allocated_shards(miner)) / static_cast<double>(parts_.workload.shards());
  return 2 * share <= cap->maximum_share();
}

std::vector<MinerIndex> ExtraWork::rank_for_retries(Round round, std::vector<MinerIndex> responsive,
                                                    std::span<const MinerIndex> idle) const {
  // Begin with the miners that have responded, by descending allocation.
  const std::uint64_t tie_seed = parts_.tie_seed(RunParts::Tie::stake, round);
  std::vector<MinerIndex> miners = std::move(responsive);
  sort_by_key(miners, [tie_seed](MinerIndex miner) { return tie_rank(tie_seed, miner); });
  sort_by_descending_key(miners, [this](MinerIndex miner) { return allocated_shards(miner); });

  // Append the idle miners whose quota is at least one shard, or at least that of the smallest miner that has
  // responded. A smaller one may be too slow for a single shard.
  const auto quota_of = [this](MinerIndex miner) { return parts_.assigner.quota(miner); };
  double min_quota = 0;
  if (!miners.empty()) {
    const MinerIndex smallest = std::ranges::min(miners, {}, quota_of);
    min_quota = std::min(1.0, quota_of(smallest));
  }
  for (const MinerIndex miner : idle)
    if (quota_of(miner) >= min_quota) miners.push_back(miner);

  // Move the miners that would exceed the cap to the back.
  const auto fits_cap = [this](MinerIndex miner) { return retry_fits_cap(miner); };
  std::ranges::stable_partition(miners, fits_cap);
  return miners;
}

bool ExtraWork::gains_by_dividing(MinerIndex miner, std::uint64_t shards) const {
  // Each further miner costs a model and a result on the hub's link, and could fail too. So it must save notable time.
  constexpr double kNotableFactor = 1.5;
  const double least_s = declared_s(miner, {.shards = 1, .results = 1});
  return declared_s(miner, {.shards = shards, .results = 1}) > kNotableFactor * least_s;
}

std::uint64_t ExtraWork::share_retries(std::span<const MinerIndex> ranked, std::uint64_t shards,
                                       const ShareLimit& limit, std::vector<RetryShare>& shares) const {
  std::size_t chosen = 0;
  std::uint64_t allocated = 0;  // to the chosen miners
  const auto part_of = [&](MinerIndex miner) {
    return static_cast<std::uint64_t>((stake::Uint128{allocated_shards(miner)} * shards + allocated - 1) / allocated);
  };
  // Choose the first miners whose allocations together cover the shards, and further ones while that saves time.
  // A miner without shards may be down unnoticed, so it helps only if it is needed.
  const auto is_wanted = [&](MinerIndex miner) {
    if (allocated < shards) return true;
    if (shards == 0 || parts_.assigner.shards()[miner] == 0 || !retry_fits_cap(miner)) return false;
    return gains_by_dividing(ranked.front(), part_of(ranked.front()));
  };
  while (chosen < ranked.size() && is_wanted(ranked[chosen])) {
    allocated += allocated_shards(ranked[chosen]);
    ++chosen;
  }

  // Give each of them ⌈shards · allocation / allocated⌉, as far as the limit allows. `shards` and `allocated` count
  // only what remains for this miner and the later ones.
  for (const MinerIndex miner : ranked.first(chosen)) {
    const std::uint64_t share = limit(miner, part_of(miner));
    shares.emplace_back(miner, share);
    shards -= share;
    allocated -= allocated_shards(miner);
  }
  return shards;
}

std::vector<LostWork> ExtraWork::divide(RoundState& round, std::vector<LostWork> lost,
                                        std::vector<MinerIndex> responsive, std::span<const MinerIndex> idle,
                                        std::span<const MinerIndex> failed) const {
  std::uint64_t lost_shards = 0;
  std::uint64_t largest_range = 1;
  for (const LostWork& work : lost) {
    lost_shards += work.shards.count;
    largest_range = std::max(largest_range, work.shards.count);
  }
  std::vector<MinerIndex> reliable;
  std::vector<MinerIndex> doubtful;
  for (const MinerIndex miner : rank_for_retries(round.number, std::move(responsive), idle)) {
    const bool has_failed = std::ranges::binary_search(failed, miner);
    (has_failed ? doubtful : reliable).push_back(miner);
  }

  // A miner that has failed may be down, or slower than it declares. It gets only what the others cannot take, and no
  // more than its room.
  const auto within_room = [this](MinerIndex miner, std::uint64_t part) { return std::min(part, room_of(miner)); };
  const auto within_deadline = [&](MinerIndex miner, std::uint64_t part) {
    return can_repeat_in_time(miner, part, largest_range) ? part : within_room(miner, part);
  };
  std::vector<RetryShare> shares;
  const std::uint64_t rest = share_retries(reliable, lost_shards, within_deadline, shares);
  share_retries(doubtful, rest, within_room, shares);
  std::ranges::sort(shares);

  // Fill each miner's share from the lost ranges, beginning with the last range.
  round.assignments.restart(round.plan.size());
  for (const RetryShare& share : shares) fill_share(round, share, lost);
  return lost;
}

}  // namespace stakemine::protocol

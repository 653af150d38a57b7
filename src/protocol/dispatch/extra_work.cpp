// SPDX-License-Identifier: Apache-2.0
#include "protocol/dispatch/extra_work.hpp"

#include "stakemine/protocol/messages.hpp"
#include "stakemine/stake/uint128.hpp"

#include "core/tie_rank.hpp"
#include "protocol/checks/copy_dealer.hpp"
#include "protocol/run_parts.hpp"
#include "stake/weighting/capped_share.hpp"

#include <algorithm>
#include <cmath>
#include <utility>

namespace stakemine::protocol {

std::uint64_t largest_piece(const ProtocolConfig& protocol, const Verification* rule,
                            std::span<const std::uint64_t> stakes, std::uint64_t shards) {
  constexpr double kRounding = 1 - 1e-9;
  if (checker_draw(protocol, rule, stakes.size()) != CheckerDraw::pieces) return shards;
  const auto least = static_cast<double>(least_stake_of_checker({stakes.begin(), stakes.end()}, rule->most_updates()));
  if (least == 0) return shards;
  double all = 0;
  for (const std::uint64_t stake : stakes) all += static_cast<double>(stake);
  const double factor = protocol.dispatch ? protocol.dispatch->factor.value_or(GuidedChunks::kDefaultFactor) : 1;
  return static_cast<std::uint64_t>(std::ceil(kRounding * static_cast<double>(shards) * least / all / factor));
}

std::uint64_t ExtraWork::largest_piece_among(std::span<const MinerIndex> miners) const {
  if (!parts_.setup.protocol.pieces) return parts_.workload.shards();
  const stake::CappedStakes capped = parts_.capped_stakes(miners);
  std::vector<std::uint64_t> stakes;
  for (const MinerIndex miner : miners) stakes.push_back(capped[miner]);
  return largest_piece(parts_.setup.protocol, parts_.setup.verification, stakes, parts_.workload.shards());
}

ShardRange ExtraWork::cut_front(ShardRange& rest, std::uint64_t most) const {
  const ShardRange piece{rest.first, std::min(most, rest.count)};
  rest = {(rest.first + piece.count) % parts_.workload.shards(), rest.count - piece.count};
  return piece;
}

void ExtraWork::cut_into_pieces(RoundState& round) const {
  const std::uint64_t most = largest_piece_among(round.plan.miner);
  if (most >= parts_.workload.shards()) return;
  const WorkPlan whole = std::exchange(round.plan, {});
  round.assignments.restart(0);
  for (std::size_t update = 0; update < whole.size(); ++update)
    for (ShardRange rest = whole.shards[update]; rest.count > 0;)
      add_update(round, whole.miner[update], cut_front(rest, most));
  round.one_update_per_miner = round.plan.size() == whole.size();
}

void ExtraWork::add_update(RoundState& round, MinerIndex miner, ShardRange shards) const {
  Assignments& assignments = round.assignments;
  if (assignments.size() == 0) {
    assignments.first_updates = {round.plan.size()};
    assignments.shares_model = parts_.setup.protocol.pieces;
  }
  const std::uint64_t bytes = parts_.workload.assignment_bytes(shards);
  if (assignments.size() > 0 && assignments.actor.back() == actor_of(miner)) {
    assignments.bytes.back() += bytes - (assignments.shares_model ? parts_.workload.assignment_bytes({}) : 0);
  } else {
    assignments.add(miner, bytes);
    assignments.first_updates.emplace_back();
  }
  round.plan.add(miner, shards, parts_.assigner.weight_of(miner, shards));
  assignments.first_updates.back() = round.plan.size();
}

void ExtraWork::note_first_responses(std::span<const VirtualTime> arrivals, VirtualTime sent) {
  slowest_response_s_ = 0;
  for (const VirtualTime arrival : arrivals)
    if (arrival != kNever) slowest_response_s_ = std::max(slowest_response_s_, seconds(arrival - sent));
}

std::uint64_t ExtraWork::own_shards(MinerIndex miner) const {
  const std::uint64_t shards = parts_.assigner.shards()[miner];
  return shards > 0 ? shards : static_cast<std::uint64_t>(std::max(1.0, parts_.assigner.quota(miner)));
}

std::uint64_t ExtraWork::room_of(MinerIndex miner) const {
  const std::optional<double> deadline_s = parts_.setup.protocol.deadline_s;
  if (!deadline_s || slowest_response_s_ == 0) return parts_.workload.shards();
  const double room = static_cast<double>(own_shards(miner)) * std::max(1.0, *deadline_s / slowest_response_s_);
  return static_cast<std::uint64_t>(std::min(room, static_cast<double>(parts_.workload.shards())));
}

// A retry may double a miner's work.
bool ExtraWork::retry_fits_cap(MinerIndex miner) const {
  const stake::CappedShareWeighting* const cap = stake::as_capped_share(parts_.setup.stake_weighting);
  if (cap == nullptr) return true;
  const double share = static_cast<double>(own_shards(miner)) / static_cast<double>(parts_.workload.shards());
  return 2 * share <= cap->maximum_share();
}

// The lost shards go to as few miners as possible. Each further miner could fail too, and the round would then wait for
// another deadline.
std::vector<LostWork> ExtraWork::divide(RoundState& round, std::vector<LostWork> lost,
                                        std::vector<MinerIndex> responsive, std::span<const MinerIndex> idle,
                                        std::span<const MinerIndex> failed) const {
  const auto quota_of = [this](MinerIndex miner) { return parts_.assigner.quota(miner); };
  const std::uint64_t tie_seed = parts_.tie_seed(RunParts::Tie::stake, round.number);
  std::vector<MinerIndex> miners = std::move(responsive);
  std::ranges::sort(miners, {}, [&](MinerIndex miner) {
    return std::pair{~own_shards(miner), tie_rank(tie_seed, miner)};
  });
  // An idle miner that is smaller than all who have responded may be too slow for a single shard.
  const double least = miners.empty() ? 0 : std::min(1.0, quota_of(std::ranges::min(miners, {}, quota_of)));
  for (const MinerIndex miner : idle)
    if (quota_of(miner) >= least) miners.push_back(miner);
  std::ranges::stable_partition(miners, [this](MinerIndex miner) { return retry_fits_cap(miner); });
  std::ranges::stable_partition(miners, [&](MinerIndex miner) { return !std::ranges::binary_search(failed, miner); });

  std::uint64_t shards = 0, covered = 0;
  for (const LostWork& work : lost) shards += work.shards.count;
  std::size_t needed = 0;
  while (needed < miners.size() && covered < shards) covered += own_shards(miners[needed++]);
  miners.resize(needed);

  std::vector<std::pair<MinerIndex, std::uint64_t>> parts;  // The largest miners take what rounding leaves.
  for (const MinerIndex miner : miners) {
    const auto part = static_cast<std::uint64_t>((stake::Uint128{own_shards(miner)} * shards + covered - 1) / covered);
    shards -= parts.emplace_back(miner, std::min(part, room_of(miner))).second;
    covered -= own_shards(miner);
  }
  std::ranges::sort(parts);
  round.assignments.restart(round.plan.size());
  for (auto [miner, left] : parts)
    for (; left > 0; left -= round.plan.shards.back().count) {
      add_update(round, miner, cut_front(lost.back().shards, left));
      if (lost.back().shards.count == 0) lost.pop_back();
    }
  return lost;
}

}  // namespace stakemine::protocol

// SPDX-License-Identifier: Apache-2.0
#include "protocol/dispatch/extra_work.hpp"

#include "protocol/append_update.hpp"
#include "protocol/checks/copy_dealer.hpp"
#include "protocol/messages.hpp"
#include "protocol/run_parts.hpp"
#include "stake/weighting/capped_share.hpp"

#include <algorithm>
#include <cmath>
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

void ExtraWork::note_first_responses(const Assignments& asked, std::span<const VirtualTime> arrivals,
                                     VirtualTime sent) {
  response_s_.assign(parts_.population.size(), 0);
  for (std::size_t assignment = 0; assignment < arrivals.size(); ++assignment) {
    if (arrivals[assignment] == kNever) continue;
    response_s_[miner_of(asked.actor[assignment])] = seconds(arrivals[assignment] - sent);
  }
  slowest_response_s_ = std::ranges::max(response_s_);
}

double ExtraWork::first_response_s(MinerIndex miner) const {
  return response_s_[miner] > 0 ? response_s_[miner] : slowest_response_s_;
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

}  // namespace stakemine::protocol

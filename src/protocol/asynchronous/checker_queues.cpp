// SPDX-License-Identifier: Apache-2.0
#include "protocol/asynchronous/checker_queues.hpp"

#include "stakemine/core/random.hpp"

#include <algorithm>

namespace stakemine::protocol {

std::optional<MinerIndex> CheckerQueues::draw_checker(const WorkPiece& piece, const CheckerPool& pool) {
  constexpr int kQuickAttempts = 16;
  ++draws_;
  KeyedRandom random{seed_, Purpose::asynchronous_checkers, 0, draws_};
  const auto is_eligible = [&](MinerIndex miner) {
    return std::ranges::count(piece.asked, miner) == 0 && pool.may_check(miner);
  };

  // Try rejection sampling, which nearly always succeeds in a few attempts.
  for (int attempt = 0; attempt < kQuickAttempts && !pool.working.empty(); ++attempt) {
    const MinerIndex miner = pool.working[random.below(pool.working.size())];
    if (is_eligible(miner)) return miner;
  }

  // After an outage, few miners are responsive, so sample among these.
  const std::uint64_t responsive = pool.responsive.total();
  const auto responsive_at = [&](std::uint64_t rank) {
    return static_cast<MinerIndex>(pool.responsive.index_at(rank));
  };
  for (int attempt = 0; attempt < kQuickAttempts && responsive > 0; ++attempt) {
    const MinerIndex miner = responsive_at(random.below(responsive));
    if (pool.is_working(miner) && is_eligible(miner)) return miner;
  }

  // Otherwise list the eligible miners. Keep only those that have work, if there are any.
  std::vector<MinerIndex> candidates;
  for (std::uint64_t rank = 0; rank < responsive; ++rank)
    if (const MinerIndex miner = responsive_at(rank); is_eligible(miner)) candidates.push_back(miner);
  if (std::ranges::any_of(candidates, pool.is_working)) std::erase_if(candidates, std::not_fn(pool.is_working));
  if (candidates.empty()) return std::nullopt;
  return candidates[random.below(candidates.size())];
}

void CheckerQueues::push(MinerIndex checker, WorkPiece piece) {
  backlogs_.resize(miners_);
  ++backlogs_[piece.author()];
  pieces_.emplace(std::pair{checker, draws_}, std::move(piece));
}

std::optional<WorkPiece> CheckerQueues::pop(MinerIndex checker) {
  // The keys sort by checker and then by age. If this checker has no piece, the search finds that of a later one.
  const auto oldest = pieces_.lower_bound({checker, 0});
  if (oldest == pieces_.end()) return std::nullopt;
  const MinerIndex checker_of_oldest = oldest->first.first;
  if (checker_of_oldest != checker) return std::nullopt;
  WorkPiece piece = std::move(oldest->second);
  pieces_.erase(oldest);
  --backlogs_[piece.author()];
  return piece;
}

std::vector<WorkPiece*> CheckerQueues::pieces() {
  std::vector<WorkPiece*> all;
  all.reserve(pieces_.size());
  for (auto& [key, piece] : pieces_) all.push_back(&piece);
  return all;
}

}  // namespace stakemine::protocol

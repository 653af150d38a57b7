// SPDX-License-Identifier: Apache-2.0
#include "protocol/asynchronous/checker_queues.hpp"

#include "stakemine/core/random.hpp"

#include <algorithm>
#include <iterator>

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

  // Otherwise list the eligible miners that have work. If there is none, list all eligible miners.
  std::vector<MinerIndex> candidates;
  std::ranges::copy_if(pool.working, std::back_inserter(candidates), is_eligible);
  if (candidates.empty()) {
    for (MinerIndex miner = 0; miner < miners_; ++miner)
      if (is_eligible(miner)) candidates.push_back(miner);
  }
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

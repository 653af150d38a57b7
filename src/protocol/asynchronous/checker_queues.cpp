// SPDX-License-Identifier: Apache-2.0
#include "protocol/asynchronous/checker_queues.hpp"

#include "stakemine/core/random.hpp"

#include <algorithm>
#include <utility>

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
  queues_.resize(miners_);
  backlogs_.resize(miners_);
  ++backlogs_[piece.author()];
  queues_[checker].emplace(draws_, std::move(piece));
  ++size_;
}

std::optional<WorkPiece> CheckerQueues::pop(MinerIndex checker) {
  if (queues_.empty() || queues_[checker].empty()) return std::nullopt;
  const auto oldest = queues_[checker].begin();
  WorkPiece piece = std::move(oldest->second);
  queues_[checker].erase(oldest);
  --size_;
  --backlogs_[piece.author()];
  return piece;
}

std::vector<WorkPiece*> CheckerQueues::pieces() {
  std::vector<WorkPiece*> all;
  all.reserve(size_);
  for (auto& queue : queues_)
    for (auto& [draw, piece] : queue) all.push_back(&piece);
  return all;
}

// A checkpoint has one map of all pieces, by checker and number of the draw.
void CheckerQueues::serialize(Archive& archive) {
  std::map<std::pair<MinerIndex, std::uint64_t>, WorkPiece> all;
  for (MinerIndex checker = 0; checker < queues_.size(); ++checker)
    for (const auto& [draw, piece] : queues_[checker]) all.emplace_hint(all.end(), std::pair{checker, draw}, piece);
  archive(all, backlogs_, draws_);
  if (!archive.reads()) return;
  queues_.assign(backlogs_.size(), {});
  for (auto& [key, piece] : all) queues_.at(key.first).emplace(key.second, std::move(piece));
  size_ = all.size();
}

}  // namespace stakemine::protocol

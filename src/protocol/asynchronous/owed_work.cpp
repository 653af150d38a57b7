// SPDX-License-Identifier: Apache-2.0
#include "protocol/asynchronous/owed_work.hpp"

#include "protocol/checks/recomputation.hpp"

#include <algorithm>

namespace stakemine::protocol {

std::uint32_t OwedWork::most_copies() const {
  return parts_.setup.verification != nullptr ? parts_.setup.verification->maximum_copies() : 1;
}

const WorkPiece* OwedWork::give_to(MinerIndex miner) {
  const auto found = std::ranges::find_if(
      waiting_, [miner](const WorkPiece& piece) { return std::ranges::count(piece.asked, miner) == 0; });
  if (found == waiting_.end() || !parts_.presence.is_admitted(miner)) return nullptr;
  WorkPiece& piece = given_[miner] = std::move(*found);
  waiting_.erase(found);
  piece.asked.push_back(miner);
  return &piece;
}

const WorkPiece* OwedWork::of(MinerIndex miner) const {
  const auto found = given_.find(miner);
  return found == given_.end() ? nullptr : &found->second;
}

WorkPiece OwedWork::take_from(MinerIndex miner, ShardRange shards, std::uint64_t tag) {
  constexpr std::uint64_t kPiecesNode = std::uint64_t{1} << 39U;  // No miner's own draws use this key.
  if (auto given = given_.extract(miner)) return std::move(given.mapped());
  if (!is_used()) return {.shards = shards};
  KeyedRandom random{parts_.setup.seed, Purpose::allocation_order, kPiecesNode, tag};
  return {.shards = shards, .draw = random.uniform(), .asked = {miner}};
}

// Attackers make their numbers only when the round ends. Until then, their behaviours decide which copies agree.
bool OwedWork::needs_another(const WorkPiece& piece) const {
  const std::size_t reassign = parts_.setup.protocol.reassign;
  if (!is_used() || piece.asked.size() >= std::min<std::size_t>(most_copies() + reassign, parts_.population.size()))
    return false;
  if (piece.copies.empty()) return piece.asked.size() <= reassign;
  if (piece.copies.size() >= most_copies()) return false;
  const auto agree = [&miners = parts_.population](const WorkPiece::Copy& one, const WorkPiece::Copy& other) {
    const MinerIndex a = one.ended.record.miner, b = other.ended.record.miner;
    if (miners.behavior(a).is_honest()) return miners.behavior(b).is_honest();
    return &one == &other || forge_alike(miners, a, b);
  };
  std::vector<UpdateCopy> copies;
  for (const WorkPiece::Copy& copy : piece.copies) {
    const auto first =
        std::ranges::find_if(piece.copies, [&](const WorkPiece::Copy& other) { return agree(copy, other); });
    copies.push_back({.value = static_cast<std::size_t>(first - piece.copies.begin()),
                      .passed = round_.checks_passed.empty() ? 0 : round_.checks_passed[copy.ended.record.miner]});
  }
  return parts_.setup.verification->judge(copies, piece.draw).kind == Verdict::Kind::more;
}

// The queue would grow without end if nobody could take its pieces.
std::optional<WorkPiece> OwedWork::pass_on(WorkPiece piece) {
  constexpr std::size_t kMostForEachMiner = 4;
  if (!needs_another(piece)) return piece;
  waiting_.push_back(std::move(piece));
  if (waiting_.size() <= kMostForEachMiner * parts_.population.size()) return std::nullopt;
  WorkPiece oldest = std::move(waiting_.front());
  waiting_.pop_front();
  return oldest;
}

std::vector<WorkPiece::Copy*> OwedWork::held_copies() {
  std::vector<WorkPiece::Copy*> copies;
  for (WorkPiece& piece : waiting_)
    for (WorkPiece::Copy& copy : piece.copies) copies.push_back(&copy);
  for (auto& [miner, piece] : given_)
    for (WorkPiece::Copy& copy : piece.copies) copies.push_back(&copy);
  return copies;
}

}  // namespace stakemine::protocol

// SPDX-License-Identifier: Apache-2.0
#include "protocol/asynchronous/owed_work.hpp"

#include "protocol/checks/recomputation.hpp"

#include <algorithm>
#include <utility>

namespace stakemine::protocol {
namespace {

// Predicts from the miners' behaviours whether two copies will be equal. Their values cannot be compared yet, because
// attackers forge them only when the round ends.
bool copies_will_agree(const Population& population, const WorkPiece::Copy& first, const WorkPiece::Copy& second) {
  const MinerIndex first_miner = first.ended.record.miner;
  const MinerIndex second_miner = second.ended.record.miner;
  if (population.behavior(first_miner).is_honest()) return population.behavior(second_miner).is_honest();
  // A forged copy agrees only with itself, and with copies that are forged in the same way.
  const bool is_same_copy = &first == &second;
  return is_same_copy || forge_alike(population, first_miner, second_miner);
}

}  // namespace

std::uint32_t OwedWork::most_copies() const {
  return parts_.setup.verification != nullptr ? parts_.setup.verification->maximum_copies() : 1;
}

std::optional<WorkPiece> OwedWork::pop_copy(MinerIndex checker) {
  std::optional<WorkPiece> piece = checks_.pop(checker);
  if (piece) to_wake_.push_back(piece->author());
  return piece;
}

std::optional<WorkPiece> OwedWork::pop_waiting(MinerIndex miner) {
  const auto is_new_to_miner = [miner](const WorkPiece& piece) { return std::ranges::count(piece.asked, miner) == 0; };
  const auto found = std::ranges::find_if(waiting_, is_new_to_miner);
  if (found == waiting_.end()) return std::nullopt;
  WorkPiece piece = std::move(*found);
  waiting_.erase(found);
  return piece;
}

const WorkPiece* OwedWork::give_to(MinerIndex miner) {
  if (!is_used() || !parts_.presence.is_admitted(miner)) return nullptr;
  std::optional<WorkPiece> next = pop_copy(miner);
  if (!next) next = pop_waiting(miner);
  if (!next) return nullptr;
  WorkPiece& piece = given_[miner];
  piece = std::move(*next);
  piece.asked.push_back(miner);
  return &piece;
}

void OwedWork::release_copies(MinerIndex checker) {
  while (std::optional<WorkPiece> piece = pop_copy(checker)) undrawn_.push_back(std::move(*piece));
}

std::vector<MinerIndex> OwedWork::draw_checkers(const CheckerPool& pool) {
  std::vector<WorkPiece> pieces = std::exchange(undrawn_, {});
  for (WorkPiece& piece : pieces) {
    if (const std::optional<MinerIndex> checker = checks_.draw_checker(piece, pool)) {
      checks_.push(*checker, std::move(piece));
      to_wake_.push_back(*checker);
    } else {
      waiting_.push_back(std::move(piece));
    }
  }
  return std::exchange(to_wake_, {});
}

const WorkPiece* OwedWork::of(MinerIndex miner) const {
  const auto found = given_.find(miner);
  return found == given_.end() ? nullptr : &found->second;
}

WorkPiece OwedWork::take_from(MinerIndex miner, ShardRange shards, std::uint64_t tag) {
  if (auto given = given_.extract(miner)) return std::move(given.mapped());
  if (!is_used()) return {.shards = shards};
  // Draw the number by which the verification will decide about the new piece.
  KeyedRandom random{parts_.setup.seed, Purpose::asynchronous_audit, 0, tag};
  return {.shards = shards, .draw = random.uniform(), .asked = {miner}};
}

bool OwedWork::needs_another(const WorkPiece& piece) const {
  if (!is_used()) return false;
  const std::size_t max_retries = parts_.setup.protocol.reassign;
  const std::size_t max_asked = std::min<std::size_t>(most_copies() + max_retries, parts_.population.size());
  if (piece.asked.size() >= max_asked) return false;
  // If no update has arrived, the piece needs a retry. Retry n follows after n miners have been asked.
  if (piece.copies.empty()) return piece.asked.size() <= max_retries;
  if (piece.copies.size() >= most_copies()) return false;

  // Describe the copies to the verification, and ask whether it needs more.
  std::vector<UpdateCopy> copies;
  for (const WorkPiece::Copy& copy : piece.copies) {
    const auto agrees = [&](const WorkPiece::Copy& other) { return copies_will_agree(parts_.population, copy, other); };
    const auto first_agreeing = std::ranges::find_if(piece.copies, agrees);
    // Copies that agree must get the same `value`, so use the index of the first of them.
    const auto value = static_cast<std::size_t>(first_agreeing - piece.copies.begin());
    const MinerIndex miner = copy.ended.record.miner;
    const std::uint64_t checks_passed = round_.checks_passed.empty() ? 0 : round_.checks_passed[miner];
    copies.push_back({.value = value, .passed = checks_passed});
  }
  return parts_.setup.verification->judge(copies, piece.draw).kind == Verdict::Kind::more;
}

std::optional<WorkPiece> OwedWork::pass_on(WorkPiece piece) {
  constexpr std::size_t kMaxQueuedPerMiner = 4;
  if (!needs_another(piece)) return piece;
  if (piece.copies.empty()) {
    waiting_.push_back(std::move(piece));  // It needs a retry.
  } else {
    undrawn_.push_back(std::move(piece));  // It needs a copy.
  }
  // Give up the oldest waiting piece if too many are queued. The queue would grow without end if nobody could take its
  // pieces.
  const std::size_t queued = waiting_.size() + checks_.size() + undrawn_.size();
  if (waiting_.empty() || queued <= kMaxQueuedPerMiner * parts_.population.size()) return std::nullopt;
  WorkPiece oldest = std::move(waiting_.front());
  waiting_.pop_front();
  return oldest;
}

std::vector<WorkPiece::Copy*> OwedWork::held_copies() {
  std::vector<WorkPiece::Copy*> copies;
  for (WorkPiece& piece : waiting_)
    for (WorkPiece::Copy& copy : piece.copies) copies.push_back(&copy);
  for (WorkPiece* piece : checks_.pieces())
    for (WorkPiece::Copy& copy : piece->copies) copies.push_back(&copy);
  // Go through the miners, because the order of a hash table depends on its history.
  for (MinerIndex miner = 0; miner < parts_.population.size() && !given_.empty(); ++miner) {
    const auto given = given_.find(miner);
    if (given == given_.end()) continue;
    for (WorkPiece::Copy& copy : given->second.copies) copies.push_back(&copy);
  }
  return copies;
}

}  // namespace stakemine::protocol

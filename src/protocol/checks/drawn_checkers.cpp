// SPDX-License-Identifier: Apache-2.0
#include "protocol/checks/drawn_checkers.hpp"

#include <algorithm>

namespace stakemine::protocol {

DrawnCheckers::DrawnCheckers(std::span<const CheckerCandidate> candidates, CheckerDraw how, const KeyedRandom& random)
    : how_(how), random_(random), states_(candidates.size(), State::unavailable) {
  for (std::uint32_t index = 0; index < candidates.size(); ++index) {
    // Each candidate is in both pools, with the weight 0 in the pool to which it does not belong.
    const auto weight = static_cast<double>(candidates[index].weight);
    checkers_.add(candidates[index].has_share ? weight : 0);
    reserve_.add(candidates[index].has_share ? 0 : weight);
    if (candidates[index].is_available) set_state(index, State::free);
  }
}

void DrawnCheckers::set_state(std::uint32_t candidate, State state) {
  const State before = states_[candidate];
  states_[candidate] = state;
  const double weight = checkers_.weights[candidate];

  const bool was_available = before != State::unavailable;
  const bool is_available = state != State::unavailable;
  if (is_available != was_available) available_weight_ += is_available ? weight : -weight;

  const bool was_free = before == State::free;
  const bool is_free = state == State::free;
  if (is_free != was_free) free_weight_ += is_free ? weight : -weight;
}

std::optional<std::uint32_t> DrawnCheckers::draw(const Pool& pool, const ShardHolders& holders, State min_state) {
  if (pool.total == 0) return std::nullopt;
  const auto is_eligible = [&](std::uint32_t index) {
    return states_[index] >= min_state && pool.weights[index] > 0 && std::ranges::count(holders, index) == 0;
  };

  // Try rejection sampling first. It nearly always finds an eligible candidate in a few draws.
  constexpr int kQuickDraws = 16;
  for (int attempt = 0; attempt < kQuickDraws; ++attempt) {
    const double point = random_.uniform() * pool.total;
    const auto found = std::ranges::upper_bound(pool.ends, point);
    const auto index = static_cast<std::uint32_t>(found - pool.ends.begin());
    if (index < states_.size() && is_eligible(index)) return index;
  }

  // Otherwise, choose among all eligible candidates in one pass of weighted reservoir sampling.
  std::optional<std::uint32_t> drawn;
  double weight_so_far = 0;
  for (std::uint32_t index = 0; index < states_.size(); ++index) {
    if (!is_eligible(index)) continue;
    weight_so_far += pool.weights[index];
    const double point = random_.uniform() * weight_so_far;
    if (point < pool.weights[index]) drawn = index;
  }
  return drawn;
}

// With equal weights, the available checkers take turns, so that each gets about the same number of copies. Listing
// them takes a pass over all miners, so it is done only if there are many copies.
std::vector<std::uint32_t> DrawnCheckers::checkers_in_turn(std::size_t copies) const {
  constexpr std::size_t kMaxMinersPerCopy = 64;
  const bool has_many_copies = copies * kMaxMinersPerCopy >= states_.size();
  if (how_ != CheckerDraw::identity || !has_many_copies) return {};

  std::vector<std::uint32_t> checkers;
  for (std::uint32_t index = 0; index < states_.size(); ++index)
    if (states_[index] != State::unavailable && checkers_.weights[index] > 0) checkers.push_back(index);
  return checkers;
}

// Gives each copy to the checker whose turn it is. If there is none, it draws a checker by weight.
std::vector<DealtCopy> DrawnCheckers::deal(std::span<const CopyToDeal> copies, Among among) {
  std::vector<std::uint32_t> turns = checkers_in_turn(copies.size());
  std::vector<DealtCopy> dealt;
  dealt.reserve(copies.size());
  auto next = turns.end();
  for (std::size_t copy = 0; copy < copies.size(); ++copy) {
    ShardHolders& holders = *copies[copy].holders;
    // Shuffle the turns at the start, and whenever all checkers have had theirs.
    if (next == turns.end()) {
      shuffle(std::span{turns}, random_);
      next = turns.begin();
    }
    // Skip the checkers that hold these shards. They lose their turn, because a miner that has computed many chunks
    // would otherwise check most of the other miners' results.
    const auto is_no_holder = [&](std::uint32_t index) { return std::ranges::count(holders, index) == 0; };
    next = std::find_if(next, turns.end(), is_no_holder);

    std::optional<std::uint32_t> checker;
    if (next != turns.end()) {
      checker = *next;
      ++next;
    } else {
      checker = draw(checkers_, holders, State::busy);
    }
    const bool may_use_reserve = among == Among::all;
    if (!checker && may_use_reserve) checker = draw(reserve_, holders, State::busy);
    if (!checker) continue;  // Nobody may take this copy.
    add_holder(holders, *checker);
    dealt.push_back({.copy = copy, .checker = *checker});
  }
  return dealt;
}

}  // namespace stakemine::protocol

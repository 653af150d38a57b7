// SPDX-License-Identifier: Apache-2.0
#include "protocol/checks/drawn_checkers.hpp"

#include <algorithm>
#include <utility>

namespace stakemine::protocol {

DrawnCheckers::DrawnCheckers(std::span<const CheckerCandidate> candidates, CheckerDraw how, const KeyedRandom& random)
    : how_(how), random_(random), states_(candidates.size(), State::unavailable) {
  for (std::uint32_t index = 0; index < candidates.size(); ++index) {
    const auto weight = static_cast<double>(candidates[index].weight);
    checkers_.add(candidates[index].has_share ? weight : 0);
    reserve_.add(candidates[index].has_share ? 0 : weight);
    if (candidates[index].is_available) set_state(index, State::free);
  }
}

void DrawnCheckers::set_state(std::uint32_t candidate, State state) {
  const State before = std::exchange(states_[candidate], state);
  const auto count = [&, weight = checkers_.weights[candidate]](double& sum, State least) {
    if ((before >= least) != (state >= least)) sum += state >= least ? weight : -weight;
  };
  count(available_weight_, State::busy);
  count(free_weight_, State::free);
}

// Rejection sampling nearly always finds an eligible candidate in a few draws. If it fails, one pass of weighted
// reservoir sampling chooses among all eligible candidates.
std::optional<std::uint32_t> DrawnCheckers::draw(const Pool& pool, const ShardHolders& holders, State least) {
  constexpr int kQuickDraws = 16;
  if (pool.total == 0) return std::nullopt;
  const auto fits = [&](std::uint32_t index) {
    return states_[index] >= least && pool.weights[index] > 0 && std::ranges::count(holders, index) == 0;
  };
  for (int attempt = 0; attempt < kQuickDraws; ++attempt) {
    const auto found = std::ranges::upper_bound(pool.ends, random_.uniform() * pool.total);
    const auto index = static_cast<std::uint32_t>(found - pool.ends.begin());
    if (index < states_.size() && fits(index)) return index;
  }
  std::optional<std::uint32_t> drawn;
  double total = 0;
  for (std::uint32_t index = 0; index < states_.size(); ++index) {
    if (!fits(index)) continue;
    total += pool.weights[index];
    if (random_.uniform() * total < pool.weights[index]) drawn = index;
  }
  return drawn;
}

// With equal weights, the checkers take turns in a shuffled order, so that each gets about the same number of copies.
// Building that order takes a pass over all miners, so it is done only if there are many copies.
std::vector<DealtCopy> DrawnCheckers::deal(std::span<const CopyToDeal> copies, Among among) {
  constexpr std::size_t kMinersForEachCopy = 64;
  std::vector<std::uint32_t> deck;
  if (how_ == CheckerDraw::identity && copies.size() * kMinersForEachCopy >= states_.size())
    for (std::uint32_t index = 0; index < states_.size(); ++index)
      if (states_[index] >= State::busy && checkers_.weights[index] > 0) deck.push_back(index);
  std::vector<DealtCopy> dealt;
  dealt.reserve(copies.size());
  auto next = deck.end();
  for (std::size_t copy = 0; copy < copies.size(); ++copy) {
    ShardHolders& holders = *copies[copy].holders;
    if (next == deck.end()) {
      shuffle(std::span{deck}, random_);
      next = deck.begin();
    }
    // A miner that already has these shards loses its turn. If it kept the turn, a miner that has computed many chunks
    // would check most of the other miners' results.
    next = std::find_if(next, deck.end(), [&](std::uint32_t index) { return std::ranges::count(holders, index) == 0; });
    std::optional<std::uint32_t> checker = next != deck.end() ? *next++ : draw(checkers_, holders, State::busy);
    if (!checker && among == Among::all) checker = draw(reserve_, holders, State::busy);
    if (!checker) continue;
    add_holder(holders, *checker);
    dealt.push_back({copy, *checker});
  }
  return dealt;
}

}  // namespace stakemine::protocol

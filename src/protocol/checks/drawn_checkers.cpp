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

// A few draws in the whole pool nearly always find a candidate that fits. Only if they do not, all are looked at.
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

// Dealing evenly takes a pass over the miners, which is worth its time only for many copies.
std::vector<DealtCopy> DrawnCheckers::deal(std::span<const CopyToDeal> copies, Among among) {
  constexpr std::size_t kMinersForEachCopy = 64;
  std::vector<std::uint32_t> deck;
  if (how_ == CheckerDraw::identity && copies.size() * kMinersForEachCopy >= states_.size())
    for (std::uint32_t index = 0; index < states_.size(); ++index)
      if (states_[index] >= State::busy && checkers_.weights[index] > 0) deck.push_back(index);
  std::vector<DealtCopy> dealt;
  auto next = deck.end();
  for (std::size_t copy = 0; copy < copies.size(); ++copy) {
    ShardHolders& holders = *copies[copy].holders;
    if (next == deck.end()) {
      shuffle(std::span{deck}, random_);
      next = deck.begin();
    }
    // A miner that has the shards loses its turn. Otherwise, one with many chunks would get most of the others' copies.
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

// SPDX-License-Identifier: Apache-2.0
#include "stakemine/stake/apportionment.hpp"

#include "stakemine/core/error.hpp"
#include "stakemine/core/random.hpp"

#include "config/member_calls.hpp"
#include "stake/allocation/apportionment_rules.hpp"

#include <algorithm>
#include <array>
#include <limits>
#include <numeric>
#include <vector>

#include <fmt/core.h>

namespace stakemine::stake {
namespace {

void check_draw(const Draw& draw, std::size_t count) {
  if (!(draw.offset >= 0 && draw.offset < 1))
    throw UserError(fmt::format("offset: {} is not legal; it must be ≥ 0 and < 1", draw.offset));
  if (draw.order.empty()) return;
  const std::string legal = fmt::format("order: it must hold each index from 0 to {} once", count - 1);
  if (draw.order.size() != count) throw UserError(legal);
  std::vector<bool> seen(count);
  for (const std::uint32_t index : draw.order) {
    if (index >= count || seen[index]) throw UserError(legal);
    seen[index] = true;
  }
}

// Gives the order of shuffle(), but draws places in advance, since each misses the caches in a large network.
void shuffle_with_prefetch(std::span<std::uint32_t> order, KeyedRandom& random) {
  std::array<std::uint64_t, 64> places{};
  std::size_t left = order.size();
  for (; left > places.size(); left -= places.size()) {
    for (std::size_t i = 0; i < places.size(); ++i) places[i] = random.below(left - i);
    for (const std::uint64_t place : places) __builtin_prefetch(&order[place]);
    for (std::size_t i = 0; i < places.size(); ++i) std::swap(order[left - 1 - i], order[places[i]]);
  }
  shuffle(order.first(left), random);
}

}  // namespace

Draw draw_allocation(std::uint64_t seed, std::uint64_t round, std::span<std::uint32_t> order) {
  std::iota(order.begin(), order.end(), 0U);
  KeyedRandom order_random(seed, Purpose::allocation_order, 0, round);
  shuffle_with_prefetch(order, order_random);
  return {KeyedRandom(seed, Purpose::allocation_offset, 0, round).uniform(), order};
}

void Apportionment::apportion(std::uint64_t seats, std::span<const std::uint64_t> weights, const Draw& draw,
                              std::span<std::uint64_t> out) const {
  STAKEMINE_ASSERT(weights.size() == out.size(), "one result for each weight");
  STAKEMINE_ASSERT(weights.size() <= std::numeric_limits<std::uint32_t>::max(), "indices have 32 bits");
  if (seats > kMaxSeats) throw UserError(fmt::format("seats: {} is too many; at most {}", seats, kMaxSeats));
  if (is_random()) check_draw(draw, weights.size());
  std::fill(out.begin(), out.end(), 0);
  if (seats == 0) return;
  if (std::all_of(weights.begin(), weights.end(), [](std::uint64_t weight) { return weight == 0; }))
    throw UserError(fmt::format("stake: the weights add up to 0; {} seats need at least one that is positive", seats));
  config::call_member(*this, [&] { do_apportion(seats, weights, draw, out); });
  if (const std::uint64_t given = std::reduce(out.begin(), out.end(), std::uint64_t{0}); given != seats)
    config::refuse_result(*this, "gave out {} shards; expected exactly {}", given, seats);
}

const config::Family<Apportionment>& Apportionment::family() {
  using config::member;
  using Base = Apportionment;
  static const config::Family<Apportionment> all{
      "allocation",
      "Rules that divide shards among miners by weight. In the formulas, K is the number of shards, w is a miner's "
      "weight, and S is the sum of all weights. The miner's quota is q = K·w/S, and it has received a shards so far. A "
      "rule stays within quota if every miner gets either ⌊q⌋ or ⌈q⌉ shards. A rule is monotone if no miner ever loses "
      "a shard when K grows.",
      {
          member<Systematic, Base>(
              "systematic",
              "Systematic sampling in random order with one random offset: within quota, and equal to it on average. "
              "Miner i gets ⌊c_i + U⌋ − ⌊c_{i−1} + U⌋, where c is the running sum of the quotas. U is drawn uniformly "
              "from [0, 1) in each round. Properties: It stays within quota, but is not monotone. Splitting a stake "
              "gains nothing on average.",
              "Grimmett 2004, Stochastic apportionment"),
          member<LargestRemainder, Base>(
              "largest_remainder",
              "Each miner's quota rounded down; the remaining shards go to the largest fractions. Properties: It stays "
              "within quota, but is not monotone. Splitting a stake can gain or lose.",
              "Hamilton 1792; Balinski and Young 2001, Fair Representation"),
          member<Droop, Base>("droop",
                              "Largest remainders of the Droop quota. A miner gets ⌊w/Q⌋, with Q = ⌊S/(K+1)⌋ + 1. The "
                              "rest go to the largest w mod Q, repeatedly. Properties: It can exceed the quota, and is "
                              "not monotone. Splitting a stake can gain or lose.",
                              "Droop 1881, On methods of electing representatives"),
          member<Webster, Base>(
              "webster",
              "Divisor rule that rounds quotients to the nearest (Sainte-Laguë). The next shard goes to the largest "
              "w/(2a + 1), which favours neither large nor small stakes. Properties: It is monotone, and nearly always "
              "within quota. Splitting a stake gains if each part has a quota of just over half a shard.",
              "Webster 1832; Sainte-Laguë 1910"),
          member<Dhondt, Base>("dhondt",
                               "Divisor rule that rounds quotients down (Jefferson); favours large weights. The next "
                               "shard goes to the largest w/(a + 1). Properties: It is monotone, and never gives less "
                               "than ⌊q⌋. Splitting a stake never gains, but merging can.",
                               "Jefferson 1792; D'Hondt 1882"),
          member<HuntingtonHill, Base>(
              "huntington_hill",
              "Divisor rule that rounds at the geometric mean. The next shard goes to the largest w/√(a(a + 1)). This "
              "makes the miners' shards per stake as equal as possible, compared by ratios. Properties: It is "
              "monotone, but not within quota. Splitting a stake can gain or lose.",
              "Huntington 1928, The apportionment of representatives in Congress"),
          member<Adams, Base>(
              "adams",
              "Divisor rule that rounds quotients up; favours small weights. The next shard goes to the largest w/a. "
              "Properties: It is monotone, and never gives more than ⌈q⌉. Splitting a stake gains.",
              "Adams 1832; Balinski and Young 2001, Fair Representation"),
          member<Dean, Base>(
              "dean",
              "Divisor rule that rounds at the harmonic mean. The next shard goes to the largest w(a + ½)/(a(a + 1)). "
              "This makes the miners' stake per shard as equal as possible, compared by differences. Properties: It is "
              "monotone, but not within quota. Splitting a stake can gain or lose.",
              "Dean 1832; Balinski and Young 2001, Fair Representation"),
          member<QuotaMethod, Base>(
              "quota_method",
              "D'Hondt's rule among the miners below their upper quota. Shard t goes to the largest w/(a + 1) among "
              "the miners with a < t·w/S. The rule is slow, because it assigns the shards one at a time. Properties: "
              "It is monotone and within quota. Splitting a stake can gain or lose.",
              "Balinski and Young 1975, The quota method of apportionment"),
      }};
  return all;
}

}  // namespace stakemine::stake

// SPDX-License-Identifier: Apache-2.0
#include "stakemine/stake/stake_table.hpp"

#include "stakemine/core/error.hpp"

#include "stake/wide.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <cmath>

#include <fmt/core.h>

namespace stakemine::stake {
namespace {

constexpr std::uint64_t kLimit = std::uint64_t{1} << 62;
constexpr std::array<std::uint64_t, StakeTable::kMaximumDecimals + 1> kPowersOfTen{
    1, 10, 100, 1'000, 10'000, 100'000, 1'000'000, 10'000'000, 100'000'000, 1'000'000'000};

/// Rounds tokens · scale exactly to the nearest integer, half up. 0 ≤ tokens < 2^62.
Uint128 scaled(double tokens, std::uint64_t scale) {
  constexpr std::uint64_t kLeadingOne = std::uint64_t{1} << 52;
  const auto bits = std::bit_cast<std::uint64_t>(std::abs(tokens));
  const int shift = 1075 - static_cast<int>(bits >> 52);  // tokens = mantissa / 2^shift
  if (shift > 100) return 0;
  const Uint128 product = Uint128{bits % kLeadingOne + kLeadingOne} * scale;  // below 2^83
  if (shift <= 0) return product << -shift;
  return (product + (Uint128{1} << (shift - 1))) >> shift;
}

}  // namespace

StakeTable StakeTable::from_tokens(std::span<const double> tokens) {
  double largest = 0;
  for (std::size_t miner = 0; miner < tokens.size(); ++miner) {
    if (!(tokens[miner] >= 0 && tokens[miner] < static_cast<double>(kLimit)))
      throw UserError(
          fmt::format("stake: miner {} has {}; a stake must be ≥ 0 and < 2^62 (4.6e18)", miner, tokens[miner]));
    largest = std::max(largest, tokens[miner]);
  }
  StakeTable table;
  while (scaled(largest, kPowersOfTen[static_cast<std::size_t>(table.decimals)]) >= kLimit) --table.decimals;
  table.units.reserve(tokens.size());
  for (const double stake : tokens) table.units.push_back(table.units_of(stake));
  return table;
}

std::uint64_t StakeTable::units_of(double tokens) const {
  if (tokens >= static_cast<double>(kLimit)) return kLimit;
  const Uint128 exact = scaled(tokens, kPowersOfTen[static_cast<std::size_t>(decimals)]);
  return std::max<std::uint64_t>(static_cast<std::uint64_t>(std::min<Uint128>(exact, kLimit)), tokens > 0 ? 1 : 0);
}

Uint128 StakeTable::total() const {
  return sum_of(units);
}

double StakeTable::tokens(std::size_t miner) const {
  return static_cast<double>(static_cast<long double>(units[miner]) /
                             static_cast<long double>(kPowersOfTen[static_cast<std::size_t>(decimals)]));
}

}  // namespace stakemine::stake

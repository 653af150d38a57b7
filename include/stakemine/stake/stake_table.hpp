// SPDX-License-Identifier: Apache-2.0
/// Stakes as integers. A config gives stakes in tokens, as doubles; all decisions that depend on stake use these
/// integers.
#pragma once

#include "stakemine/stake/uint128.hpp"

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

namespace stakemine::stake {

/// The stake of each miner in units of 10^-decimals tokens. A plain value.
struct StakeTable {
  static constexpr int kMaximumDecimals = 9;

  std::vector<std::uint64_t> units;  ///< [n], each below 2^62
  int decimals = kMaximumDecimals;

  /// Converts tokens to units, with the largest number of decimals (0 to 9) at which every stake stays below 2^62
  /// units. Rounds once, to the nearest unit (half up), so integers are converted exactly. A positive stake below half
  /// a unit becomes one unit, not zero. O(n). \throws UserError (the message names `stake`) for a stake that is
  /// negative, not finite or ≥ 2^62 (about 4.6e18) tokens.
  [[nodiscard]] static StakeTable from_tokens(std::span<const double> tokens);

  /// Converts one amount of tokens as from_tokens() does, with the decimals of this table. \param tokens ≥ 0; amounts
  /// of 2^62 units or more become 2^62.
  [[nodiscard]] std::uint64_t units_of(double tokens) const;
  /// The sum of all units.
  [[nodiscard]] Uint128 total() const;
  /// The stake of one miner in tokens, rounded to a double.
  [[nodiscard]] double tokens(std::size_t miner) const;
};

}  // namespace stakemine::stake

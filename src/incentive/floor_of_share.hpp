// SPDX-License-Identifier: Apache-2.0
/// Computes ⌊amount · share⌋ exactly.
#pragma once

#include "core/decimal_share.hpp"

#include <algorithm>
#include <cmath>
#include <cstdint>

namespace stakemine::incentive {

/// \param share in [0, 1]; it is read as a decimal.
[[nodiscard]] inline std::uint64_t floor_of_share(std::uint64_t amount, double share) {
  return DecimalShare{share}.of(amount);
}

/// The same for a factor in [0, 1] that was computed from typed numbers. If it is a short decimal but for rounding
/// errors, as 0.7² is, it counts as this decimal. Other products are rounded to a double, so that a third of 3 is 1.
[[nodiscard]] inline std::uint64_t floor_of_factor(std::uint64_t amount, double factor) {
  constexpr double kScale = 1e12, kRoundingError = 2e-15;
  const double decimal = std::round(factor * kScale) / kScale;
  if (std::abs(decimal - factor) <= kRoundingError * factor) return floor_of_share(amount, decimal);
  return std::min(amount, static_cast<std::uint64_t>(static_cast<double>(amount) * factor));
}

}  // namespace stakemine::incentive

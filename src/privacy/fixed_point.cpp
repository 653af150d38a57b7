// SPDX-License-Identifier: Apache-2.0
#include "privacy/fixed_point.hpp"

#include "stakemine/privacy/secure_sum.hpp"

#include <cmath>

namespace stakemine::privacy {

FixedPoint::FixedPoint(double largest, std::uint64_t terms, unsigned bits) : step_(1), bits_(bits) {
  // One bit is the sign. Another stays free, because rounded terms can add up to slightly more than `largest`.
  const double most = std::ldexp(1.0, static_cast<int>(bits) - 2) - 1 - static_cast<double>(terms);
  if (largest > 0) step_ = largest / most;
}

std::uint64_t FixedPoint::encode(double number) const {
  constexpr double kModulus = 0x1p64;
  const double steps = std::nearbyint(number / step_);
  if (!std::isfinite(steps)) return std::uint64_t{1} << 63;
  const double magnitude = std::fmod(std::abs(steps), kModulus);  // exact
  const auto whole = static_cast<std::uint64_t>(magnitude);
  return steps < 0 ? 0 - whole : whole;
}

double FixedPoint::decode(std::uint64_t sum) const {
  return static_cast<double>(signed_sum(sum, bits_)) * step_;
}

}  // namespace stakemine::privacy

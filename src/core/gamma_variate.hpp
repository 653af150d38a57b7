// SPDX-License-Identifier: Apache-2.0
/// Draws from the gamma distribution (Marsaglia and Tsang 2000, "A simple method for generating gamma variables").
#pragma once

#include "stakemine/core/random.hpp"

#include <cmath>

namespace stakemine {

/// Returns the logarithm of a value of Gamma(shape, 1). With a small shape, the value itself could underflow to 0.
[[nodiscard]] inline double log_gamma_variate(double shape, KeyedRandom& random) {
  if (shape < 1) return log_gamma_variate(shape + 1, random) + std::log(random.uniform_open()) / shape;
  const double d = shape - 1.0 / 3, c = 1 / std::sqrt(9 * d);
  for (;;) {
    const double x = random.normal(), root = 1 + c * x;
    if (root <= 0) continue;
    const double v = root * root * root;
    if (std::log(random.uniform_open()) < 0.5 * x * x + d - d * v + d * std::log(v)) return std::log(d * v);
  }
}

}  // namespace stakemine

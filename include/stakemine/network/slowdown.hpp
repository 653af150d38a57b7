// SPDX-License-Identifier: Apache-2.0
/// Random slowdown of a host's computations in each round (stragglers).
#pragma once

#include "stakemine/config/family.hpp"
#include "stakemine/core/random.hpp"

namespace stakemine::network {

/// Immutable; thread-safe.
class Slowdown {
 public:
  virtual ~Slowdown() = default;
  [[nodiscard]] static const config::Family<Slowdown>& family();

  /// Factor on the computing time of a round: finite, > 0. \param random the random stream of this host and round.
  [[nodiscard]] double factor(KeyedRandom& random) const;
  /// Whether the factor is always 1.
  [[nodiscard]] virtual bool keeps_speed() const { return false; }

 private:
  [[nodiscard]] virtual double do_factor(KeyedRandom& random) const = 0;
};

}  // namespace stakemine::network

// SPDX-License-Identifier: Apache-2.0
/// Numbers as integers modulo 2^64 or 2^32, so that masks can hide them and cancel exactly.
#pragma once

#include <cstdint>

namespace stakemine::privacy {

class FixedPoint {
 public:
  /// Chooses the finest step with which sums fit into half of the range. \param largest ≥ 0: limit of |sum| before
  /// rounding. \param terms number of terms, each of which is rounded. \param bits 32 or 64.
  FixedPoint(double largest, std::uint64_t terms, unsigned bits);

  /// A number too large for the range wraps around, and one that is not finite becomes 2^63.
  [[nodiscard]] std::uint64_t encode(double number) const;
  /// \param sum of encoded numbers, modulo 2^64.
  [[nodiscard]] double decode(std::uint64_t sum) const;
  [[nodiscard]] double step() const { return step_; }

 private:
  double step_;
  unsigned bits_;
};

}  // namespace stakemine::privacy

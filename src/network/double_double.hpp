// SPDX-License-Identifier: Apache-2.0
/// A number stored as the unevaluated sum of two doubles, with about 32 digits, for sums without accumulating errors.
#pragma once

#include "stakemine/core/archive.hpp"

namespace stakemine::network {

/// The error of each operation is below 2^-100 of the largest magnitude involved (Dekker 1971, "A floating-point
/// technique for extending the available precision"). Adding a value and later subtracting it leaves no relevant error,
/// whatever happens in between. The operations are always inlined, since a call would keep a sum out of the registers.
class DoubleDouble {
 public:
  DoubleDouble() = default;
  explicit DoubleDouble(double value) : high_(value) {}

  [[gnu::always_inline]] DoubleDouble& operator+=(double term) {
    const double sum = high_ + term;
    return renormalise(sum, low_ + error_of(sum, high_, term));
  }
  [[gnu::always_inline]] DoubleDouble& operator-=(double term) { return *this += -term; }
  DoubleDouble& operator+=(const DoubleDouble& other) {
    *this += other.high_;
    return renormalise(high_, low_ + other.low_);
  }
  /// Adds a · b, with the product's rounding error.
  [[gnu::always_inline]] void add_product(double a, double b) {
    const double product = a * b, sum = high_ + product;
    renormalise(sum, low_ + __builtin_fma(a, b, -product) + error_of(sum, high_, product));
  }

  [[nodiscard]] double value() const { return high_ + low_; }
  /// The high part of value(), and the rest.
  [[nodiscard]] double high() const { return high_; }
  [[nodiscard]] double low() const { return low_; }
  /// Returns `from` − this, rounded once.
  [[nodiscard, gnu::always_inline]] double below(double from) const {
    const double rest = from - high_;
    return rest + (error_of(rest, from, -high_) - low_);
  }

  void serialize(Archive& archive) { archive(high_, low_); }

 private:
  /// Returns a + b − sum exactly, where `sum` is their rounded sum.
  [[nodiscard, gnu::always_inline]] static double error_of(double sum, double a, double b) {
    return __builtin_fabs(a) >= __builtin_fabs(b) ? b - (sum - a) : a - (sum - b);
  }
  [[gnu::always_inline]] DoubleDouble& renormalise(double high, double low) {
    high_ = high + low;
    low_ = low - (high_ - high);
    return *this;
  }

  double high_ = 0, low_ = 0;
};

}  // namespace stakemine::network

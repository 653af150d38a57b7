// SPDX-License-Identifier: Apache-2.0
#include "privacy/accounting.hpp"

#include <algorithm>
#include <cmath>
#include <limits>
#include <numbers>

namespace stakemine::privacy {
namespace {

constexpr double kInfinity = std::numeric_limits<double>::infinity();
// Parts of the integrand below exp(−90) of its largest value are left out.
constexpr double kNegligible = 90;

/// The integral of φ(x) · (r^α − 1 − α (r − 1)) over x, where φ is the normal density and
/// r = 1 − q + q · exp(x/z − 1/(2z²)). Since E[r] = 1, it equals E[r^α] − 1, but none of its parts is negative, so that
/// small divergences keep their digits.
class ExcessIntegral {
 public:
  ExcessIntegral(double rate, double noise_multiplier, double order) : q_(rate), z_(noise_multiplier), order_(order) {}

  /// ln(1 + the integral).
  [[nodiscard]] double log1p() {
    // The integrand has one or two peaks, next to these fixed points.
    const double low = fixed_point(0), high = fixed_point(order_ / z_);
    const double largest = std::max(log_height(low), log_height(high));
    scale_ = largest > 1 ? largest : 0;
    // The trapezoid rule converges exponentially. The step follows from the distance of the integrand's singularities
    // from the real axis, π z; for small z, the integrand is negligible next to them.
    const double least_z = 1 / std::sqrt(8 * (kNegligible / 2 + order_));
    const double step = std::min(0.25, 0.4 * std::max(z_, least_z));
    const double floor = std::max(0.0, largest) - kNegligible;
    double total = sum(low, -step, floor, -kInfinity);
    total += sum(low + step, step, floor, high);
    if (end_of_sum_ >= high) {
      total += sum(end_of_sum_, step, floor, kInfinity);
    } else {  // The integrand is negligible between the peaks.
      total += sum(high, -step, floor, end_of_sum_);
      total += sum(high + step, step, floor, kInfinity);
    }
    const double integral = total * step / std::sqrt(2 * std::numbers::pi);
    return scale_ > 0 ? scale_ + std::log(integral + std::exp(-scale_)) : std::log1p(integral);
  }

 private:
  // Solves x = α/z · p(x), where p is the share of the second term in r. The iteration is monotone.
  [[nodiscard]] double fixed_point(double x) const {
    constexpr int kMostSteps = 100;
    for (int step = 0; step < kMostSteps; ++step) {
      const double share = 1 / (1 + (1 - q_) / q_ * std::exp(-exponent(x)));
      const double next = order_ / z_ * share;
      if (std::abs(next - x) < 0.01) return next;
      x = next;
    }
    return x;
  }
  [[nodiscard]] double exponent(double x) const { return (x - 0.5 / z_) / z_; }
  // ln r.
  [[nodiscard]] double log_ratio(double exponent) const {
    constexpr double kLargeExponent = 500;
    return exponent > kLargeExponent ? std::log(q_) + exponent : std::log1p(q_ * std::expm1(exponent));
  }
  [[nodiscard]] double log_height(double x) const { return order_ * log_ratio(exponent(x)) - x * x / 2; }

  // Sums the integrand at first, first + step, … until it is below the floor or x is beyond `end`.
  double sum(double first, double step, double floor, double end) {
    double total = 0, x = first;
    for (std::size_t index = 0; step > 0 ? x < end : x > end; x = first + static_cast<double>(++index) * step) {
      const double log_r = log_ratio(exponent(x));
      const double density = -x * x / 2 - scale_;
      total += excess(log_r, density);
      if (order_ * log_r - x * x / 2 < floor && density + scale_ < floor) break;
    }
    end_of_sum_ = x;
    return total;
  }
  // exp(density) · (r^α − 1 − α (r − 1)).
  [[nodiscard]] double excess(double log_r, double density) const {
    const double change = std::expm1(log_r);
    constexpr double kSmallChange = 0.03;
    if (std::abs(change) * order_ >= kSmallChange)
      return std::exp(order_ * log_r + density) - order_ * std::exp(log_r + density) + (order_ - 1) * std::exp(density);
    // The binomial series from its second term on.
    double term = order_ * change, series = 0;
    for (int k = 2; k <= 8; ++k) {
      term *= (order_ - k + 1) / k * change;
      series += term;
    }
    return series * std::exp(density);
  }

  double q_, z_, order_;
  double scale_ = 0;       // the integrand is divided by exp(scale_)
  double end_of_sum_ = 0;  // where the last call of sum() ended
};

}  // namespace

double renyi_divergence(double rate, double noise_multiplier, double order) {
  if (rate == 0 || std::isinf(noise_multiplier)) return 0;
  const double variance = noise_multiplier * noise_multiplier;
  // Beyond this place of the integrand's peak, the rate changes no digit of the result, and steps are lost in rounding.
  constexpr double kFarthestPeak = 1e15;
  if (rate == 1 || !(order / noise_multiplier < kFarthestPeak)) return order / (2 * variance);
  return ExcessIntegral{rate, noise_multiplier, order}.log1p() / (order - 1);
}

}  // namespace stakemine::privacy

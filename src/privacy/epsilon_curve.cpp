// SPDX-License-Identifier: Apache-2.0
#include "privacy/epsilon_curve.hpp"

#include "stakemine/core/interruption.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <cstddef>
#include <functional>
#include <numbers>

namespace stakemine::privacy {
namespace {

using EpsilonOfRate = std::function<double(double)>;

// The polynomial that meets a curve at Chebyshev points, in Newton's form.
class CurvePiece {
 public:
  static constexpr std::size_t kPoints = 9;

  CurvePiece(const EpsilonOfRate& curve, double low, double high) : low_(low), high_(high) {
    for (std::size_t i = 0; i < kPoints; ++i) {
      rates_[i] = point(static_cast<double>(i));
      differences_[i] = curve(rates_[i]);
      for (std::size_t j = 0; j < i; ++j)
        differences_[i] = (differences_[i] - differences_[j]) / (rates_[i] - rates_[j]);
    }
  }

  [[nodiscard]] double at(double rate) const {
    double value = 0;
    for (std::size_t i = kPoints; i-- > 0;) value = differences_[i] + (rate - rates_[i]) * value;
    return value;
  }

  // The error is largest halfway between two points.
  [[nodiscard]] bool follows(const EpsilonOfRate& curve) const {
    constexpr double kTolerance = 1e-12;
    for (std::size_t i = 0; i + 1 < kPoints; ++i) {
      const double rate = point(static_cast<double>(i) + 0.5), exact = curve(rate);
      if (!(std::abs(at(rate) - exact) <= kTolerance * exact)) return false;
    }
    return true;
  }

 private:
  [[nodiscard]] double point(double index) const {
    return std::lerp(low_, high_, (1 - std::cos(std::numbers::pi * index / (kPoints - 1))) / 2);
  }

  double low_, high_;
  std::array<double, kPoints> rates_{}, differences_{};
};

// Halves the rates until a polynomial fits, or until it would save nothing.
void append_epsilons(const EpsilonOfRate& curve, std::span<const double> rates, std::vector<double>& epsilons) {
  if (rates.size() <= 4 * CurvePiece::kPoints) {
    for (const double rate : rates) epsilons.push_back(curve(rate));
  } else if (const CurvePiece piece{curve, rates.front(), rates.back()}; piece.follows(curve)) {
    const double highest = curve(rates.back());
    for (const double rate : rates) epsilons.push_back(std::clamp(piece.at(rate), 0.0, highest));
    epsilons.back() = highest;
  } else {
    append_epsilons(curve, rates.first(rates.size() / 2), epsilons);
    append_epsilons(curve, rates.subspan(rates.size() / 2), epsilons);
  }
}

}  // namespace

std::vector<double> epsilons_by_rate(EpsilonSearch& search, const Exposure& common, std::span<const double> rates) {
  constexpr std::size_t kMostComputed = 1000;
  const EpsilonOfRate curve = [&](double rate) {
    interruption_point();
    return search.epsilon_of({rate, common.noise_multiplier, common.rounds});
  };
  std::vector<double> epsilons;
  epsilons.reserve(rates.size());
  if (rates.size() <= kMostComputed) {
    for (const double rate : rates) epsilons.push_back(curve(rate));
    return epsilons;
  }
  // The curve has a corner wherever another order becomes the best one, so a piece ends there.
  const auto order_at = [&](std::size_t index) {
    curve(rates[index]);
    return search.best_order();
  };
  while (epsilons.size() < rates.size()) {
    const std::size_t first = epsilons.size(), order = order_at(first);
    std::size_t last = first, end = rates.size();
    while (last + 1 < end) {
      const std::size_t next = std::min(2 * last - first + 1, (last + end) / 2);
      (order_at(next) == order ? last : end) = next;
    }
    append_epsilons(curve, rates.subspan(first, end - first), epsilons);
  }
  return epsilons;
}

}  // namespace stakemine::privacy

// SPDX-License-Identifier: Apache-2.0
#include "privacy/epsilon_curve.hpp"

#include "core/interruption.hpp"
#include "privacy/epsilon_search.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <cstddef>
#include <functional>
#include <numbers>
#include <utility>

namespace stakemine::privacy {
namespace {

using EpsilonAtPosition = std::function<double(double)>;

// The polynomial that meets a curve at Chebyshev points, in Newton's form.
class CurvePiece {
 public:
  static constexpr std::size_t kPoints = 9;

  CurvePiece(const EpsilonAtPosition& curve, double low, double high) : low_(low), high_(high) {
    for (std::size_t i = 0; i < kPoints; ++i) {
      positions_[i] = point(static_cast<double>(i));
      differences_[i] = curve(positions_[i]);
      for (std::size_t j = 0; j < i; ++j)
        differences_[i] = (differences_[i] - differences_[j]) / (positions_[i] - positions_[j]);
    }
  }

  [[nodiscard]] double at(double position) const {
    double value = 0;
    for (std::size_t i = kPoints; i-- > 0;) value = differences_[i] + (position - positions_[i]) * value;
    return value;
  }

  // The error is largest halfway between two points.
  [[nodiscard]] bool follows(const EpsilonAtPosition& curve) const {
    constexpr double kTolerance = 1e-12;
    for (std::size_t i = 0; i + 1 < kPoints; ++i) {
      const double position = point(static_cast<double>(i) + 0.5), exact = curve(position);
      if (!(std::abs(at(position) - exact) <= kTolerance * exact)) return false;
    }
    return true;
  }

 private:
  [[nodiscard]] double point(double index) const {
    return std::lerp(low_, high_, (1 - std::cos(std::numbers::pi * index / (kPoints - 1))) / 2);
  }

  double low_, high_;
  std::array<double, kPoints> positions_{}, differences_{};
};

// The exposures between two, on a straight line in the rate and the inverse noise. Their position is the sum of both.
struct ExposureLine {
  Exposure low, high;

  [[nodiscard]] static double position_of(const Exposure& exposure) {
    return exposure.rate + 1 / exposure.noise_multiplier;
  }

  [[nodiscard]] Exposure at(double position) const {
    const double part = (position - position_of(low)) / (position_of(high) - position_of(low));
    return {std::lerp(low.rate, high.rate, part),
            1 / std::lerp(1 / low.noise_multiplier, 1 / high.noise_multiplier, part), low.rounds};
  }

  [[nodiscard]] bool rises_through(const Exposure& exposure) const {
    constexpr double kRounding = 1e-13;
    const Exposure on_line = at(position_of(exposure));
    return exposure.rounds == low.rounds && exposure.noise_multiplier <= low.noise_multiplier &&
           std::abs(on_line.rate / exposure.rate - 1) <= kRounding &&
           std::abs(on_line.noise_multiplier / exposure.noise_multiplier - 1) <= kRounding;
  }
};

class EpsilonList {
 public:
  explicit EpsilonList(double delta) : search_(delta) {}

  void add_each(std::span<const Exposure> exposures) {
    for (const Exposure& exposure : exposures) epsilons_.push_back(computed(exposure));
  }

  // Halves the exposures until they lie on a line.
  void add_lines(std::span<const Exposure> exposures) {
    if (exposures.size() <= kMinOfPiece) {
      add_each(exposures);
      return;
    }
    const ExposureLine line{exposures.front(), exposures.back()};
    if (std::ranges::all_of(exposures, [&](const Exposure& exposure) { return line.rises_through(exposure); })) {
      add_line(exposures);
      return;
    }
    add_lines(exposures.first(exposures.size() / 2));
    add_lines(exposures.subspan(exposures.size() / 2));
  }

  [[nodiscard]] std::vector<double> take() { return std::move(epsilons_); }

 private:
  static constexpr std::size_t kMinOfPiece = 4 * CurvePiece::kPoints;  // With fewer, a polynomial saves little.

  double computed(const Exposure& exposure) {
    interruption_point();
    return search_.epsilon_of(exposure);
  }

  // The curve has a corner wherever another order becomes the best one, so a piece ends there.
  void add_line(std::span<const Exposure> exposures) {
    const auto order_at = [&](std::size_t index) {
      computed(exposures[index]);
      return search_.best_order();
    };
    while (exposures.size() > kMinOfPiece) {
      const std::size_t order = order_at(0);
      std::size_t last = kMinOfPiece, end = order_at(last) == order ? exposures.size() : last;
      while (last + 1 < end) {
        const std::size_t next = std::min(2 * last, (last + end) / 2);
        (order_at(next) == order ? last : end) = next;
      }
      add_piece(exposures.first(end));
      exposures = exposures.subspan(end);
    }
    add_each(exposures);
  }

  // Halves the exposures until a polynomial fits. The highest one is always computed.
  void add_piece(std::span<const Exposure> exposures) {
    if (exposures.size() <= kMinOfPiece) {
      add_each(exposures);
      return;
    }
    const ExposureLine line{exposures.front(), exposures.back()};
    const double low = ExposureLine::position_of(line.low), high = ExposureLine::position_of(line.high);
    if (low >= high) {
      add_each(exposures);
      return;
    }
    const EpsilonAtPosition curve = [&](double position) { return computed(line.at(position)); };
    const CurvePiece piece{curve, low, high};
    if (!piece.follows(curve)) {
      add_piece(exposures.first(exposures.size() / 2));
      add_piece(exposures.subspan(exposures.size() / 2));
      return;
    }
    const double highest = computed(line.high);
    for (const Exposure& exposure : exposures)
      epsilons_.push_back(std::clamp(piece.at(ExposureLine::position_of(exposure)), 0.0, highest));
    epsilons_.back() = highest;
  }

  EpsilonSearch search_;
  std::vector<double> epsilons_;
};

}  // namespace

std::vector<double> epsilons_of_many(std::span<const Exposure> exposures, double delta) {
  constexpr std::size_t kMaxComputed = 1000;
  EpsilonList list{delta};
  if (exposures.size() <= kMaxComputed) {
    list.add_each(exposures);
  } else {
    list.add_lines(exposures);
  }
  return list.take();
}

}  // namespace stakemine::privacy

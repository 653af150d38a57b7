// SPDX-License-Identifier: Apache-2.0
#include "privacy/accounting.hpp"

#include "stakemine/core/assert.hpp"

#include "privacy/epsilon_search.hpp"

#include <algorithm>
#include <cmath>
#include <limits>

namespace stakemine::privacy {
namespace {

// The epsilon that a divergence proves, which may be negative.
double proven_epsilon(double divergence, double order, double delta) {
  return divergence + std::log1p(-1 / order) - std::log(delta * order) / (order - 1);
}

std::vector<double> make_default_orders() {
  std::vector<double> orders;
  constexpr int kFirstTenth = 11, kLastTenth = 109, kFirstWhole = 11, kLastWhole = 64;
  for (int tenths = kFirstTenth; tenths <= kLastTenth; ++tenths) orders.push_back(tenths / 10.0);
  for (int whole = kFirstWhole; whole <= kLastWhole; ++whole) orders.push_back(whole);
  for (const double large : {128, 256, 512, 1024}) orders.push_back(large);
  return orders;
}

}  // namespace

double divergence_of(const Exposure& exposure, double order) {
  if (exposure.rounds == 0) return 0;
  return exposure.rounds * renyi_divergence(exposure.rate, exposure.noise_multiplier, order);
}

std::span<const double> default_orders() {
  static const std::vector<double> orders = make_default_orders();
  return orders;
}

double best_guess(double epsilon, double delta, double first_divergence) {
  const double by_epsilon = std::tanh(epsilon / 2) + 2 * delta / (std::exp(epsilon) + 1);
  return 0.5 + 0.5 * std::min({1.0, std::sqrt(first_divergence / 2), by_epsilon});
}

PrivacyLoss measure_loss(const Exposure& exposure, double delta, std::span<const double> orders) {
  STAKEMINE_ASSERT(!orders.empty());
  PrivacyLoss loss;
  for (const double order : orders) loss.divergences.push_back(divergence_of(exposure, order));
  if (std::ranges::all_of(loss.divergences, [](double divergence) { return divergence == 0; })) return loss;
  loss.epsilon = proven_epsilon(loss.divergences.front(), orders.front(), delta);
  for (std::size_t i = 1; i < orders.size(); ++i)
    loss.epsilon = std::min(loss.epsilon, proven_epsilon(loss.divergences[i], orders[i], delta));
  loss.epsilon = std::max(0.0, loss.epsilon);
  loss.best_guess = best_guess(loss.epsilon, delta, loss.divergences.front());
  return loss;
}

double EpsilonSearch::epsilon_of(const Exposure& exposure) {
  return epsilon_of_sum([&](std::size_t index) { return divergence_of(exposure, default_orders()[index]); });
}

double EpsilonSearch::epsilon_of_sum(const std::function<double(std::size_t)>& divergence_at) {
  const std::span<const double> orders = default_orders();
  std::ranges::fill(divergences_, std::numeric_limits<double>::quiet_NaN());
  const auto divergence = [&](std::size_t index) {
    double& known = divergences_[index];
    if (std::isnan(known)) known = divergence_at(index);
    return known;
  };
  const auto proven = [&](std::size_t index) { return proven_epsilon(divergence(index), orders[index], delta_); };
  // (α − 1) · epsilon is a convex function of the order α, so epsilon first falls and then rises. The best order is in
  // [first, last]. The search moves away from the last best one in steps that double, and then bisects.
  std::size_t first = 0, last = orders.size() - 1, next = std::min(best_, last - 1), step = 1;
  while (first < last) {
    const std::size_t middle = next >= first && next < last ? next : (first + last) / 2;
    if (proven(middle) <= proven(middle + 1)) {
      last = middle;
      next = middle - std::min(middle, step);
    } else {
      first = middle + 1;
      next = middle + step;
    }
    step *= 2;
  }
  best_ = first;
  // Divergences grow with the order. If all are 0, nothing was published about the unit.
  if (divergence(first) == 0 && divergence(orders.size() - 1) == 0) return 0;
  return std::max(0.0, proven(first));
}

double epsilon_of(const Exposure& exposure, double delta) {
  return EpsilonSearch{delta}.epsilon_of(exposure);
}

double least_epsilon(double delta) {
  double least = proven_epsilon(0, default_orders().front(), delta);
  for (const double order : default_orders()) least = std::min(least, proven_epsilon(0, order, delta));
  return std::max(0.0, least);
}

double required_noise(double rate, double rounds, double epsilon, double delta, std::span<const double> earlier) {
  STAKEMINE_ASSERT(epsilon > least_epsilon(delta), "no noise is enough for a smaller epsilon");
  if (rate == 0 || rounds == 0) return 0;
  EpsilonSearch search{delta};
  const auto suffices = [&](double noise) {
    const auto total = [&](std::size_t index) {
      const double before = earlier.empty() ? 0 : earlier[index];
      return before + divergence_of({rate, noise, rounds}, default_orders()[index]);
    };
    return search.epsilon_of_sum(total) <= epsilon;
  };
  double too_little = 1, enough = 1;
  while (!suffices(enough)) enough *= 2;
  while (suffices(too_little)) too_little /= 2;
  constexpr double kPrecision = 1e-6;
  while (enough > too_little * (1 + kPrecision)) {
    const double middle = std::sqrt(too_little * enough);
    (suffices(middle) ? enough : too_little) = middle;
  }
  return enough;
}

}  // namespace stakemine::privacy

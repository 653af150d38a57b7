// SPDX-License-Identifier: Apache-2.0
#include "privacy/budgeted_loss.hpp"

#include "privacy/epsilon_search.hpp"
#include "privacy/total_loss.hpp"

#include <algorithm>
#include <cmath>
#include <limits>

namespace stakemine::privacy {
namespace {

// (α − 1) times the divergence of the order α is the cumulant generating function of the privacy loss. It is convex in
// α, so it lies below each of its chords. This returns the divergence that the chord between two default orders allows.
double divergence_by_chord(std::span<const double> divergences, std::size_t left, std::size_t right, double order) {
  const std::span<const double> orders = default_orders();
  const double at_left = (orders[left] - 1) * divergences[left];
  const double at_right = (orders[right] - 1) * divergences[right];
  const double share = (order - orders[left]) / (orders[right] - orders[left]);
  return std::lerp(at_left, at_right, share) / (order - 1);
}

// Applies the weak triangle inequality once for each record (Bun, Steinke 2016, arXiv:1605.02065). For k records, this
// gives D(α) ≤ k α Σ D(β) / β, where the sum is over β = k α − j for j from 0 to k − 1.
double divergence_by_triangles(std::span<const double> of_record, std::uint64_t group_rows, double order) {
  const std::span<const double> orders = default_orders();
  const double highest = static_cast<double>(group_rows) * order;
  double sum = 0;
  for (std::uint64_t record = 0; record < group_rows; ++record) {
    const double needed = highest - static_cast<double>(record);
    const auto right = static_cast<std::size_t>(std::ranges::lower_bound(orders, needed) - orders.begin());
    sum += divergence_by_chord(of_record, right - 1, right, needed) / needed;
  }
  return highest * sum;
}

// Lowers each bound to the chords of the others, because EpsilonSearch needs convex cumulants.
void make_cumulants_convex(std::vector<double>& divergences) {
  const std::span<const double> orders = default_orders();
  for (std::size_t middle = 1; middle < divergences.size(); ++middle)
    for (std::size_t right = middle + 1; right < divergences.size(); ++right) {
      const double bound = divergence_by_chord(divergences, middle - 1, right, orders[middle]);
      divergences[middle] = std::min(divergences[middle], bound);
    }
}

// Without sampling, the divergence of normal noise is proportional to its order.
bool are_of_full_batches(std::span<const double> divergences) {
  constexpr double kRounding = 1e-9;
  const double first = divergences.front() / default_orders().front();
  const double last = divergences.back() / default_orders().back();
  return std::abs(last - first) <= kRounding * last;
}

}  // namespace

std::vector<double> divergences_of_group(std::span<const double> of_record, std::uint64_t group_rows) {
  const auto rows = static_cast<double>(group_rows);
  std::vector<double> of_group;
  if (are_of_full_batches(of_record)) {
    for (const double divergence : of_record) of_group.push_back(rows * rows * divergence);
    return of_group;
  }
  for (const double order : default_orders())
    if (rows * order <= default_orders().back())
      of_group.push_back(divergence_by_triangles(of_record, group_rows, order));
  make_cumulants_convex(of_group);
  of_group.resize(of_record.size(), std::numeric_limits<double>::infinity());
  return of_group;
}

std::vector<Exposure> BudgetedLoss::largest_exposures(const PrivacyAccount& account, std::uint32_t further) const {
  std::vector<Exposure> of_units = account.largest_exposures(further);
  if (group_rows_ == 1 || of_units.empty()) return of_units;
  const double rate = std::ranges::max(of_units, {}, &Exposure::rate).rate;
  return {{.rate = 1 - std::pow(1 - rate, group_rows_),
           .noise_multiplier = 1 / group_rows_,
           .rounds = std::ranges::max(of_units, {}, &Exposure::rounds).rounds}};
}

double BudgetedLoss::divergence(const Exposure& exposure, std::size_t order) const {
  const double earlier = earlier_.empty() ? 0 : earlier_[order];
  return earlier + divergence_of(exposure, default_orders()[order]);
}

double BudgetedLoss::earlier_epsilon() const {
  return earlier_.empty() ? 0 : epsilon_of_divergences(earlier_, delta_);
}

double BudgetedLoss::epsilon(const PrivacyAccount& account, std::uint32_t further) const {
  EpsilonSearch search{delta_};
  double largest = earlier_epsilon();
  for (Exposure exposure : largest_exposures(account, further)) {
    exposure.noise_multiplier *= account.noise_multiplier();
    const double epsilon = search.epsilon_of_sum([&](std::size_t order) { return divergence(exposure, order); });
    largest = std::max(largest, epsilon);
  }
  return largest;
}

std::vector<double> BudgetedLoss::divergences(const PrivacyAccount& account, double noise_share) const {
  std::vector<double> largest(default_orders().size());
  for (Exposure exposure : largest_exposures(account, 0)) {
    exposure.noise_multiplier *= account.noise_multiplier() * std::sqrt(noise_share);
    for (std::size_t order = 0; order < largest.size(); ++order)
      largest[order] = std::max(largest[order], divergence(exposure, order));
  }
  return largest;
}

double BudgetedLoss::required_noise(const PrivacyAccount& account, double budget, double rounds) const {
  double noise = 0;
  for (const Exposure& exposure : largest_exposures(account, 0)) {
    const double needed = privacy::required_noise(exposure.rate, rounds * account.steps(), budget, delta_, earlier_);
    noise = std::max(noise, needed / exposure.noise_multiplier);
  }
  return noise;
}

}  // namespace stakemine::privacy

// SPDX-License-Identifier: Apache-2.0
#include "study/plan/surrogate.hpp"

#include <algorithm>
#include <cmath>
#include <numeric>
#include <utility>

namespace stakemine::study {
namespace {

// The median of the prior of each weight.
constexpr double kUsualWeight = 0.3;
constexpr double kMinVariance = 1e-12;

// The sum of products over the length of the first list.
double dot_product(const std::vector<double>& shorter, const std::vector<double>& longer) {
  return std::inner_product(shorter.data(), shorter.data() + shorter.size(), longer.data(), 0.0);
}

}  // namespace

Surrogate::Surrogate(std::vector<bool> is_unordered) : is_unordered_(std::move(is_unordered)) {
  for (const bool unordered : is_unordered_) weights_.push_back(unordered ? kUsualWeight : 1);
}

double Surrogate::correlation(const Position& first, const Position& second) const {
  double squares = 0;
  for (std::size_t i = 0; i < first.size(); ++i) {
    const double gap = first[i] - second[i];
    if (gap == 0) continue;
    const double squared_gap = is_unordered_[i] ? 1 : gap * gap;
    squares += weights_[i] * squared_gap;
  }
  const double distance = std::sqrt(5 * squares);  // √5 · r in the kernel's formula
  return (1 + distance + distance * distance / 3) * std::exp(-distance);
}

std::vector<double> Surrogate::whitened(const Position& position, std::size_t count) const {
  // Use forward substitution, since L is lower triangular.
  std::vector<double> solved;
  solved.reserve(count + 1);  // extend_factor() appends the diagonal.
  for (std::size_t i = 0; i < count; ++i) {
    const std::vector<double>& row = factor_[i];
    const double remainder = correlation(position, positions_[i]) - dot_product(solved, row);
    solved.push_back(remainder / row[i]);
  }
  return solved;
}

void Surrogate::extend_factor() {
  const std::size_t next = factor_.size();
  std::vector<double> row = whitened(positions_[next], next);
  // The diagonal is the root of the share of the variance that the earlier observations leave unexplained. Only
  // rounding can take that share below the noise.
  const double unexplained = 1 + noise_ - dot_product(row, row);
  const double diagonal = std::sqrt(std::max(noise_, unexplained));
  const double prediction_error = values_[next] - mean_ - dot_product(row, residuals_);
  residuals_.push_back(prediction_error / diagonal);
  row.push_back(diagonal);
  factor_.push_back(std::move(row));
}

double Surrogate::factorise() {
  factor_.clear();
  residuals_.clear();
  while (factor_.size() < values_.size()) extend_factor();

  // Take the maximum-likelihood estimate of the variance.
  const auto count = static_cast<double>(values_.size());
  variance_ = std::max(kMinVariance, dot_product(residuals_, residuals_) / count);

  // The log-likelihood is −n/2 · log(variance) − log det L.
  double log_density = -count / 2 * std::log(variance_);
  for (const std::vector<double>& row : factor_) log_density -= std::log(row.back());

  // Add the prior: the logarithm of each weight is normal, with a standard deviation of 2.
  constexpr double kTwiceThePriorsVariance = 8;
  for (const double weight : weights_) {
    const double log_ratio = std::log(weight / kUsualWeight);
    log_density -= std::pow(log_ratio, 2) / kTwiceThePriorsVariance;
  }
  return log_density;
}

void Surrogate::fit(std::vector<Position> positions, std::vector<double> values) {
  constexpr double kWeightStep = 3;
  constexpr double kMinWeight = 1e-4;
  constexpr double kMaxWeight = 100;
  constexpr double kNoiseStep = 10;
  constexpr double kMinNoise = 1e-6;
  constexpr double kMaxNoise = 0.1;
  constexpr std::size_t kFewObservations = 80;
  positions_ = std::move(positions);
  values_ = std::move(values);
  mean_ = std::accumulate(values_.begin(), values_.end(), 0.0) / static_cast<double>(values_.size());
  double best_density = factorise();

  // Skip the tuning below if there are many observations, and their number has hardly grown since the last tuning. It
  // would change little, and it takes most of the time of a large search.
  const bool has_grown_by_a_quarter = 4 * values_.size() >= 5 * tuned_with_;
  if (values_.size() > kFewObservations && !has_grown_by_a_quarter) return;
  tuned_with_ = values_.size();

  // Tries a parameter one step larger and then one step smaller, and keeps the first value that raises the density.
  const auto improve = [&](double& parameter, double step, double low, double high) {
    const double before = parameter;
    for (const double tried : {before * step, before / step}) {
      parameter = std::clamp(tried, low, high);
      const double density = factorise();
      if (density > best_density) {
        best_density = density;
        return;
      }
    }
    parameter = before;
  };
  for (double& weight : weights_) improve(weight, kWeightStep, kMinWeight, kMaxWeight);
  improve(noise_, kNoiseStep, kMinNoise, kMaxNoise);
  factorise();  // The factor may still be that of a rejected value.
}

void Surrogate::assume(const Position& position) {
  values_.push_back(predict(position).mean);
  positions_.push_back(position);
  extend_factor();
}

Surrogate::Prediction Surrogate::predict(const Position& position) const {
  const std::vector<double> solved = whitened(position, factor_.size());
  const double mean = mean_ + dot_product(solved, residuals_);
  const double unexplained_share = std::max(kMinVariance, 1 - dot_product(solved, solved));
  return {.mean = mean, .deviation = std::sqrt(variance_ * unexplained_share)};
}

}  // namespace stakemine::study

// SPDX-License-Identifier: Apache-2.0
#include "study/plan/surrogate.hpp"

#include <algorithm>
#include <cmath>
#include <numeric>
#include <utility>

namespace stakemine::study {
namespace {

constexpr double kUsualWeight = 0.3, kLeastVariance = 1e-12;

// The sum of products over the length of the first list.
double dot_product(const std::vector<double>& shorter, const std::vector<double>& longer) {
  return std::inner_product(shorter.data(), shorter.data() + shorter.size(), longer.data(), 0.0);
}

}  // namespace

Surrogate::Surrogate(std::vector<bool> is_unordered) : is_unordered_(std::move(is_unordered)) {
  for (const bool unordered : is_unordered_) weights_.push_back(unordered ? kUsualWeight : 1);
}

double Surrogate::correlation(const Position& one, const Position& other) const {
  double squares = 0;
  for (std::size_t i = 0; i < one.size(); ++i) {
    const double gap = one[i] - other[i];
    if (gap != 0) squares += weights_[i] * (is_unordered_[i] ? 1 : gap * gap);
  }
  const double distance = std::sqrt(5 * squares);
  return (1 + distance + distance * distance / 3) * std::exp(-distance);
}

std::vector<double> Surrogate::whitened(const Position& position, std::size_t count) const {
  std::vector<double> solved;
  solved.reserve(count + 1);
  for (std::size_t i = 0; i < count; ++i)
    solved.push_back((correlation(position, positions_[i]) - dot_product(solved, factor_[i])) / factor_[i][i]);
  return solved;
}

void Surrogate::extend_factor() {
  const std::size_t next = factor_.size();
  std::vector<double> row = whitened(positions_[next], next);
  const double diagonal = std::sqrt(std::max(noise_, 1 + noise_ - dot_product(row, row)));
  residuals_.push_back((values_[next] - mean_ - dot_product(row, residuals_)) / diagonal);
  row.push_back(diagonal);
  factor_.push_back(std::move(row));
}

// The variance is its maximum-likelihood estimate. The logarithm of each weight has a normal prior with a standard
// deviation of 2.
double Surrogate::factorise() {
  constexpr double kTwiceThePriorsVariance = 8;
  factor_.clear();
  residuals_.clear();
  while (factor_.size() < values_.size()) extend_factor();
  const auto count = static_cast<double>(values_.size());
  variance_ = std::max(kLeastVariance, dot_product(residuals_, residuals_) / count);
  double density = -count / 2 * std::log(variance_);
  for (const std::vector<double>& row : factor_) density -= std::log(row.back());
  for (const double weight : weights_)
    density -= std::pow(std::log(weight / kUsualWeight), 2) / kTwiceThePriorsVariance;
  return density;
}

void Surrogate::fit(std::vector<Position> positions, std::vector<double> values) {
  constexpr double kWeightStep = 3, kLeastWeight = 1e-4, kMostWeight = 100;
  constexpr double kNoiseStep = 10, kLeastNoise = 1e-6, kMostNoise = 0.1;
  positions_ = std::move(positions);
  values_ = std::move(values);
  mean_ = std::accumulate(values_.begin(), values_.end(), 0.0) / static_cast<double>(values_.size());
  double best = factorise();
  // A few more observations hardly move the lengths, and trying others takes most of the time of a large search.
  constexpr std::size_t kFewObservations = 80;
  if (values_.size() > kFewObservations && 4 * values_.size() < 5 * tuned_with_) return;
  tuned_with_ = values_.size();
  const auto improve = [&](double& parameter, double step, double least, double most) {
    const double before = parameter;
    for (const double tried : {before * step, before / step}) {
      parameter = std::clamp(tried, least, most);
      if (const double density = factorise(); density > best) {
        best = density;
        return;
      }
    }
    parameter = before;
  };
  for (double& weight : weights_) improve(weight, kWeightStep, kLeastWeight, kMostWeight);
  improve(noise_, kNoiseStep, kLeastNoise, kMostNoise);
  factorise();
}

void Surrogate::assume(const Position& position) {
  values_.push_back(predict(position).mean);
  positions_.push_back(position);
  extend_factor();
}

Surrogate::Prediction Surrogate::predict(const Position& position) const {
  const std::vector<double> solved = whitened(position, factor_.size());
  return {.mean = mean_ + dot_product(solved, residuals_),
          .deviation = std::sqrt(variance_ * std::max(kLeastVariance, 1 - dot_product(solved, solved)))};
}

}  // namespace stakemine::study

// SPDX-License-Identifier: Apache-2.0
#include "study/plan/design_space.hpp"

#include "stakemine/config/changes.hpp"

#include "config/value_like.hpp"
#include "study/judge/time_limits.hpp"

#include <algorithm>
#include <cmath>
#include <cstdlib>

#include <fmt/core.h>

namespace stakemine::study {

SearchAxis::SearchAxis(const Sweep& sweep, std::size_t index) : axis_(&sweep.axes()[index]) {
  constexpr double kWideRatio = 4;
  if (const std::optional<config::RangeConfig>& range = sweep.sweep_config().axes[index].range) {
    const double from = config::number_in_base_unit(range->from);
    const double to = config::number_in_base_unit(range->to);
    low_ = std::min(from, to);
    high_ = std::max(from, to);
    is_whole_ = sweep.has_whole_range(index);
    if (is_whole_) {
      low_ = std::round(low_);
      high_ = std::round(high_);
    }
    is_logarithmic_ = low_ > 0 && high_ > kWideRatio * low_;
    if (low_ < high_) range_ = &*range;  // A range with equal ends is treated as a list of choices.
    return;
  }

  // Rank the choices if they are numbers.
  const std::vector<config::AxisPoint>& points = axis_->points;
  if (!points.front().number) return;
  std::vector<std::size_t> ascending(points.size());
  for (std::size_t i = 0; i < ascending.size(); ++i) ascending[i] = i;
  std::ranges::stable_sort(ascending, {}, [&](std::size_t i) { return points[i].number; });
  rank_.resize(ascending.size());
  for (std::size_t rank = 0; rank < ascending.size(); ++rank) rank_[ascending[rank]] = rank;
}

double SearchAxis::value_of(std::size_t point) const {
  if (!is_range()) return static_cast<double>(point);
  return config::number_in_base_unit(axis_->points[point].changes.front().value);
}

double SearchAxis::position(double value) const {
  if (!is_range()) {
    // Space the choices evenly: numbers by their rank, and others by their index.
    const double rank = rank_.empty() ? value : static_cast<double>(rank_[static_cast<std::size_t>(value)]);
    const double last_rank = static_cast<double>(choices()) - 1;
    return rank / std::max(1.0, last_rank);
  }
  if (!is_logarithmic_) return (value - low_) / (high_ - low_);
  const double ratio = high_ / low_;
  // Take the logarithms first if the ratio of the ends overflows.
  if (std::isinf(ratio)) return (std::log(value) - std::log(low_)) / (std::log(high_) - std::log(low_));
  return std::log(value / low_) / std::log(ratio);
}

double SearchAxis::value_at(double position) const {
  if (!is_range()) {
    const auto count = static_cast<double>(choices());
    const double choice = std::floor(position * count);
    return std::clamp(choice, 0.0, count - 1);
  }
  if (position <= 0) return low_;
  if (position >= 1) return high_;
  if (!is_logarithmic_) return rounded(low_ + (high_ - low_) * position);
  const double ratio = high_ / low_;
  // Take the powers of the ends separately if their ratio overflows.
  if (std::isinf(ratio)) return rounded(std::pow(low_, 1 - position) * std::pow(high_, position));
  return rounded(low_ * std::pow(ratio, position));
}

double SearchAxis::finest_step(double value) const {
  constexpr double kShare = 0.01;
  constexpr double kShareNextToZero = 1e-6;
  const double width = high_ - low_;
  const double step = kShare * std::min(std::abs(value), width);
  if (is_whole_) return std::max(1.0, std::floor(step));
  // Keep a minimum step if the range is not all positive, because 1 % of a value near 0 would be almost no step.
  const double min_step = low_ > 0 ? 0 : kShareNextToZero * width;
  return std::max(step, min_step);
}

double SearchAxis::rounded(double value) const {
  // Round to a multiple of the largest power of ten that does not exceed the step.
  const double exponent = std::floor(std::log10(finest_step(value)));
  const double unit = std::pow(10, exponent);
  double multiple = std::round(value / unit) * unit;
  // Print and parse a fraction, which removes the rounding error of the product.
  if (!is_whole_) multiple = std::strtod(fmt::format("{:.14g}", multiple).c_str(), nullptr);
  if (!std::isfinite(multiple)) return low_;
  return std::clamp(multiple, low_, high_);
}

double SearchAxis::moved(double value, double steps) const {
  const double target = value + steps * finest_step(value);
  return rounded(std::clamp(target, low_, high_));
}

std::vector<double> SearchAxis::neighbours(double value) const {
  if (is_range()) return {};
  const auto choice = static_cast<std::size_t>(value);
  const auto is_neighbour = [&](std::size_t other) {
    if (is_unordered()) return other != choice;
    return rank_[other] + 1 == rank_[choice] || rank_[choice] + 1 == rank_[other];
  };
  std::vector<double> others;
  for (std::size_t other = 0; other < choices(); ++other)
    if (is_neighbour(other)) others.push_back(static_cast<double>(other));
  return others;
}

double SearchAxis::with_margin(double value) const {
  if (is_unordered()) return value;
  const bool is_time_limit = std::ranges::any_of(axis_->points.front().changes, sets_time_limit);
  if (!is_time_limit) return value;
  if (is_range()) {
    if (value <= 0) return value;
    const double longer = study::with_margin(PlanGoal::least, value);  // `least` lengthens the limit.
    return rounded(std::min(longer, high_));
  }
  const auto choice = static_cast<std::size_t>(value);
  const auto next_larger = std::ranges::find(rank_, rank_[choice] + 1);
  if (next_larger == rank_.end()) return value;
  return static_cast<double>(next_larger - rank_.begin());
}

void SearchAxis::describe(double value, Design& design) const {
  // Copy the changes and the label of the chosen point. A range uses its first point as a template.
  const std::size_t index = is_range() ? 0 : static_cast<std::size_t>(value);
  const config::AxisPoint& point = axis_->points[index];
  design.changes.insert(design.changes.end(), point.changes.begin(), point.changes.end());
  design.labels.push_back(point.label);
  if (!is_range()) return;
  // Put the value into the template, written in the same form as the end of the range, and label it.
  config::Override& change = design.changes.back();
  change.value = config::in_large_unit(config::value_like(value, range_->to));
  design.labels.back() = config::label_of(change.value);
}

DesignSpace::DesignSpace(const Sweep& sweep) {
  for (std::size_t i = 0; i < sweep.axes().size(); ++i) axes_.emplace_back(sweep, i);

  // Give each sequence the fractional part of a prime's square root as its stride. The multiples of these fill a cube
  // evenly (Weyl 1916), so the search draws no random numbers.
  const std::size_t sequences = 2 * axes_.size() + 1;  // next_variation() needs two for each axis, and one more
  std::vector<std::uint64_t> primes;
  for (std::uint64_t number = 2; primes.size() < sequences; ++number) {
    const auto divides_number = [&](std::uint64_t prime) { return number % prime == 0; };
    if (std::ranges::any_of(primes, divides_number)) continue;
    primes.push_back(number);
    const double root = std::sqrt(static_cast<double>(number));
    strides_.push_back(std::fmod(root, 1));
  }
}

double DesignSpace::evenly(std::uint64_t index, std::size_t sequence) const {
  // Take the fractional part of so many strides, starting from the middle of [0, 1).
  const double sum = 0.5 + static_cast<double>(index) * strides_[sequence];
  return sum - std::floor(sum);
}

std::vector<double> DesignSpace::positions(const DesignPoint& point) const {
  std::vector<double> all(point.size());
  for (std::size_t i = 0; i < point.size(); ++i) all[i] = axes_[i].position(point[i]);
  return all;
}

Design DesignSpace::design_at(const DesignPoint& point) const {
  Design design;
  for (std::size_t i = 0; i < point.size(); ++i) axes_[i].describe(point[i], design);
  return design;
}

DesignPoint DesignSpace::next_point() {
  constexpr double kShareOfAnEnd = 0.05;
  DesignPoint point;
  for (std::size_t i = 0; i < axes_.size(); ++i) {
    // Stretch the positions of a range beyond [0, 1], so that some points lie exactly at its ends.
    const double margin = axes_[i].is_range() ? kShareOfAnEnd : 0;
    const double position = evenly(points_, i) * (1 + 2 * margin) - margin;
    point.push_back(axes_[i].value_at(position));
  }
  ++points_;
  return point;
}

DesignPoint DesignSpace::next_variation(DesignPoint point) {
  constexpr double kChanceOfRange = 0.7;
  constexpr double kLongestMove = 0.5;
  constexpr double kShortestMove = 0.01;
  const std::size_t axis_count = axes_.size();
  // The probability that an axis changes is kChanceOfRange for a range, and this for an axis of choices.
  const double chance_of_choice = 1 / static_cast<double>(axis_count);
  ++variations_;

  // The last sequence chooses how far a range may move, on a logarithmic scale.
  const double shortness = evenly(variations_, 2 * axis_count);
  const double reach = kLongestMove * std::pow(kShortestMove / kLongestMove, shortness);

  // Each axis has two further sequences: one decides whether it changes, and the other where it goes.
  for (std::size_t i = 0; i < axis_count; ++i) {
    const SearchAxis& axis = axes_[i];
    const double chance = axis.is_range() ? kChanceOfRange : chance_of_choice;
    const bool stays = evenly(variations_, axis_count + i) >= chance;
    if (stays) continue;
    const double share = evenly(variations_, i);
    if (axis.is_range()) {
      const double move = (2 * share - 1) * reach;
      point[i] = axis.value_at(axis.position(point[i]) + move);
    } else {
      point[i] = axis.value_at(share);
    }
  }
  return point;
}

}  // namespace stakemine::study

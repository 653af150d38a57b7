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
  constexpr double kWide = 4;
  if (const std::optional<config::RangeConfig>& range = sweep.sweep_config().axes[index].range) {
    const double from = config::number_in_base_unit(range->from), to = config::number_in_base_unit(range->to);
    is_whole_ = sweep.has_whole_range(index);
    low_ = is_whole_ ? std::round(std::min(from, to)) : std::min(from, to);
    high_ = is_whole_ ? std::round(std::max(from, to)) : std::max(from, to);
    is_logarithmic_ = low_ > 0 && high_ > kWide * low_;
    if (low_ < high_) range_ = &*range;
    return;
  }
  const std::vector<config::AxisPoint>& points = axis_->points;
  if (!points.front().number) return;
  std::vector<std::size_t> order(points.size());
  for (std::size_t i = 0; i < order.size(); ++i) order[i] = i;
  std::ranges::stable_sort(order, {}, [&](std::size_t i) { return points[i].number; });
  rank_.resize(order.size());
  for (std::size_t i = 0; i < order.size(); ++i) rank_[order[i]] = i;
}

double SearchAxis::value_of(std::size_t point) const {
  return is_range() ? config::number_in_base_unit(axis_->points[point].changes.front().value)
                    : static_cast<double>(point);
}

double SearchAxis::position(double value) const {
  if (is_logarithmic_ && std::isinf(high_ / low_))
    return (std::log(value) - std::log(low_)) / (std::log(high_) - std::log(low_));
  if (is_range())
    return is_logarithmic_ ? std::log(value / low_) / std::log(high_ / low_) : (value - low_) / (high_ - low_);
  const double place = rank_.empty() ? value : static_cast<double>(rank_[static_cast<std::size_t>(value)]);
  return place / std::max(1.0, static_cast<double>(choices()) - 1);
}

double SearchAxis::value_at(double position) const {
  const auto count = static_cast<double>(choices());
  if (!is_range()) return std::clamp(std::floor(position * count), 0.0, count - 1);
  if (position <= 0 || position >= 1) return position <= 0 ? low_ : high_;
  if (is_logarithmic_ && std::isinf(high_ / low_))
    return rounded(std::pow(low_, 1 - position) * std::pow(high_, position));
  return rounded(is_logarithmic_ ? low_ * std::pow(high_ / low_, position) : low_ + (high_ - low_) * position);
}

// Next to 0, two values never differ by only 1 %.
double SearchAxis::finest_step(double value) const {
  constexpr double kShare = 0.01, kShareNextToZero = 1e-6;
  const double width = high_ - low_, step = kShare * std::min(std::abs(value), width);
  return is_whole_ ? std::max(1.0, std::floor(step)) : std::max(step, low_ > 0 ? 0 : kShareNextToZero * width);
}

// Values get no more digits than a step needs, so that they are easy to read and to type again.
double SearchAxis::rounded(double value) const {
  const double unit = std::pow(10, std::floor(std::log10(finest_step(value))));
  const double near = std::round(value / unit) * unit;
  const double written = is_whole_ ? near : std::strtod(fmt::format("{:.14g}", near).c_str(), nullptr);
  return std::isfinite(written) ? std::clamp(written, low_, high_) : low_;
}

double SearchAxis::moved(double value, double steps) const {
  return rounded(std::clamp(value + steps * finest_step(value), low_, high_));
}

std::vector<double> SearchAxis::neighbours(double value) const {
  std::vector<double> others;
  const auto own = static_cast<std::size_t>(value);
  for (std::size_t i = 0; !is_range() && i < choices(); ++i)
    if (rank_.empty() ? i != own : rank_[i] + 1 == rank_[own] || rank_[own] + 1 == rank_[i])
      others.push_back(static_cast<double>(i));
  return others;
}

double SearchAxis::with_margin(double value) const {
  const std::vector<config::AxisPoint>& points = axis_->points;
  if (is_unordered() || std::ranges::none_of(points.front().changes, sets_time_limit)) return value;
  if (is_range()) return value > 0 ? rounded(std::min(study::with_margin(PlanGoal::least, value), high_)) : value;
  const auto own = static_cast<std::size_t>(value);
  const auto next = std::ranges::find(rank_, rank_[own] + 1);
  return next == rank_.end() ? value : static_cast<double>(next - rank_.begin());
}

void SearchAxis::describe(double value, Design& design) const {
  const config::AxisPoint& point = axis_->points[is_range() ? 0 : static_cast<std::size_t>(value)];
  design.changes.insert(design.changes.end(), point.changes.begin(), point.changes.end());
  design.labels.push_back(point.label);
  if (!is_range()) return;
  design.changes.back().value = config::in_large_unit(config::value_like(value, range_->to));
  design.labels.back() = config::label_of(design.changes.back().value);
}

// The multiples of the square roots of primes fill a cube evenly (Weyl 1916), so the search draws no random numbers.
DesignSpace::DesignSpace(const Sweep& sweep) {
  for (std::size_t i = 0; i < sweep.axes().size(); ++i) axes_.emplace_back(sweep, i);
  std::vector<std::uint64_t> primes;
  for (std::uint64_t number = 2; primes.size() < 2 * axes_.size() + 1; ++number) {
    if (std::ranges::any_of(primes, [&](std::uint64_t prime) { return number % prime == 0; })) continue;
    primes.push_back(number);
    strides_.push_back(std::fmod(std::sqrt(static_cast<double>(number)), 1));
  }
}

double DesignSpace::evenly(std::uint64_t count, std::size_t stream) const {
  const double sum = 0.5 + static_cast<double>(count) * strides_[stream];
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
    const double margin = axes_[i].is_range() ? kShareOfAnEnd : 0;
    point.push_back(axes_[i].value_at(evenly(points_, i) * (1 + 2 * margin) - margin));
  }
  ++points_;
  return point;
}

DesignPoint DesignSpace::next_variation(DesignPoint point) {
  constexpr double kChanceOfRange = 0.7, kLongestMove = 0.5, kShortestMove = 0.01;
  const std::size_t count = axes_.size();
  const double reach = kLongestMove * std::pow(kShortestMove / kLongestMove, evenly(++variations_, 2 * count));
  for (std::size_t i = 0; i < count; ++i) {
    const SearchAxis& axis = axes_[i];
    if (evenly(variations_, count + i) >= (axis.is_range() ? kChanceOfRange : 1 / static_cast<double>(count))) continue;
    const double share = evenly(variations_, i);
    point[i] = axis.value_at(axis.is_range() ? axis.position(point[i]) + (2 * share - 1) * reach : share);
  }
  return point;
}

}  // namespace stakemine::study

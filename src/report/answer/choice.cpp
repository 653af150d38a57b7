// SPDX-License-Identifier: Apache-2.0
#include "report/answer/choice.hpp"

#include "stakemine/report/result_figures.hpp"
#include "stakemine/report/wording.hpp"

#include <algorithm>
#include <cmath>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

std::string percent_with_margin(double share, std::optional<double> margin) {
  if (!margin || *margin < 5e-5) return format_percent(share);
  const int decimals = std::clamp(-static_cast<int>(std::floor(std::log10(100 * *margin))), 0, 2);
  return fmt::format("{:.{}f} % ± {:.{}f}", 100 * share, decimals, 100 * *margin, decimals);
}

bool is_percentage(FigureUnit unit) {
  return unit == FigureUnit::share || unit == FigureUnit::percent || unit == FigureUnit::signed_percent ||
         unit == FigureUnit::flag;
}

// A task of the user's own may report its accuracy in per cent.
FigureUnit unit_to_write(std::string_view path, double value) {
  return path.ends_with("test_accuracy") && value > 1 ? FigureUnit::number : figure_of(path).unit;
}

std::string with_unit(FigureUnit unit, double value) {
  constexpr double kLargestCount = 1e18;
  if (!std::isfinite(value)) return std::isnan(value) ? "not a number" : "infinite";
  if (unit == FigureUnit::seconds) return format_duration(value);
  if (constexpr double kRoundingError = 1e-7; unit == FigureUnit::score && std::abs(value) < kRoundingError) return "0";
  if (value < 0 || value > kLargestCount) return format_significant(value);
  const auto whole = static_cast<std::uint64_t>(std::llround(value));
  if (unit == FigureUnit::bytes) return format_bytes(whole);
  constexpr std::uint64_t kLargestWithoutExponent = 999'999'999'999;
  const bool is_whole = unit == FigureUnit::count ? whole >= 100 : whole >= 1000 && whole <= kLargestWithoutExponent;
  return is_whole ? format_count(whole) : format_significant(value);
}

// The place of a margin's first digit. For a duration, it is one of the unit in which the margin is written.
double digit_of_margin(FigureUnit unit, double margin) {
  double scale = 1;
  for (const double seconds : {60.0, 3600.0, 86400.0})
    if (unit == FigureUnit::seconds && margin >= seconds) scale = seconds;
  return scale * std::pow(10, std::floor(std::log10(margin / scale)));
}

double rounded_margin(FigureUnit unit, double margin) {
  const double digit = digit_of_margin(unit, margin);
  return std::round(margin / digit) * digit;
}

// Whether value ± margin, exact and as it is written, stays among the values that the figure can have.
bool fits_range(FigureUnit unit, double value, double margin) {
  const statistics::Interval range = range_of(unit);
  const auto fits = [&](double middle, double half) {
    constexpr double kRoundingError = 1e-12;
    return middle - half >= range.low - kRoundingError && middle + half <= range.high + kRoundingError;
  };
  if (!std::isfinite(margin) || margin < 5e-5 * std::abs(value) || margin <= 0) return true;
  const double digit = std::pow(10, std::floor(std::log10(margin)));
  const auto rounded = [](double number, double step) { return std::round(number / step) * step; };
  if (!is_percentage(unit)) return fits(value, margin) && fits(value, rounded_margin(unit, margin));
  const double step = std::clamp(digit, 1e-4, 1e-2);
  return fits(value, margin) && fits(rounded(value, step), rounded(margin, step));
}

}  // namespace

std::string format_result(std::string_view path, double value, std::optional<double> margin) {
  const FigureUnit unit = unit_to_write(path, value);
  if (is_percentage(unit) && std::isfinite(value)) return percent_with_margin(value, margin);
  const std::string text = with_unit(unit, value);
  // A margin is left out if it cannot change the three digits of the value.
  if (!margin || !std::isfinite(*margin) || *margin <= 5e-4 * std::abs(value)) return text;
  const double digit = digit_of_margin(unit, std::min(*margin, std::abs(value) / 10));
  return fmt::format("{} ± {}", value == 0 ? text : with_unit(unit, std::round(value / digit) * digit),
                     with_unit(unit, rounded_margin(unit, *margin)));
}

std::string format_estimate(std::string_view path, double value, const std::optional<statistics::Interval>& interval) {
  const std::optional<double> margin = margin_of(value, interval);
  const FigureUnit unit = unit_to_write(path, value);
  if (!margin || fits_range(unit, value, *margin)) return format_result(path, value, margin);
  const statistics::Interval range = range_of(unit);
  const std::string low = format_result(path, std::max(interval->low, range.low));
  const std::string high = format_result(path, std::min(interval->high, range.high));
  if (low == high) return format_result(path, value);
  return fmt::format("{} ({} to {})", format_result(path, value), low, high);
}

std::string format_beside_limit(std::string_view path, double value, double limit) {
  std::string usual = format_result(path, value);
  if (usual != format_result(path, limit) || std::abs(value - limit) <= 1e-12 * std::abs(limit)) return usual;
  const FigureUnit unit = figure_of(path).unit;
  const double factor = is_percentage(unit) ? 100 : 1;
  const char* suffix = is_percentage(unit) ? " %" : "";
  if (unit == FigureUnit::seconds) suffix = " s";
  if (unit == FigureUnit::bytes) suffix = " bytes";
  constexpr int kMostDecimals = 24;
  int decimals = 0;
  while (decimals < kMostDecimals && std::abs(value - limit) * factor < std::pow(10, -decimals)) ++decimals;
  return fmt::format("{:.{}f}{}", factor * value, decimals, suffix);
}

config::Dimension dimension_of_figure(std::string_view path) {
  const FigureUnit unit = figure_of(path).unit;
  if (unit == FigureUnit::seconds) return config::Dimension::duration;
  if (unit == FigureUnit::bytes) return config::Dimension::size;
  return is_percentage(unit) && unit != FigureUnit::flag ? config::Dimension::share : config::Dimension::none;
}

ShownFigure figure_in_summary(std::string_view path, double value, std::string text) {
  return {.text = std::move(text),
          .value = value,
          .place = config::Value::make_object({{"file", "summary.json"}, {"pointer", fmt::format("/{}", path)}})};
}

ShownFigure figure_in_table(std::string file, std::string column, config::Value where, double value, std::string text) {
  return {.text = std::move(text),
          .value = value,
          .place = config::Value::make_object(
              {{"file", std::move(file)}, {"column", std::move(column)}, {"where", std::move(where)}})};
}

std::optional<double> margin_of(double value, const std::optional<statistics::Interval>& interval) {
  if (!interval) return std::nullopt;
  return std::max(interval->high - value, value - interval->low);
}

}  // namespace stakemine::report

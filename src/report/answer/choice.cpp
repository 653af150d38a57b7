// SPDX-License-Identifier: Apache-2.0
#include "report/answer/choice.hpp"

#include "stakemine/report/result_figures.hpp"
#include "stakemine/report/wording.hpp"

#include "report/text/plain_number.hpp"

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

// A duration and its margin are written in one unit. Returns its seconds and its name.
std::pair<double, const char*> unit_of_duration(double seconds) {
  for (const auto& unit : {std::pair{86400.0, " d"}, {3600.0, " h"}, {60.0, " min"}})
    if (seconds >= 10 * unit.first) return unit;
  if (seconds >= 1) return {1, " s"};
  return seconds >= 1e-3 ? std::pair{1e-3, " ms"} : std::pair{1e-6, " µs"};
}

std::string with_unit(FigureUnit unit, double value) {
  constexpr double kLargestCount = 1e18;
  if (!std::isfinite(value)) return std::isnan(value) ? "not a number" : "infinite";
  if (unit == FigureUnit::seconds) {
    const auto [size, name] = unit_of_duration(value);
    return value < 1 ? format_duration(value) : plain_number(value / size) + name;
  }
  if (constexpr double kRoundingError = 1e-7; unit == FigureUnit::score && std::abs(value) < kRoundingError) return "0";
  if (value < 0 || value > kLargestCount) return plain_number(value);
  const auto whole = static_cast<std::uint64_t>(std::llround(value));
  if (unit == FigureUnit::bytes) return format_bytes(whole);
  return unit == FigureUnit::count && whole >= 100 ? format_count(whole) : plain_number(value);
}

double rounded_to(double number, double digit) {
  return digit > 0 ? std::round(number / digit) * digit : number;
}

// Whether value ± margin, exact and as it is written, stays among the values that the figure can have.
bool fits_range(FigureUnit unit, double value, double margin) {
  const statistics::Interval range = range_of(unit);
  const auto fits = [&](double middle, double half) {
    constexpr double kRoundingError = 1e-12;
    return middle - half >= range.low - kRoundingError && middle + half <= range.high + kRoundingError;
  };
  if (!std::isfinite(margin) || margin < 5e-5 * std::abs(value) || margin <= 0) return true;
  const double scale = unit == FigureUnit::seconds ? unit_of_duration(value).first : 1;
  const double digit = scale * first_digit_of(margin / scale);
  if (!is_percentage(unit)) return fits(value, margin) && fits(value, rounded_to(margin, digit));
  const double step = std::clamp(digit, 1e-4, 1e-2);
  return fits(value, margin) && fits(rounded_to(value, step), rounded_to(margin, step));
}

}  // namespace

std::string format_result(std::string_view path, double value, std::optional<double> margin) {
  const FigureUnit unit = unit_to_write(path, value);
  if (is_percentage(unit) && std::isfinite(value)) return percent_with_margin(value, margin);
  const std::string text = with_unit(unit, value);
  // A margin is left out if it cannot change the three digits of the value.
  if (!margin || !std::isfinite(*margin) || *margin <= 5e-4 * std::abs(value)) return text;
  const bool is_time = unit == FigureUnit::seconds;
  const auto scale = is_time ? unit_of_duration(std::abs(value)) : std::pair{1.0, ""};
  const auto written = [&](double number, double precision) {
    const double digit = first_digit_of(precision / scale.first);
    if (unit == FigureUnit::bytes) return with_unit(unit, rounded_to(number, digit));
    return plain_number(number / scale.first, digit) + scale.second;
  };
  return written(value, std::min(*margin, std::abs(value) / 10)) + " ± " + written(*margin, *margin);
}

std::string format_estimate(std::string_view path, double value, const std::optional<statistics::Interval>& interval) {
  const std::optional<double> margin = margin_of(value, interval);
  const FigureUnit unit = unit_to_write(path, value);
  if (!margin || fits_range(unit, value, *margin)) return format_result(path, value, margin);
  const statistics::Interval range = range_of(unit);
  const std::string low = format_result(path, std::max(interval->low, range.low));
  const std::string high = format_result(path, std::min(interval->high, range.high));
  if (low == high || format_result(path, value).starts_with("under")) return format_result(path, value);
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

std::string factor_text(double factor) {
  if (!std::isfinite(factor) || factor <= 0) return format_significant(factor) + "×";
  const double digit = factor >= 9.95 ? 1 : factor >= 2 ? 0.1 : std::min(0.01, first_digit_of(factor) / 10);
  return plain_number(factor, digit) + "×";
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

// SPDX-License-Identifier: Apache-2.0
#include "report/answer/choice.hpp"

#include "report/store/result_figures.hpp"
#include "report/text/plain_number.hpp"
#include "report/text/text_width.hpp"
#include "report/text/wording.hpp"

#include <algorithm>
#include <cmath>
#include <set>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

int percent_decimals(double margin) {
  return std::clamp(-static_cast<int>(std::lround(std::log10(first_digit_of(100 * margin)))), 0, 2);
}

// A task of the user's own may report its accuracy in per cent.
FigureUnit unit_to_write(std::string_view path, double value) {
  return path.ends_with("test_accuracy") && value > 1 ? FigureUnit::number : figure_of(path).unit;
}

struct WrittenUnit {
  const char* name = "";
  double size = 1, least = 0;  // It is the usual unit from the value `least`.
};

std::span<const WrittenUnit> written_units(FigureUnit unit) {
  static constexpr WrittenUnit kNone[1]{}, kPercent[]{{" %", 0.01}};
  static constexpr WrittenUnit kTimes[]{{" ns", 1e-9},     {" µs", 1e-6, 1e-6}, {" ms", 1e-3, 1e-3}, {" s", 1, 1},
                                        {" min", 60, 600}, {" h", 3600, 36e3},  {" d", 86400, 864e3}};
  static constexpr WrittenUnit kSizes[]{{" bytes"},          {" kB", 1e3, 1e3},   {" MB", 1e6, 1e6},  {" GB", 1e9, 1e9},
                                        {" TB", 1e12, 1e12}, {" PB", 1e15, 1e15}, {" EB", 1e18, 1e18}};
  if (unit == FigureUnit::seconds) return kTimes;
  if (unit == FigureUnit::bytes) return kSizes;
  return is_percentage(unit) ? kPercent : kNone;
}

const WrittenUnit& usual_unit(const CellNumber& number) {
  constexpr double kRoundedUp = 0.9995;
  const double size = number.value == 0 ? 1 : std::abs(number.value);
  const auto is_too_large = [&](const WrittenUnit& one) { return size < kRoundedUp * one.least; };
  return *std::prev(std::ranges::find_if(written_units(number.unit), is_too_large));
}

double margin_of(const CellNumber& number) {
  return std::max(number.high - number.value, number.value - number.low);
}

// An interval is left out if it cannot change the three digits of the value.
bool shows_interval(const CellNumber& number) {
  if (!is_percentage(number.unit)) return margin_of(number) > 5e-4 * std::abs(number.value);
  return margin_of(number) >= 5e-5 && (std::abs(number.value) >= 5e-4 || number.low >= 0 || number.high >= 1e-3);
}

double rounded_to(double number, double digit) {
  return digit > 0 ? std::round(number / digit) * digit : number;
}

// Whether value ± margin, exact or as it is written, leaves the values that the figure can have.
bool needs_range(const CellNumber& number, const WrittenUnit& unit) {
  const statistics::Interval range = range_of(number.unit);
  const auto leaves = [&](double middle, double half) {
    constexpr double kRoundingError = 1e-12;
    return middle - half < range.low - kRoundingError || middle + half > range.high + kRoundingError;
  };
  const double value = number.value, margin = margin_of(number);
  if (!shows_interval(number)) return false;
  const double digit = unit.size * first_digit_of(margin / unit.size);
  if (!is_percentage(number.unit)) return leaves(value, margin) || leaves(value, rounded_to(margin, digit));
  const double step = std::clamp(digit, 1e-4, 1e-2);
  return leaves(value, margin) || leaves(rounded_to(value, step), rounded_to(margin, step));
}

// Writes a value with three digits, or with those that its margin supports.
std::string value_text(FigureUnit kind, double value, const WrittenUnit& unit, double margin = 0) {
  if (is_percentage(kind))
    return margin > 0 ? fmt::format("{:.{}f} %", 100 * value, percent_decimals(margin)) : format_percent(value);
  if (constexpr double kRoundingError = 1e-7; kind == FigureUnit::score && std::abs(value) < kRoundingError) return "0";
  if (margin <= 0) return plain_number(value / unit.size) + unit.name;
  const double digit = first_digit_of(std::min(margin, std::abs(value) / 10) / unit.size);
  return plain_number(value / unit.size, digit) + unit.name;
}

std::string value_beside_limit(const CellNumber& number, const WrittenUnit& unit, double margin) {
  const double limit = number.limit.value_or(number.value), gap = std::abs(number.value - limit);
  const auto text = [&](double value) { return value_text(number.unit, value, unit, margin); };
  if (!number.limit || text(number.value) != text(limit)) return text(number.value);
  if (margin > 0) return value_beside_limit(number, unit, 0);
  if (gap <= 1e-12 * std::abs(limit)) return text(number.value);
  return plain_number(number.value / unit.size, std::min(1.0, first_digit_of(gap / unit.size))) + unit.name;
}

// Whether the one decimal of a percentage lies outside an interval whose ends are written with two.
bool is_rounded_out_of_interval(const CellNumber& number) {
  constexpr double kDecimal = 1e-3;
  if (!is_percentage(number.unit) || margin_of(number) >= kDecimal) return false;
  if (number.value < kDecimal || number.value > 1 - kDecimal) return false;  // written as "under" or "over"
  const double written = rounded_to(number.value, kDecimal);
  return written < number.low || written > number.high;
}

struct Notation {
  const WrittenUnit* unit = nullptr;
  bool has_ranges = false;  // instead of margins

  [[nodiscard]] std::string write(const CellNumber& number) const {
    const double margin = shows_interval(number) ? margin_of(number) : 0;
    std::string value = value_beside_limit(number, *unit, has_ranges ? 0 : margin);
    if (margin == 0) return value;
    const statistics::Interval range = range_of(number.unit);
    const auto end = [&](double exact) {
      const double digit = is_percentage(number.unit) ? std::min(0.1, first_digit_of(100 * margin)) : 0;
      return plain_number(rounded_to(std::clamp(exact, range.low, range.high) / unit->size, digit));
    };
    if (has_ranges && !number.limit && is_rounded_out_of_interval(number)) value = end(number.value) + " %";
    if (has_ranges) return fmt::format("{} ({} to {})", value, end(number.low), end(number.high));
    if (is_percentage(number.unit)) return fmt::format("{} ± {:.{}f}", value, 100 * margin, percent_decimals(margin));
    return value + " ± " + plain_number(margin / unit->size, first_digit_of(margin / unit->size)) + unit->name;
  }
};

Notation shortest_notation(std::span<const CellNumber> numbers) {
  std::set<const WrittenUnit*> usual;
  for (const CellNumber& number : numbers)
    if (number.value != 0) usual.insert(&usual_unit(number));
  if (usual.empty()) usual.insert(&usual_unit(numbers.front()));
  for (const WrittenUnit& unit : written_units(numbers.front().unit))
    if (unit.size == numbers.front().fixed_unit) usual = {&unit};
  std::map<std::size_t, Notation> by_length;
  for (const WrittenUnit* unit = *usual.begin(); unit <= *usual.rbegin(); ++unit) {
    const Notation notation{unit, std::ranges::any_of(numbers, [&](auto& one) { return needs_range(one, *unit); })};
    std::size_t length = 0;
    for (const CellNumber& number : numbers) length += width_of_text(notation.write(number));
    by_length.emplace(length, notation);
  }
  return by_length.begin()->second;
}

}  // namespace

bool is_percentage(FigureUnit unit) {
  return unit == FigureUnit::share || unit == FigureUnit::percent || unit == FigureUnit::signed_percent ||
         unit == FigureUnit::flag;
}

Clause number_cell(std::string_view path, double value, const std::optional<statistics::Interval>& interval,
                   std::optional<double> limit) {
  if (!std::isfinite(value)) return std::isnan(value) ? "not a number" : "infinite";
  CellNumber number{unit_to_write(path, value), value, value, value, limit};
  if (interval && std::isfinite(interval->high - interval->low))
    number = {number.unit, value, interval->low, interval->high, limit};
  Clause cell{shortest_notation({&number, 1}).write(number)};
  cell.numbers.push_back({number, 0, cell.text.size()});
  return cell;
}

std::map<CellNumber, std::string> give_one_notation(std::span<Clause* const> cells) {
  std::map<FigureUnit, std::vector<CellNumber>> by_unit;
  for (const Clause* cell : cells)
    for (const Clause::Number& number : cell->numbers) by_unit[number.exact.unit].push_back(number.exact);
  std::map<CellNumber, std::string> texts;
  for (const auto& [unit, numbers] : by_unit)
    for (const Notation notation = shortest_notation(numbers); const CellNumber& number : numbers)
      texts[number] = notation.write(number);
  for (Clause* cell : cells) cell->write_numbers([&](const CellNumber& number) { return texts.at(number); });
  return texts;
}

double common_time_unit(std::span<const double> times_s) {
  constexpr double kLargeGain = 100;
  std::vector<CellNumber> numbers;
  for (const double time_s : times_s) numbers.push_back({FigureUnit::seconds, time_s, time_s, time_s});
  const double of_short_time = usual_unit({FigureUnit::seconds, std::ranges::min(times_s) / kLargeGain}).size;
  return std::min(shortest_notation(numbers).unit->size, std::max(1.0, of_short_time));
}

Clause in_time_unit(Clause clause, double unit_s) {
  for (Clause::Number& number : clause.numbers)
    if (number.exact.unit == FigureUnit::seconds) number.exact.fixed_unit = unit_s;
  clause.write_numbers([](const CellNumber& number) { return shortest_notation({&number, 1}).write(number); });
  return clause;
}

std::string format_result(std::string_view path, double value) {
  return number_cell(path, value).text;
}

std::string format_beside_limit(std::string_view path, double value, double limit) {
  return number_cell(path, value, {}, limit).text;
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

}  // namespace stakemine::report

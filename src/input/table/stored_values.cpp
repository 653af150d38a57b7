// SPDX-License-Identifier: Apache-2.0
#include "input/table/stored_values.hpp"

#include "input/table/csv.hpp"
#include "input/text/cell_text.hpp"
#include "input/text/code_points.hpp"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <ctime>
#include <optional>

#include <fmt/format.h>

namespace stakemine::config {
namespace {

constexpr double kSecondsOfDay = 86'400;

// Returns the signs of a format that have a meaning, in small letters. Literal texts, colours and conditions have none,
// but an elapsed time such as [ss] has.
std::string signs_of_code(std::string_view code) {
  std::string signs;
  for (std::size_t i = 0; i < code.size(); ++i) {
    if (code[i] == '"' || code[i] == '[') {
      const std::size_t end = std::min(code.find(code[i] == '"' ? '"' : ']', i + 1), code.size());
      const std::string_view inside = code.substr(i + 1, end - i - 1);
      if (code[i] == '[' && !inside.empty() && inside.find_first_not_of("hHmMsS") == std::string_view::npos)
        signs.append("[").append(inside);
      i = end;
    } else if (code[i] == '\\' || code[i] == '_' || code[i] == '*') {
      ++i;
    } else if (code[i] != ' ') {
      signs += code[i];
    }
  }
  return spelling_key(signs);
}

// Moves the decimal point in the digits. A product would have rounding errors: 0.07 * 100 is not 7.
std::string shown_percentage(double share) {
  const std::string digits = fmt::format("{}", share);
  const std::size_t mark = std::min(digits.find('e'), digits.size());
  const int exponent = mark < digits.size() ? std::stoi(digits.substr(mark + 1)) : 0;
  double percent = 0;
  if (!parse_number(fmt::format("{}e{}", digits.substr(0, mark), exponent + 2), percent)) return "#NUM!";
  return fmt::format("{}%", percent);
}

std::string date_text(double days, double day_of_1970) {
  const std::time_t since_1970 = std::llround(days * kSecondsOfDay) - std::llround(day_of_1970 * kSecondsOfDay);
  std::tm parts{};
  ::gmtime_r(&since_1970, &parts);
  std::string date = fmt::format("{}-{:02}-{:02}", parts.tm_year + 1900, parts.tm_mon + 1, parts.tm_mday);
  if (parts.tm_hour + parts.tm_min + parts.tm_sec == 0) return date;
  return fmt::format("{} {:02}:{:02}:{:02}", date, parts.tm_hour, parts.tm_min, parts.tm_sec);
}

std::string clock_text(double days) {
  const std::int64_t ms = std::llround(days * kSecondsOfDay * 1000);
  const std::string whole = fmt::format("{}:{:02}:{:02}", ms / 3'600'000, ms / 60'000 % 60, ms / 1000 % 60);
  return ms % 1000 == 0 ? whole : fmt::format("{}.{:03}", whole, ms % 1000);
}

// Twelve digits hide the rounding errors of the conversion to days and back.
std::string duration_text(double days, NumberFormat format) {
  if (format == NumberFormat::hours) return fmt::format("{:.12g} h", days * 24);
  if (format == NumberFormat::minutes) return fmt::format("{:.12g} min", days * 24 * 60);
  return fmt::format("{:.12g} s", days * kSecondsOfDay);
}

// Returns the 16 bits of an escape at the beginning of the text.
std::optional<char32_t> escaped_unit(std::string_view text) {
  if (text.size() < 7 || !text.starts_with("_x") || text[6] != '_') return std::nullopt;
  std::uint16_t unit = 0;
  if (std::from_chars(text.data() + 2, text.data() + 6, unit, 16).ptr != text.data() + 6) return std::nullopt;
  return unit;
}

}  // namespace

NumberFormat format_of_code(std::string_view code) {
  const std::string signs = signs_of_code(code);
  if (signs.find_first_of("yd") != std::string::npos) return NumberFormat::date;
  if (signs.find(':') != std::string::npos) return NumberFormat::time;
  if (signs.starts_with('s') || signs.starts_with("[s")) return NumberFormat::seconds;
  if (signs.starts_with('h') || signs.starts_with("[h")) return NumberFormat::hours;
  if (signs.starts_with("[m") || (signs.starts_with('m') && signs.find('s') != std::string::npos))
    return NumberFormat::minutes;
  if (signs.starts_with('m')) return NumberFormat::date;  // It shows the month.
  return signs.find('%') != std::string::npos ? NumberFormat::percent : NumberFormat::plain;
}

NumberFormat built_in_format(std::size_t id) {
  if (id == 9 || id == 10) return NumberFormat::percent;
  if ((id >= 18 && id <= 21) || (id >= 45 && id <= 47)) return NumberFormat::time;
  const bool is_date = (id >= 14 && id <= 22) || (id >= 27 && id <= 36) || (id >= 50 && id <= 58);
  return is_date ? NumberFormat::date : NumberFormat::plain;
}

TypedText shown_number(std::string_view stored, NumberFormat format, double day_of_1970) {
  constexpr double kLastDay = 2'958'465;  // 9999-12-31
  stored = trimmed(stored);
  double number = 0;
  if (!parse_number(stored, number) || !std::isfinite(number)) return {CellType::text, std::string{stored}};
  if (format == NumberFormat::percent) {
    std::string text = shown_percentage(number);
    return {is_spreadsheet_error(text) ? CellType::error : CellType::number, std::move(text)};
  }
  if (format == NumberFormat::plain || number < 0 || number > kLastDay) {
    // A whole number keeps its digits, because an identifier may have more than a double holds.
    const bool is_whole = stored.find_first_not_of("-0123456789") == std::string_view::npos;
    return {CellType::number, is_whole ? std::string{stored} : fmt::format("{}", number)};
  }
  if (format == NumberFormat::date) return {CellType::date, date_text(number, day_of_1970)};
  return {CellType::time, format == NumberFormat::time ? clock_text(number) : duration_text(number, format)};
}

std::string without_escapes(std::string_view text) {
  constexpr std::size_t kEscapeBytes = 7;
  std::string plain;
  for (;;) {
    const std::size_t position = std::min(text.find("_x"), text.size());
    plain.append(text.substr(0, position));
    text.remove_prefix(position);
    if (text.empty()) return plain;
    const std::optional<char32_t> unit = escaped_unit(text);
    text.remove_prefix(unit ? kEscapeBytes : 1);
    char32_t point = unit.value_or(U'_');
    // As in UTF-16, a character above U+FFFF has two units.
    if (const char32_t low = escaped_unit(text).value_or(0); point >> 10U == 0x36 && low >> 10U == 0x37) {
      point = 0x10000 + ((point & 0x3FFU) << 10U | (low & 0x3FFU));
      text.remove_prefix(kEscapeBytes);
    }
    append_utf8(point >= 0xD800 && point < 0xE000 ? U'\uFFFD' : point, plain);
  }
}

}  // namespace stakemine::config

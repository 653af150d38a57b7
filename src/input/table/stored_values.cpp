// SPDX-License-Identifier: Apache-2.0
#include "input/table/stored_values.hpp"

#include "input/table/csv.hpp"
#include "input/table/dates.hpp"
#include "input/text/cell_text.hpp"
#include "input/text/code_points.hpp"

#include <algorithm>
#include <charconv>
#include <chrono>
#include <cmath>
#include <optional>

#include <fmt/format.h>

namespace stakemine::config {
namespace {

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

// Some programs store only 15 digits, which moves a date by up to 5 µs. Such a distance from a whole millisecond is
// therefore dropped.
std::chrono::microseconds time_of_days(double days) {
  constexpr std::chrono::microseconds kStoringError{5};
  const double whole_days = std::floor(days);
  const std::chrono::microseconds in_day{std::llround((days - whole_days) * kSecondsOfDay * 1e6)};
  const std::chrono::microseconds exact = std::chrono::days{std::llround(whole_days)} + in_day;
  const std::chrono::microseconds rounded = std::chrono::round<std::chrono::milliseconds>(exact);
  return std::chrono::abs(exact - rounded) <= kStoringError ? rounded : exact;
}

// \param hour_digits the least number.
std::string clock_text(std::chrono::microseconds time, int hour_digits) {
  const std::chrono::hh_mm_ss clock{time};
  std::string whole = fmt::format("{:0{}}:{:02}:{:02}", clock.hours().count(), hour_digits, clock.minutes().count(),
                                  clock.seconds().count());
  const std::int64_t microseconds = clock.subseconds().count();
  if (microseconds == 0) return whole;
  if (microseconds % 1000 == 0) return fmt::format("{}.{:03}", whole, microseconds / 1000);
  return fmt::format("{}.{:06}", whole, microseconds);
}

std::string date_text(double days, double day_of_1970) {
  const std::chrono::sys_time<std::chrono::microseconds> time{time_of_days(days - day_of_1970)};
  const std::chrono::sys_days day = std::chrono::floor<std::chrono::days>(time);
  const std::chrono::year_month_day civil{day};
  std::string date = fmt::format("{}-{:02}-{:02}", int{civil.year()}, unsigned{civil.month()}, unsigned{civil.day()});
  if (time == day) return date;
  return fmt::format("{} {}", date, clock_text(time - day, 2));
}

// An "m" means minutes after hours or before seconds, and a month anywhere else.
bool shows_month(std::string signs) {
  std::erase_if(signs, [](char sign) { return std::string_view{"dhms"}.find(sign) == std::string_view::npos; });
  signs.erase(std::unique(signs.begin(), signs.end()), signs.end());
  const std::string padded = " " + signs + " ";
  for (std::size_t i = 1; i + 1 < padded.size(); ++i)
    if (padded[i] == 'm' && padded[i - 1] != 'h' && padded[i + 1] != 's') return true;
  return false;
}

// A format such as `d "days" hh:mm:ss` shows a duration. With "ddd", it shows the day of the week.
bool counts_days(const std::string& signs) {
  const auto has = [&](std::string_view sign) { return signs.find(sign) != std::string::npos; };
  return has("d") && has("h") && !has("y") && !has("ddd") && !shows_month(signs);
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
  if (counts_days(signs)) return NumberFormat::time;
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
  if ((id >= 18 && id <= 21) || id == 32 || id == 33 || (id >= 45 && id <= 47)) return NumberFormat::time;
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
  // The built-in formats 34, 35, 55 and 56 show times in Chinese, and dates in other languages.
  if (format == NumberFormat::date && number < 1) format = NumberFormat::time;
  if (format == NumberFormat::date) return {CellType::date, date_text(number, day_of_1970)};
  return {CellType::time,
          format == NumberFormat::time ? clock_text(time_of_days(number), 1) : duration_text(number, format)};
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

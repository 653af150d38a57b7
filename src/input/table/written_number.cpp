// SPDX-License-Identifier: Apache-2.0
#include "input/table/written_number.hpp"

#include "input/table/csv.hpp"
#include "input/text/cell_text.hpp"
#include "input/text/code_points.hpp"

#include <algorithm>
#include <array>
#include <cmath>

namespace stakemine::config {
namespace {

constexpr std::string_view kDigits = "0123456789";

bool has_digit_at(std::string_view text, std::size_t position) {
  return position < text.size() && text[position] >= '0' && text[position] <= '9';
}

// Replaces typographic signs, spaces and digits by those of ASCII.
std::string with_ascii_signs(std::string_view text) {
  std::string plain;
  while (!text.empty()) {
    char32_t point = narrow_form(take_code_point(text));
    if (point == U'−') point = U'-';
    if (point == U'’') point = U'\'';
    if (point == 0xA0 || point == 0x2009 || point == 0x202F) point = U' ';
    append_utf8(point, plain);
  }
  return plain;
}

std::string_view take_sign(std::string_view& text) {
  const std::string_view sign = text.substr(0, text.starts_with('-') || text.starts_with('+') ? 1 : 0);
  text.remove_prefix(sign.size());
  return sign;
}

std::string_view take_currency(std::string_view& text) {
  constexpr std::array<std::string_view, 13> kCurrencies{"$", "€", "£",   "¥",  "₹",    "₩",   "₿",
                                                         "τ", "Ξ", "US$", "R$", "CHF ", "EUR "};
  for (const std::string_view currency : kCurrencies) {
    if (!text.starts_with(currency)) continue;
    text = trimmed(text.substr(currency.size()));
    return trimmed(currency);
  }
  return {};
}

// Takes the digits with the marks and separators between them.
std::string_view take_digits(std::string_view& text) {
  std::size_t end = 0;
  while (has_digit_at(text, end) || (end < text.size() && (text[end] == '.' || text[end] == ',')) ||
         (end > 0 && has_digit_at(text, end + 1) && (text[end] == ' ' || text[end] == '\'')))
    ++end;
  const std::string_view digits = text.substr(0, end);
  text.remove_prefix(end);
  return digits;
}

std::string_view take_exponent(std::string_view& text) {
  if (!text.starts_with('e') && !text.starts_with('E')) return {};
  std::size_t end = text.size() > 1 && (text[1] == '-' || text[1] == '+') ? 2 : 1;
  if (!has_digit_at(text, end)) return {};
  while (has_digit_at(text, end)) ++end;
  const std::string_view exponent = text.substr(0, end);
  text.remove_prefix(end);
  return exponent;
}

// Returns whether one separator divides the digits into thousands, or as in India: 12,34,567.
bool is_in_thousands(std::string_view whole) {
  const std::size_t first = whole.find_first_not_of(kDigits);
  if (first == std::string_view::npos) return true;
  if (first == 0 || first > 3 || whole.front() == '0') return false;
  const char separator = whole[first];
  for (whole.remove_prefix(first); !whole.empty();) {
    if (whole.front() != separator) return false;
    whole.remove_prefix(1);
    const std::size_t digits = std::min(whole.find_first_not_of(kDigits), whole.size());
    whole.remove_prefix(digits);
    if (digits != 3 && (digits != 2 || separator != ',' || whole.empty())) return false;
  }
  return true;
}

std::optional<double> value_with_mark(std::string_view digits, char mark, std::string_view sign,
                                      std::string_view exponent) {
  const std::size_t position = std::min(digits.find(mark), digits.size());
  const std::string_view whole = digits.substr(0, position),
                         fraction = digits.substr(std::min(position + 1, digits.size()));
  if (!is_in_thousands(whole) || fraction.find_first_not_of(kDigits) != std::string_view::npos) return std::nullopt;
  if (!exponent.empty() && whole.find_first_not_of(kDigits) != std::string_view::npos) return std::nullopt;
  std::string plain = sign == "-" ? "-" : "";
  for (std::size_t i = 0; i < whole.size(); ++i)
    if (has_digit_at(whole, i)) plain += whole[i];
  plain.append(".").append(fraction).append(exponent);
  double value = 0;
  return parse_number(plain, value) && std::isfinite(value) ? std::optional{value} : std::nullopt;
}

bool can_begin_unit(char byte) {
  return byte == '%' || byte == '$' || (byte >= 'a' && byte <= 'z') || (byte >= 'A' && byte <= 'Z') ||
         static_cast<unsigned char>(byte) >= 0x80;
}

}  // namespace

WrittenNumber read_written_number(std::string_view text) {
  constexpr std::size_t kLongest = 100;
  if (text.size() > kLongest) return {};
  const std::string plain = with_ascii_signs(text);
  std::string_view rest = plain;
  std::string_view sign = take_sign(rest);
  const std::string_view currency = take_currency(rest);
  if (sign.empty()) sign = take_sign(rest);
  const std::string_view digits = take_digits(rest);
  if (digits.empty()) return {};
  const std::string_view exponent = take_exponent(rest), unit = trimmed(rest);
  // "26 Jun 2024" and "5 to 10" have more digits.
  const std::size_t space = unit.find(' ');
  if (!unit.empty() && (!currency.empty() || !can_begin_unit(unit.front()) ||
                        unit.find_first_of(kDigits, space) != std::string_view::npos))
    return {};
  const bool is_sign =
      !unit.empty() && (unit.front() == '%' || unit.front() == '$' || static_cast<unsigned char>(unit.front()) >= 0x80);
  return {.with_point = value_with_mark(digits, '.', sign, exponent),
          .with_comma = value_with_mark(digits, ',', sign, exponent),
          .unit = std::string{currency.empty() ? unit : currency},
          .is_unit_apart = !currency.empty() || is_sign || rest.starts_with(' ')};
}

std::optional<NumberWithUnit> stored_number(std::string_view text) {
  const std::size_t end = std::min(text.find_first_of("% "), text.size());
  double number = 0;
  if (!parse_number(text.substr(0, end), number) || !std::isfinite(number)) return std::nullopt;
  return NumberWithUnit{number, std::string{trimmed(text.substr(end))}};
}

}  // namespace stakemine::config

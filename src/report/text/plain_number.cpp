// SPDX-License-Identifier: Apache-2.0
#include "report/text/plain_number.hpp"

#include "stakemine/report/wording.hpp"

#include <algorithm>
#include <cmath>

#include <fmt/core.h>

namespace stakemine::report {

double first_digit_of(double number) {
  return std::pow(10, std::floor(std::log10(number)));
}

std::string plain_number(double number, double digit) {
  constexpr double kLeast = 1e-12, kMost = 1e15;
  const double rounded = digit > 0 ? std::round(number / digit) * digit : number, size = std::abs(rounded);
  if (size == 0) return "0";
  if (!std::isfinite(size) || size < kLeast || size >= kMost) return format_significant(rounded);
  const int decimals = std::max(0, -static_cast<int>(std::lround(std::log10(digit))));
  std::string text = fmt::format("{:.{}f}", size, decimals);
  for (std::size_t place = std::min(text.find('.'), text.size()); place > 3; place -= 3) text.insert(place - 3, ",");
  return (rounded < 0 ? "-" : "") + text;
}

std::string plain_number(double number) {
  if (number == 0) return "0";
  return without_final_zeros(plain_number(number, std::min(1.0, first_digit_of(std::abs(number)) / 100)));
}

std::string without_final_zeros(std::string number) {
  if (number.find('.') == std::string::npos || number.find('e') != std::string::npos) return number;
  number.erase(number.find_last_not_of('0') + 1);
  if (number.back() == '.') number.pop_back();
  return number;
}

}  // namespace stakemine::report

// SPDX-License-Identifier: Apache-2.0
#include "report/text/plain_number.hpp"

#include "report/text/wording.hpp"

#include <algorithm>
#include <cmath>

#include <fmt/core.h>

namespace stakemine::report {

double first_digit_of(double number) {
  return std::pow(10, std::floor(std::log10(number) + 1e-9));
}

std::string plain_number(double number, double digit) {
  constexpr double kMin = 1e-12, kMax = 1e15;
  const double rounded = digit > 0 ? std::round(number / digit) * digit : number, size = std::abs(rounded);
  if (size == 0) return "0";
  if (!std::isfinite(size) || size < kMin || size >= kMax) return format_significant(rounded);
  const int decimals = std::max(0, -static_cast<int>(std::lround(std::log10(digit))));
  std::string text = fmt::format("{:.{}f}", size, decimals);
  for (std::size_t position = std::min(text.find('.'), text.size()); position > 3; position -= 3)
    text.insert(position - 3, ",");
  return (rounded < 0 ? "-" : "") + text;
}

std::string plain_number(double number) {
  if (number == 0) return "0";
  std::string text = plain_number(number, std::min(1.0, first_digit_of(std::abs(number)) / 100));
  if (text.find('.') == std::string::npos || text.find('e') != std::string::npos) return text;
  text.erase(text.find_last_not_of('0') + 1);
  if (text.back() == '.') text.pop_back();
  return text;
}

}  // namespace stakemine::report

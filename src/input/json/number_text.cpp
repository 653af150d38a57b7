// SPDX-License-Identifier: Apache-2.0
#include "input/json/number_text.hpp"

#include <charconv>
#include <cmath>
#include <limits>

namespace stakemine::config {

char* write_number(char* out, double number) {
  if (std::isnan(number)) number = std::numeric_limits<double>::quiet_NaN();  // its sign means nothing
  const double size = std::abs(number);
  const bool is_fixed = size == 0 || (size >= 1e-4 && size < 1e16);
  const std::chars_format format = is_fixed ? std::chars_format::fixed : std::chars_format::scientific;
  return std::to_chars(out, out + kNumberTextBytes, number, format).ptr;
}

}  // namespace stakemine::config

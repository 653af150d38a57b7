// SPDX-License-Identifier: Apache-2.0
#include "stakemine/config/number_text.hpp"

#include <cmath>
#include <limits>

#include <fmt/compile.h>

namespace stakemine::config {

// With fmt 9, every source that calls format_to compiles the whole formatting of numbers, which takes four seconds.
// fmt::format is already compiled, but allocates memory.
char* write_number(char* out, double number) {
  if (std::isnan(number)) number = std::numeric_limits<double>::quiet_NaN();  // its sign means nothing
  return fmt::format_to(out, FMT_COMPILE("{}"), number);
}

}  // namespace stakemine::config

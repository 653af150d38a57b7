// SPDX-License-Identifier: Apache-2.0
#include "stakemine/input/range.hpp"

#include <fmt/core.h>

namespace stakemine::config {
namespace {

std::string bound_text(double value, Dimension dimension) {
  return dimension == Dimension::inherited || dimension == Dimension::none ? fmt::format("{}", value)
                                                                           : format_quantity(value, dimension);
}

}  // namespace

bool Range::contains(double value) const {
  return (open_minimum ? value > minimum : value >= minimum) && (open_maximum ? value < maximum : value <= maximum);
}

std::string Range::text(Dimension dimension) const {
  std::string text;
  if (minimum != -std::numeric_limits<double>::infinity())
    text = fmt::format("{} {}", open_minimum ? ">" : "≥", bound_text(minimum, dimension));
  if (maximum != std::numeric_limits<double>::infinity())
    text +=
        fmt::format("{}{} {}", text.empty() ? "" : " and ", open_maximum ? "<" : "≤", bound_text(maximum, dimension));
  return text;
}

Range at_least(double minimum) {
  return {.minimum = minimum};
}
Range above(double minimum) {
  return {.minimum = minimum, .open_minimum = true};
}
Range between(double minimum, double maximum) {
  return {.minimum = minimum, .maximum = maximum};
}
Range half_open_range(double minimum, double maximum) {
  return {.minimum = minimum, .maximum = maximum, .open_maximum = true};
}

}  // namespace stakemine::config

// SPDX-License-Identifier: Apache-2.0
#include "report/text/text_width.hpp"

#include "input/text/code_points.hpp"

namespace stakemine::report {

std::size_t& terminal_width() {
  static std::size_t width = kStandardWidth;
  return width;
}

std::size_t width_of_text(std::string_view text) {
  std::size_t width = 0;
  while (!text.empty()) width += config::width_of_character(config::take_code_point(text));
  return width;
}

}  // namespace stakemine::report

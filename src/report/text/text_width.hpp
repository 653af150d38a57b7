// SPDX-License-Identifier: Apache-2.0
/// Counts the characters of UTF-8 texts, for tables in a terminal.
#pragma once

#include <algorithm>
#include <cstddef>
#include <string>

namespace stakemine::report {

[[nodiscard]] inline bool begins_character(char byte) {
  return (static_cast<unsigned char>(byte) & 0xC0U) != 0x80U;
}

[[nodiscard]] inline std::size_t width_of_text(const std::string& text) {
  return static_cast<std::size_t>(std::ranges::count_if(text, begins_character));
}

}  // namespace stakemine::report

// SPDX-License-Identifier: Apache-2.0
/// Reads single characters of texts in UTF-8.
#pragma once

#include <algorithm>
#include <bit>
#include <cstddef>
#include <string>
#include <string_view>

namespace stakemine::config {

[[nodiscard]] inline bool is_continuation_byte(char byte) {
  return (static_cast<unsigned char>(byte) & 0xC0U) == 0x80U;
}

/// Removes the first character of a text that is not empty, and returns it. Invalid UTF-8 gives some character.
[[nodiscard]] inline char32_t take_code_point(std::string_view& text) {
  const auto first = static_cast<unsigned char>(text.front());
  const auto leading_ones = static_cast<unsigned>(std::countl_one(first));
  const std::size_t bytes = std::min<std::size_t>(std::clamp(leading_ones, 1U, 4U), text.size());
  char32_t point = first & (0x7FU >> leading_ones);
  for (std::size_t i = 1; i < bytes; ++i) point = point << 6U | (static_cast<unsigned char>(text[i]) & 0x3FU);
  text.remove_prefix(bytes);
  return point;
}

inline void append_utf8(char32_t point, std::string& text) {
  if (point < 0x80) {
    text.push_back(static_cast<char>(point));
    return;
  }
  const unsigned more = 1U + (point >= 0x800 ? 1U : 0U) + (point >= 0x10000 ? 1U : 0U);
  text.push_back(static_cast<char>(0xFF80U >> more | point >> (6 * more)));
  for (unsigned i = more; i > 0; --i) text.push_back(static_cast<char>(0x80U | (point >> (6 * (i - 1)) & 0x3FU)));
}

/// Returns the ASCII character for a full-width form, as East Asian keyboards type it. Any other character stays.
[[nodiscard]] inline char32_t narrow_form(char32_t point) {
  return point >= 0xFF01 && point <= 0xFF5E ? point - 0xFEE0 : point;
}

}  // namespace stakemine::config

// SPDX-License-Identifier: Apache-2.0
/// Reads, writes and compares the characters of texts in UTF-8, with the library utf8proc.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace stakemine::config {

[[nodiscard]] inline bool is_continuation_byte(char byte) {
  return (static_cast<unsigned char>(byte) & 0xC0U) == 0x80U;
}

[[nodiscard]] inline bool is_ascii(std::string_view text) {
  unsigned char all_bits = 0;
  for (const char byte : text) all_bits |= static_cast<unsigned char>(byte);
  return all_bits < 0x80;
}

/// Returns the number of bytes before the first one that is not valid UTF-8.
[[nodiscard]] std::size_t length_of_utf8(std::string_view text);

[[nodiscard]] inline bool is_utf8(std::string_view text) {
  return length_of_utf8(text) == text.size();
}

/// Removes the first character of a text that is not empty, and returns it. An invalid byte gives U+FFFD.
[[nodiscard]] char32_t take_code_point(std::string_view& text);

void append_utf8(char32_t point, std::string& text);

/// Returns the text with folded case, with accents as characters of their own (NFKD), and without invisible marks. A
/// text that is not UTF-8 stays.
[[nodiscard]] std::string folded_text(std::string_view text);

/// Returns the columns that a character fills in a terminal.
[[nodiscard]] std::size_t width_of_character(char32_t point);

/// Returns the ASCII character for a full-width form, as East Asian keyboards type it. Any other character stays.
[[nodiscard]] inline char32_t narrow_form(char32_t point) {
  return point >= 0xFF01 && point <= 0xFF5E ? point - 0xFEE0 : point;
}

}  // namespace stakemine::config

// SPDX-License-Identifier: Apache-2.0
#include "input/text/code_points.hpp"

#include <array>
#include <cstdlib>
#include <memory>
#include <new>

#include <utf8proc.h>

namespace stakemine::config {
namespace {

const utf8proc_uint8_t* unsigned_bytes(std::string_view text) {
  return reinterpret_cast<const utf8proc_uint8_t*>(text.data());
}

}  // namespace

std::size_t length_of_utf8(std::string_view text) {
  if (is_ascii(text)) return text.size();
  std::string_view rest = text;
  while (!rest.empty()) {
    utf8proc_int32_t point = 0;
    const utf8proc_ssize_t bytes = utf8proc_iterate(unsigned_bytes(rest), std::ssize(rest), &point);
    if (bytes < 0) break;
    rest.remove_prefix(static_cast<std::size_t>(bytes));
  }
  return text.size() - rest.size();
}

char32_t take_code_point(std::string_view& text) {
  utf8proc_int32_t point = 0;
  const utf8proc_ssize_t bytes = utf8proc_iterate(unsigned_bytes(text), std::ssize(text), &point);
  if (bytes < 0) {
    text.remove_prefix(1);
    return U'\uFFFD';
  }
  text.remove_prefix(static_cast<std::size_t>(bytes));
  return static_cast<char32_t>(point);
}

void append_utf8(char32_t point, std::string& text) {
  std::array<utf8proc_uint8_t, 4> bytes{};
  const utf8proc_ssize_t count = utf8proc_encode_char(static_cast<utf8proc_int32_t>(point), bytes.data());
  text.append(bytes.begin(), bytes.begin() + count);
}

std::string folded_text(std::string_view text) {
  constexpr auto kOptions = UTF8PROC_DECOMPOSE | UTF8PROC_COMPAT | UTF8PROC_CASEFOLD | UTF8PROC_IGNORE;
  utf8proc_uint8_t* folded = nullptr;
  const utf8proc_ssize_t bytes =
      utf8proc_map(unsigned_bytes(text), std::ssize(text), &folded, static_cast<utf8proc_option_t>(kOptions));
  const std::unique_ptr<void, void (*)(void*)> owner{folded, &std::free};
  if (bytes == UTF8PROC_ERROR_NOMEM) throw std::bad_alloc{};
  if (bytes < 0) return std::string{text};
  return {folded, folded + bytes};
}

std::size_t width_of_character(char32_t point) {
  constexpr char32_t kFirstAfterControls = 0xA0;  // A control character is shown as "?".
  if (point < kFirstAfterControls) return 1;
  return static_cast<std::size_t>(utf8proc_charwidth(static_cast<utf8proc_int32_t>(point)));
}

}  // namespace stakemine::config

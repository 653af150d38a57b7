// SPDX-License-Identifier: Apache-2.0
#include "core/printable.hpp"

#include <algorithm>
#include <utility>

namespace stakemine {

char DirectionFilter::apply(char byte) {
  last_bytes_ = (last_bytes_ << 8U | static_cast<unsigned char>(byte)) & 0xFFFFFFU;
  if (last_bytes_ >= 0xE280AA && last_bytes_ <= 0xE280AE) return '\x8B';  // U+200B, a space without width
  if (last_bytes_ >= 0xE281A6 && last_bytes_ <= 0xE281A9) return '\xA0';  // U+2060, the word joiner
  return byte;
}

std::size_t ControlFilter::apply(std::string_view piece, std::span<char> out) {
  std::size_t size = 0;
  for (const char given : piece) {
    const char character = directions_.apply(given);
    const auto byte = static_cast<unsigned char>(character);
    const bool is_high_control = byte >= 0x80 && byte <= 0x9F, continues = byte >= 0x80 && byte <= 0xBF;
    if (std::exchange(holds_lead_, false) && !is_high_control) out[size++] = '\xC2';
    if (continues && missing_bytes_ > 0) {
      --missing_bytes_;
      out[size++] = character;
      continue;
    }
    missing_bytes_ = 0;
    for (const int first_lead : {0xC3, 0xE0, 0xF0})
      if (byte >= first_lead) ++missing_bytes_;
    holds_lead_ = byte == 0xC2;
    const bool is_control = (byte < 0x20 && byte != '\n' && byte != '\t') || byte == 0x7F || is_high_control;
    if (!holds_lead_) out[size++] = is_control ? '?' : character;
  }
  return size;
}

std::string printable_lines(std::string_view text) {
  ControlFilter filter;
  std::string safe(text.size() + 2, ' ');
  const std::size_t size = filter.apply(text, safe);
  // A last character makes the filter release a byte that it holds.
  safe.resize(size + filter.apply(" ", std::span{safe}.subspan(size)) - 1);
  return safe;
}

std::string printable(std::string_view text) {
  std::string safe = printable_lines(text);
  std::ranges::replace_if(
      safe, [](char character) { return character == '\n' || character == '\t'; }, '?');
  return safe;
}

}  // namespace stakemine

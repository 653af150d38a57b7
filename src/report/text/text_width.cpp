// SPDX-License-Identifier: Apache-2.0
#include "report/text/text_width.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <cstdint>

namespace stakemine::report {
namespace {

struct CodePoints {
  std::uint32_t first = 0, last = 0;
};

// These are the common blocks of Unicode's annex 11. wcwidth(3) would depend on the locale, which a library must not
// set.
constexpr auto kWideCharacters = std::to_array<CodePoints>(
    {{0x1100, 0x115F},   {0x231A, 0x231B},   {0x26A1, 0x26A1},   {0x2705, 0x2705},   {0x2728, 0x2728},
     {0x274C, 0x274C},   {0x2B50, 0x2B50},   {0x2E80, 0x303E},   {0x3041, 0xA4CF},   {0xA960, 0xA97F},
     {0xAC00, 0xD7A3},   {0xF900, 0xFAFF},   {0xFE10, 0xFE19},   {0xFE30, 0xFE6F},   {0xFF01, 0xFF60},
     {0xFFE0, 0xFFE6},   {0x1F300, 0x1F64F}, {0x1F680, 0x1F6FF}, {0x1F7E0, 0x1F7EB}, {0x1F90C, 0x1F9FF},
     {0x1FA70, 0x1FAFF}, {0x20000, 0x3FFFD}});
constexpr auto kCharactersWithoutWidth = std::to_array<CodePoints>(
    {{0x0300, 0x036F}, {0x0483, 0x0489}, {0x0591, 0x05BD}, {0x064B, 0x065F}, {0x0900, 0x0902}, {0x093C, 0x093C},
     {0x0941, 0x0948}, {0x094D, 0x094D}, {0x0E31, 0x0E31}, {0x0E34, 0x0E3A}, {0x0E47, 0x0E4E}, {0x1160, 0x11FF},
     {0x1AB0, 0x1AFF}, {0x1DC0, 0x1DFF}, {0x200B, 0x200F}, {0x202A, 0x202E}, {0x2060, 0x206F}, {0x20D0, 0x20FF},
     {0x3099, 0x309A}, {0xFE00, 0xFE0F}, {0xFE20, 0xFE2F}, {0xFEFF, 0xFEFF}});

std::size_t width_of_character(std::uint32_t code) {
  const auto holds = [code](const CodePoints& range) { return range.first <= code && code <= range.last; };
  if (code < kCharactersWithoutWidth.front().first) return 1;
  if (std::ranges::any_of(kCharactersWithoutWidth, holds)) return 0;
  return std::ranges::any_of(kWideCharacters, holds) ? 2 : 1;
}

}  // namespace

std::size_t& terminal_width() {
  static std::size_t width = kStandardWidth;
  return width;
}

std::size_t width_of_text(std::string_view text) {
  const auto byte = [&](std::size_t index) { return static_cast<unsigned char>(text[index]); };
  std::size_t width = 0;
  for (std::size_t at = 0; at < text.size();) {
    const int length = std::countl_one(byte(at));  // of a sequence of several bytes
    std::uint32_t code = byte(at++) & (0x7FU >> length);
    for (int read = 1; read < length && at < text.size() && std::countl_one(byte(at)) == 1; ++read)
      code = (code << 6U) | (byte(at++) & 0x3FU);
    width += width_of_character(code);
  }
  return width;
}

}  // namespace stakemine::report

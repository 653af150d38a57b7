// SPDX-License-Identifier: Apache-2.0
#include "input/json/number_text.hpp"

#include <array>
#include <bit>
#include <cmath>
#include <cstdint>
#include <cstring>
#include <limits>

#include <fmt/compile.h>

namespace stakemine::config {
namespace {

// fmt finds the shortest digits quickly, and then needs twice as long to print them. Its function for the first step is
// internal, so unknown versions of fmt do both steps.
#if FMT_VERSION >= 90000 && FMT_VERSION < 120000
#define STAKEMINE_HAS_SHORTEST_DIGITS

// The eight decimal digits of a number below 10^8, one in each byte. Each step divides all parts of the word at once.
std::uint64_t eight_digits_of(std::uint64_t number) {
  static_assert(std::endian::native == std::endian::little);
  const std::uint64_t fours = number / 10'000 | number % 10'000 << 32;
  const std::uint64_t hundreds = fours * 10'486 >> 20 & 0x7F'0000'007F;
  const std::uint64_t twos = hundreds | (fours - 100 * hundreds) << 16;
  const std::uint64_t tens = twos * 103 >> 10 & 0x000F'000F'000F'000F;
  return tens | (twos - 10 * tens) << 8;
}

// Writes the last `count` of these digits, from 1 to 8. It overwrites eight bytes.
char* write_last_digits(char* out, std::uint64_t digits, int count) {
  const std::uint64_t text = (digits | 0x3030'3030'3030'3030) >> (64 - 8 * count);
  std::memcpy(out, &text, sizeof text);
  return out + count;
}

constexpr auto kDecimalUnits = [] {
  std::array<std::uint64_t, 20> units{1};
  for (std::size_t i = 1; i < units.size(); ++i) units[i] = 10 * units[i - 1];
  return units;
}();

// Writes `count` digits, from 1 to 24, with zeros in front. It may overwrite seven more bytes.
char* write_digits(char* out, std::uint64_t number, int count) {
  constexpr std::uint64_t kEight = kDecimalUnits[8];
  if (count <= 8) return write_last_digits(out, eight_digits_of(number), count);
  if (count > 16) out = write_last_digits(out, eight_digits_of(number / kEight / kEight), count - 16);
  out = write_last_digits(out, eight_digits_of(number / kEight % kEight), count > 16 ? 8 : count - 8);
  return write_last_digits(out, eight_digits_of(number % kEight), 8);
}

// The shortest digits of a number below 2^53 have its own whole part, since each whole number there is a double.
char* write_without_exponent(char* out, double number) {
  const auto whole = static_cast<std::uint64_t>(static_cast<std::int64_t>(number));
  const auto guess = static_cast<std::size_t>(std::bit_width(whole | 1)) * 1233 >> 12;  // log10(2) = 1233 / 4096
  out = write_digits(out, whole, static_cast<int>(guess) + ((whole | 1) >= kDecimalUnits[guess] ? 1 : 0));
  if (std::trunc(number) == number) return out;
  const auto decimal = fmt::detail::dragonbox::to_decimal(number);
  const std::uint64_t unit = kDecimalUnits[whole == 0 ? 0 : static_cast<std::size_t>(-decimal.exponent)];
  *out = '.';
  return write_digits(out + 1, decimal.significand - whole * unit, -decimal.exponent);
}
#endif

}  // namespace

// With fmt 9, every source that calls format_to compiles the whole formatting of numbers, which takes four seconds.
// fmt::format is already compiled, but allocates memory.
char* write_number(char* out, double number) {
#ifdef STAKEMINE_HAS_SHORTEST_DIGITS
  if (number >= 1e-4 && number <= 1e15) return write_without_exponent(out, number);
#endif
  if (std::isnan(number)) number = std::numeric_limits<double>::quiet_NaN();  // its sign means nothing
  return fmt::format_to(out, FMT_COMPILE("{}"), number);
}

}  // namespace stakemine::config

// SPDX-License-Identifier: Apache-2.0
#include "core/decimal_share.hpp"

#include <array>
#include <charconv>
#include <string_view>

namespace stakemine {

DecimalShare::DecimalShare(double share) {
  // A smaller share of 2^64 is less than 1. All others have at most 37 decimals, so the denominator fits.
  constexpr double kSmallest = 1e-20;
  if (share < kSmallest) return;
  std::array<char, 48> text{};
  const auto written = std::to_chars(text.data(), text.data() + text.size(), share, std::chars_format::fixed);
  bool is_decimal = false;
  for (const char digit : std::string_view{text.data(), written.ptr}) {
    if (is_decimal) denominator_ *= 10;
    if (digit == '.') {
      is_decimal = true;
    } else {
      numerator_ = 10 * numerator_ + static_cast<std::uint64_t>(digit - '0');
    }
  }
}

}  // namespace stakemine

// SPDX-License-Identifier: Apache-2.0
/// The bytes of a whole run can exceed 64 bits, so they are added up as doubles.
#pragma once

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <optional>

namespace stakemine {

inline constexpr double kLargestByteCount = 0x1p63 - 1024;

/// Rounds a sum of bytes, and limits it to what a count can hold.
[[nodiscard]] inline std::uint64_t byte_count(double bytes) {
  return bytes > 0 ? static_cast<std::uint64_t>(std::llround(std::min(bytes, kLargestByteCount))) : 0;
}

/// Returns the sum if a count cannot hold it.
[[nodiscard]] inline std::optional<double> if_huge(double bytes) {
  return bytes > kLargestByteCount ? std::optional{bytes} : std::nullopt;
}

}  // namespace stakemine

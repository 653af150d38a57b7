// SPDX-License-Identifier: Apache-2.0
/// Formats numbers for the closing summary and the page.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace stakemine::report {

[[nodiscard]] std::string format_count(std::uint64_t count);  ///< 1,000,000
[[nodiscard]] std::string format_duration(double seconds);    ///< 850 µs, 12.3 s, 3 min 12 s, 5 h 2 min
[[nodiscard]] std::string format_bytes(std::uint64_t bytes);  ///< 1.23 GB; powers of 1000
[[nodiscard]] std::string format_percent(double share);       ///< 97.3 %; 100 % and 0 % only if exact
[[nodiscard]] std::string format_significant(double number);  ///< three significant digits: 0.0812, 1.2e-05
[[nodiscard]] std::string plural(std::uint64_t count, std::string_view noun);  ///< 1 miner, 2 miners

}  // namespace stakemine::report

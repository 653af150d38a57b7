// SPDX-License-Identifier: Apache-2.0
/// Turns dates into numbers.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace stakemine::config {

inline constexpr double kSecondsOfDay = 86400;

enum class DateOrder { year_first, day_first, month_first };

/// Parses a date such as 2024-03-31, 31.3.24 14:05, "March 31, 2024 2:05 PM" or 2024-03-31T14:05:00.5+02:00. A date
/// that begins with a year of four digits, or has the name of its month, is read in any order. Years of two digits are
/// 1969 to 2068. \param[out] days since 1970-01-01; the time is a fraction, in UTC if it has a zone. \return false if
/// the text is no date in this order, with a year from 1000 to 9999.
[[nodiscard]] bool parse_date(std::string_view text, DateOrder order, double& days);
/// Works like parse_date(), but counts in seconds.
[[nodiscard]] std::optional<double> seconds_since_1970(std::string_view text, DateOrder order);
/// Returns whether the text is a date in some order.
[[nodiscard]] bool is_date(std::string_view text);
/// Recognises the dates that databases, Go and .NET write for a time that is not set.
[[nodiscard]] bool is_zero_date(std::string_view text);

/// The evidence in some texts about the order of their dates.
class DateEvidence {
 public:
  /// \return whether the text is a date in some order.
  bool add(std::string_view text);
  void add(const DateEvidence& other);

  [[nodiscard]] std::uint64_t dates_in(DateOrder order) const { return counts_[static_cast<std::size_t>(order)]; }
  /// Whether some date has different readings in two orders.
  [[nodiscard]] bool depends_on_order() const { return !with_two_readings_.empty(); }
  /// The order that reads the most dates. In a tie: `preferred`, then day first, then month first.
  [[nodiscard]] DateOrder best_order(DateOrder preferred) const;
  /// A sentence if another order reads as many dates as this one, and reads them differently; else empty.
  [[nodiscard]] std::string doubt_of_order(DateOrder order) const;
  /// A sentence if years have two digits; else empty.
  [[nodiscard]] std::string doubt_of_century() const;

 private:
  std::array<std::uint64_t, 3> counts_{};
  std::string with_two_readings_, with_short_year_;  // the first such dates
};

}  // namespace stakemine::config

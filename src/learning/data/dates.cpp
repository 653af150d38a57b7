// SPDX-License-Identifier: Apache-2.0
#include "learning/data/dates.hpp"

#include <array>
#include <charconv>
#include <system_error>
#include <utility>

namespace stakemine::learning {
namespace {

// Reads the whole numbers of a text such as "31.3.2024 14:05" and the characters that end them. \return how many there
// are, or 0 if the text has another form.
std::size_t read_date_parts(std::string_view text, std::array<int, 6>& parts, std::array<char, 6>& ends) {
  const char* place = text.data();
  const char* const end = place + text.size();
  for (std::size_t i = 0; i < parts.size(); ++i) {
    const auto [stop, error] = std::from_chars(place, end, parts[i]);
    if (error != std::errc{} || *place == '-') return 0;
    if (stop == end) return i + 1;
    ends[i] = *stop;
    place = stop + 1;
  }
  return 0;
}

bool is_leap(int year) {
  return year % 4 == 0 && (year % 100 != 0 || year % 400 == 0);
}

// The number of days from 1970-01-01 to a date of the Gregorian calendar.
int days_to(int year, int month, int day) {
  constexpr std::array kDaysBefore{0, 31, 59, 90, 120, 151, 181, 212, 243, 273, 304, 334};
  constexpr int kDaysTo1970 = 719'162;  // from 0001-01-01
  const int before = year - 1;
  return 365 * before + before / 4 - before / 100 + before / 400 + kDaysBefore.at(static_cast<std::size_t>(month - 1)) +
         (month > 2 && is_leap(year) ? 1 : 0) + day - 1 - kDaysTo1970;
}

}  // namespace

bool parse_date(std::string_view text, DateOrder order, double& days) {
  std::array<int, 6> parts{};
  std::array<char, 6> ends{};
  const std::size_t count = read_date_parts(text, parts, ends);
  const bool has_time = count == 5 || count == 6;
  if (count != 3 && !has_time) return false;
  if (ends[0] != ends[1] || (ends[0] != '-' && ends[0] != '.' && ends[0] != '/')) return false;
  if (has_time && ((ends[2] != ' ' && ends[2] != 'T') || ends[3] != ':' || (count == 6 && ends[4] != ':')))
    return false;
  auto [year, month, day, hour, minute, second] = parts;
  if (order != DateOrder::year_first) std::swap(year, day);
  if (order == DateOrder::month_first) std::swap(month, day);
  constexpr std::array kDays{31, 29, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31};
  if (year < 1000 || year > 9999 || month < 1 || month > 12) return false;
  if (day < 1 || day > kDays.at(static_cast<std::size_t>(month - 1)) || (month == 2 && day == 29 && !is_leap(year)))
    return false;
  if (hour > 23 || minute > 59 || second > 59) return false;
  days = days_to(year, month, day) + (3600 * hour + 60 * minute + second) / 86400.0;
  return true;
}

}  // namespace stakemine::learning

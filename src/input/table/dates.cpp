// SPDX-License-Identifier: Apache-2.0
#include "input/table/dates.hpp"

#include "input/text/cell_text.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <cmath>
#include <optional>

#include <fmt/format.h>

namespace stakemine::config {
namespace {

// A number, or the name of a month.
struct DatePart {
  int value = 0, digits = 0;
  [[nodiscard]] bool is_name() const { return digits == 0; }
};

struct WrittenDate {
  std::array<DatePart, 3> parts;
  double time_s = 0;  // since midnight, less the offset of the zone
};

// The month, from 1, whose English or German name begins with this word; 0 if there is none.
int month_named(const std::string& word) {
  constexpr std::array<std::string_view, 24> kMonths{
      "january",   "february", "march",    "april",    "may",       "june",    "july",     "august",
      "september", "october",  "november", "december", "januar",    "februar", "marz",     "april",
      "mai",       "juni",     "juli",     "august",   "september", "oktober", "november", "dezember"};
  const auto* const found =
      std::ranges::find_if(kMonths, [&](std::string_view name) { return name.starts_with(word); });
  return word.size() < 3 || found == kMonths.end() ? 0 : static_cast<int>(found - kMonths.begin()) % 12 + 1;
}

// Takes the pieces of a date from the front of its text.
class DateText {
 public:
  explicit DateText(std::string_view text) : rest_(text) {}

  std::optional<WrittenDate> read() {
    constexpr std::size_t kLongest = 60;
    WrittenDate date;
    if (rest_.size() > kLongest || rest_.find_first_of("0123456789") == std::string_view::npos) return std::nullopt;
    if (!take_date(date.parts) || (!rest_.empty() && !take_time(date.time_s)) || !rest_.empty()) return std::nullopt;
    return date;
  }

 private:
  bool take(std::string_view text) {
    if (!rest_.starts_with(text)) return false;
    rest_.remove_prefix(text.size());
    return true;
  }
  std::string_view take_any_of(std::string_view bytes) {
    const std::string_view taken = rest_.substr(0, rest_.find_first_not_of(bytes));
    rest_.remove_prefix(taken.size());
    return taken;
  }
  // Its digits are 0 if there is no number.
  DatePart take_number() {
    constexpr int kMostDigits = 9;
    DatePart number;
    for (; !rest_.empty() && rest_[0] >= '0' && rest_[0] <= '9' && number.digits < kMostDigits; rest_.remove_prefix(1))
      number = {10 * number.value + (rest_[0] - '0'), number.digits + 1};
    return number;
  }
  // In small letters.
  std::string take_word() {
    return spelling_key(take_any_of("abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZä"));
  }

  void skip_weekday() {
    constexpr std::array<std::string_view, 7> kWeekdays{"monday", "tuesday",  "wednesday", "thursday",
                                                        "friday", "saturday", "sunday"};
    const std::string_view whole = rest_;
    const std::string word = take_word();
    const auto is_named = [&](std::string_view day) { return day.starts_with(word); };
    if (word.size() < 3 || std::ranges::none_of(kWeekdays, is_named) || take_any_of(", ").empty()) rest_ = whole;
  }

  bool take_date(std::array<DatePart, 3>& parts) {
    skip_weekday();
    std::array<std::string_view, 2> gaps;
    for (std::size_t i = 0; i < parts.size(); ++i) {
      parts[i] = take_number();
      if (parts[i].is_name()) parts[i].value = month_named(take_word());
      if (parts[i].is_name() && parts[i].value == 0) return false;
      if (i == gaps.size()) break;
      (void)(take("st") || take("nd") || take("rd") || take("th"));
      gaps[i] = take_any_of("-./, ");
    }
    if (parts[2].is_name()) return false;
    if (parts[0].is_name()) return !parts[1].is_name();
    if (parts[1].is_name()) return true;
    return gaps[0] == gaps[1] && (gaps[0] == "-" || gaps[0] == "." || gaps[0] == "/");
  }

  bool take_time(double& time_s) {
    if (take_any_of("Tt_, ").empty()) return false;
    DatePart hour = take_number(), second{.value = 0, .digits = 1};
    if (!take(":")) return false;
    const DatePart minute = take_number();
    double fraction = 0;
    if (take(":")) {
      second = take_number();
      if (take(".") || take(",")) {
        const DatePart digits = take_number();
        fraction = digits.value / std::pow(10.0, digits.digits);
        (void)take_any_of("0123456789");  // These are less than a nanosecond.
      }
    }
    if (hour.digits == 0 || minute.digits == 0 || second.digits == 0) return false;
    (void)(take(" ") || take("\u202F"));
    std::string word = take_word();
    if (word == "am" || word == "pm") {
      if (hour.value < 1 || hour.value > 12) return false;
      hour.value = hour.value % 12 + (word == "pm" ? 12 : 0);
      (void)take(" ");
      word = take_word();
    }
    const bool is_end_of_day = hour.value == 24 && minute.value == 0 && second.value == 0;
    if ((hour.value > 23 && !is_end_of_day) || minute.value > 59 || second.value > 60) return false;
    const std::optional<int> offset = take_zone(word);
    time_s = 3600 * hour.value + 60 * (minute.value - offset.value_or(0)) + second.value + fraction;
    return offset.has_value();
  }

  // The minutes by which the zone is ahead of UTC. \param word the letters with which it begins.
  std::optional<int> take_zone(const std::string& word) {
    using Zone = std::pair<std::string_view, int>;  // with its hours
    constexpr std::array kZones{Zone{"", 0},     Zone{"z", 0},    Zone{"utc", 0},  Zone{"gmt", 0},  Zone{"cet", 1},
                                Zone{"cest", 2}, Zone{"est", -5}, Zone{"edt", -4}, Zone{"pst", -8}, Zone{"pdt", -7}};
    const auto* const zone = std::ranges::find(kZones, word, &Zone::first);
    if (zone == kZones.end()) return std::nullopt;
    const int sign = take("+") ? 1 : take("-") ? -1 : 0;
    if (sign == 0) return 60 * zone->second;
    const DatePart first = take_number();
    const int hours = first.digits == 4 ? first.value / 100 : first.value;
    const int minutes = first.digits == 4 ? first.value % 100 : take(":") ? take_number().value : 0;
    if (first.digits == 0 || hours > 14 || minutes > 59) return std::nullopt;
    return sign * (60 * hours + minutes);
  }

  std::string_view rest_;
};

// Returns the days since 1970-01-01, or nothing if there is no such day.
std::optional<double> day_of(const WrittenDate& date, DateOrder order) {
  const auto [first, middle, last] = date.parts;
  if (first.digits == 4) {
    order = DateOrder::year_first;
  } else if (first.is_name() || middle.is_name()) {
    order = first.is_name() ? DateOrder::month_first : DateOrder::day_first;
  }
  const DatePart year_part = order == DateOrder::year_first ? first : last;
  const int month = (order == DateOrder::month_first ? first : middle).value;
  const int day = (order == DateOrder::year_first ? last : order == DateOrder::day_first ? first : middle).value;
  constexpr int kFirstShortYear = 69;  // as in POSIX
  const int year = year_part.value + (year_part.digits != 2 ? 0 : year_part.value < kFirstShortYear ? 2000 : 1900);
  if (year < 1000 || year > 9999 || month > 12 || day > 31) return std::nullopt;
  const std::chrono::year_month_day civil = std::chrono::year{year} / month / day;
  if (!civil.ok()) return std::nullopt;
  return static_cast<double>(std::chrono::sys_days{civil}.time_since_epoch().count());
}

constexpr std::array kDateOrders{DateOrder::day_first, DateOrder::month_first, DateOrder::year_first};

}  // namespace

bool parse_date(std::string_view text, DateOrder order, double& days) {
  const std::optional<WrittenDate> date = DateText{text}.read();
  const std::optional<double> day = date ? day_of(*date, order) : std::nullopt;
  if (day) days = *day + date->time_s / kSecondsOfDay;
  return day.has_value();
}

std::optional<double> seconds_since_1970(std::string_view text, DateOrder order) {
  const std::optional<WrittenDate> date = DateText{text}.read();
  const std::optional<double> day = date ? day_of(*date, order) : std::nullopt;
  if (!day) return std::nullopt;
  return *day * kSecondsOfDay + date->time_s;
}

bool is_date(std::string_view text) {
  return DateEvidence{}.add(text);
}

bool is_zero_date(std::string_view text) {
  return text.starts_with("0000-00-00") || text.starts_with("0001-01-01");
}

bool DateEvidence::add(std::string_view text) {
  const std::optional<WrittenDate> date = DateText{text}.read();
  if (!date) return false;
  std::optional<double> before;
  for (const DateOrder order : kDateOrders) {
    const std::optional<double> day = day_of(*date, order);
    if (!day) continue;
    ++counts_[static_cast<std::size_t>(order)];
    if (before && before != day && with_two_readings_.empty()) with_two_readings_ = text;
    before = day;
  }
  if (before && date->parts[0].digits != 4 && date->parts[2].digits != 4 && with_short_year_.empty())
    with_short_year_ = text;
  return before.has_value();
}

void DateEvidence::add(const DateEvidence& other) {
  for (std::size_t order = 0; order < counts_.size(); ++order) counts_[order] += other.counts_[order];
  if (with_two_readings_.empty()) with_two_readings_ = other.with_two_readings_;
  if (with_short_year_.empty()) with_short_year_ = other.with_short_year_;
}

DateOrder DateEvidence::best_order(DateOrder preferred) const {
  for (const DateOrder order : kDateOrders)
    if (dates_in(order) > dates_in(preferred)) preferred = order;
  return preferred;
}

std::string DateEvidence::doubt_of_order(DateOrder order) const {
  const auto is_as_good = [&](DateOrder other) { return other != order && dates_in(other) == dates_in(order); };
  if (!depends_on_order() || std::ranges::none_of(kDateOrders, is_as_good)) return {};
  constexpr std::array kFirstParts{"year", "day", "month"};
  return fmt::format("dates such as \"{}\" fit several orders, and are read with the {} first", with_two_readings_,
                     kFirstParts.at(static_cast<std::size_t>(order)));
}

std::string DateEvidence::doubt_of_century() const {
  if (with_short_year_.empty()) return {};
  return fmt::format("years of two digits, as in \"{}\", are read as 1969 to 2068", with_short_year_);
}

}  // namespace stakemine::config

// SPDX-License-Identifier: Apache-2.0
#include "input/table/split_time.hpp"

#include "core/input_notes.hpp"
#include "input/table/column_dates.hpp"
#include "input/table/column_roles.hpp"
#include "input/table/quantity_cells.hpp"

#include <algorithm>
#include <string_view>

#include <fmt/core.h>

namespace stakemine::config {
namespace {

std::optional<double> seconds_of_day_and_clock(std::string_view day, std::string_view clock, DateOrder order) {
  return seconds_since_1970(trimmed(fmt::format("{} {}", day, clock)), order);
}

bool is_plain_day(const std::string& text) {
  return text.find(':') == std::string::npos && !measured_number(text) && is_date(text);
}

bool is_time_of_day(const std::string& text) {
  return text.find(':') != std::string::npos && seconds_of_day_and_clock("2000-01-01", text, DateOrder::year_first);
}

// Returns whether the column has cells in the sample, and all of them pass the test. Slurm writes "Unknown" for a gap.
bool has_only(const TableReader& table, std::size_t column, bool (*test)(const std::string&)) {
  bool has_cell = false;
  for (const auto& row : table.sample()) {
    if (is_gap(row[column]) || row[column] == "Unknown") continue;
    if (!test(row[column])) return false;
    has_cell = true;
  }
  return has_cell;
}

// Returns the event in a column's name: "Start Date" and "start_time_utc" give "start". "date" and "time" give nothing.
std::string event_of_name(const std::string& name) {
  if (name.starts_with("column_")) return {};
  std::string key = name_key(name);
  for (const std::string_view word :
       listed_keys("utc gmt local timeofday timestamp date datum day time clock hour uhrzeit zeit at")) {
    if (key.starts_with(word)) key.erase(0, word.size());
    if (key.ends_with(word)) key.resize(key.size() - word.size());
  }
  return key;
}

// Returns 0 if the two columns do not belong together. A higher score means that they more surely do.
int fit_of_halves(const TableReader& table, DayAndClock halves) {
  const std::string& day = table.header()[halves.day];
  const std::string& clock = table.header()[halves.clock];
  if (has_listed_word(clock, "duration elapsed length runtime downtime")) return 0;
  const std::string of_day = event_of_name(day), of_clock = event_of_name(clock);
  const bool are_neighbours = halves.clock == halves.day + 1;
  if (day.starts_with("column_")) return are_neighbours ? 1 : 0;
  if (of_day == of_clock) return are_neighbours ? 4 : 3;
  if (of_clock.empty() && are_neighbours) return 2;
  constexpr std::string_view kMoments =
      "start started begin end ended stop finish finished submit submitted from to until at down up event";
  return of_day.empty() && has_listed_word(clock, kMoments) ? 1 : 0;
}

DateOrder order_of_days(const TableReader& table, std::size_t start, std::size_t end, const TableFormat& format) {
  ColumnDates dates{table, start, end};
  dates.settle(format);
  return dates.order();
}

}  // namespace

std::optional<DayAndClock> split_time_of(const TableReader& table, std::size_t column) {
  const bool is_day = has_only(table, column, is_plain_day);
  if (!is_day && !has_only(table, column, is_time_of_day)) return std::nullopt;
  std::optional<DayAndClock> best;
  int best_fit = 0;
  for (std::size_t other = 0; other < table.header().size(); ++other) {
    const DayAndClock halves = is_day ? DayAndClock{column, other} : DayAndClock{other, column};
    const int fit = fit_of_halves(table, halves);
    if (fit <= best_fit || !has_only(table, other, is_day ? is_time_of_day : is_plain_day)) continue;
    best = halves;
    best_fit = fit;
  }
  return best;
}

SplitTime::SplitTime(const TableReader& table, DayAndClock columns, const TableFormat& format)
    : SplitTime(table, columns, order_of_days(table, columns.day, columns.day, format)) {}

SplitTime::SplitTime(const TableReader& table, DayAndClock columns, DateOrder order)
    : columns_(columns), order_(order) {
  note_input(table.path(),
             fmt::format(R"(the date in "{}" and the time of day in "{}" are read as one time)",
                         shown_text(table.header()[columns.day]), shown_text(table.header()[columns.clock])));
}

double SplitTime::read(const TableReader& table) {
  if (const std::string_view day = table.text(columns_.day); !day.empty()) day_ = day;
  const std::string_view clock = table.text(columns_.clock);
  if (const std::optional<double> time_s = seconds_of_day_and_clock(day_, clock, order_)) return *time_s;
  if (!seconds_of_day_and_clock(day_, "", order_))
    throw table.error(columns_.day,
                      fmt::format(R"("{}" is not legal; expected a date such as 2024-03-31)", shown_text(day_)));
  throw table.error(columns_.clock,
                    fmt::format(R"("{}" is not legal; expected a time of day such as 14:05:00)", shown_text(clock)));
}

std::optional<SplitPeriod> SplitPeriod::open(const TableReader& table, std::size_t start, std::size_t end,
                                             const TableFormat& format) {
  const std::optional<DayAndClock> of_start = split_time_of(table, start);
  if (!of_start) return std::nullopt;
  std::optional<DayAndClock> of_end = split_time_of(table, end);
  if (!of_end && has_only(table, end, is_time_of_day)) of_end = DayAndClock{of_start->day, end};
  if (!of_end || of_start->clock == of_end->clock) return std::nullopt;
  const DateOrder order = order_of_days(table, of_start->day, of_end->day, format);
  return SplitPeriod{{table, *of_start, order}, {table, *of_end, order}};
}

double SplitPeriod::read_end(const TableReader& table, double start_s) {
  const double end_s = end.read(table);
  const bool passes_midnight = end_s < start_s && start.columns().day == end.columns().day;
  return passes_midnight ? end_s + kSecondsOfDay : end_s;
}

}  // namespace stakemine::config

// SPDX-License-Identifier: Apache-2.0
#include "input/table/column_dates.hpp"

#include "core/input_notes.hpp"

#include <cmath>

#include <fmt/core.h>

namespace stakemine::config {
namespace {

std::optional<double> length_of_period(std::string_view start, std::string_view end, DateOrder order) {
  const std::optional<double> start_s = seconds_since_1970(start, order);
  const std::optional<double> end_s = seconds_since_1970(end, order);
  if (!start_s || !end_s) return std::nullopt;
  return std::abs(*end_s - *start_s);
}

}  // namespace

ColumnDates::ColumnDates(const TableReader& table, std::size_t start, std::size_t end)
    : table_(table), start_(start), end_(end) {
  for (const auto& row : table.sample()) add_row(row[start], row[end]);
  choose_order();
}

void ColumnDates::add_row(std::string_view start, std::string_view end) {
  evidence_.add(start);
  if (start_ == end_) return;
  evidence_.add(end);
  if (!evidence_.depends_on_order()) return;
  const std::optional<double> day_first_s = length_of_period(start, end, DateOrder::day_first);
  const std::optional<double> month_first_s = length_of_period(start, end, DateOrder::month_first);
  if (day_first_s && month_first_s) excess_of_day_first_s_ += *day_first_s - *month_first_s;
}

void ColumnDates::choose_order() {
  constexpr double kRoundingErrors_s = 1;
  const bool prefers_month_first = excess_of_day_first_s_ > kRoundingErrors_s;
  order_ = evidence_.best_order(prefers_month_first ? DateOrder::month_first : DateOrder::day_first);
}

void ColumnDates::settle(const TableFormat& format) {
  const std::string& path = table_.path();
  if (!evidence_.doubt_of_order(order_).empty() && FileStamp::of(path).is_regular) {
    TableReader all{path, {.text = {.format = format, .column = table_.header()[start_]}}};
    while (all.next()) add_row(all.text(start_), all.text(end_));
    choose_order();
  }
  if (const std::string doubt = evidence_.doubt_of_order(order_); !doubt.empty())
    warn_of_input(path, doubt + "; to state the order, write them like 2024-03-31");
}

std::optional<double> ColumnDates::seconds_of(std::string_view text) const {
  return seconds_since_1970(text, order_);
}

std::optional<double> ColumnDates::sampled_time(std::string_view text) const {
  const std::optional<double> date_s = seconds_of(text);
  return date_s ? date_s : measured_number(text);
}

double ColumnDates::read(QuantityCells& cells) const {
  const std::string_view text = table_.text(cells.column());
  if (const std::optional<double> date_s = seconds_of(text)) return *date_s;
  if (const std::optional<double> number = cells.value()) return *number;
  throw table_.error(
      cells.column(),
      fmt::format(R"("{}" is not legal; expected a number, or a date such as 2024-03-31 14:05:00)", shown_text(text)));
}

}  // namespace stakemine::config

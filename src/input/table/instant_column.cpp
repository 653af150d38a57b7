// SPDX-License-Identifier: Apache-2.0
#include "input/table/instant_column.hpp"

#include "stakemine/core/error.hpp"

#include "input/table/row_filter.hpp"

#include <cmath>
#include <limits>

#include <fmt/core.h>

namespace stakemine::config {

bool is_unknown_time(std::string_view text) {
  return is_gap(text) || text == "Unknown" || is_zero_date(text);
}

InstantColumn::InstantColumn(const TableReader& table, std::size_t times, std::size_t ends, const TableFormat& format,
                             const std::optional<std::string>& unit)
    : table_(table), cells_(table, times, Dimension::duration, unit), dates_(table, times, ends) {
  if (const std::optional<SplitPeriod> period = SplitPeriod::open(table, times, ends, format)) {
    split_ = period->start;
  } else if (const std::optional<DayAndClock> halves = split_time_of(table, times)) {
    split_.emplace(table, *halves, format);
  } else {
    dates_.settle(format);
  }
}

double InstantColumn::time_or_never_s() {
  if (is_unknown_time(table_.text(cells_.column()))) return std::numeric_limits<double>::infinity();
  return split_ ? split_->read(table_) : dates_.read(cells_);
}

double InstantColumn::time_s() {
  constexpr double kYear5000_s = 1e11;  // Milliseconds since 1970 are larger.
  const double seconds = time_or_never_s();
  if (!std::isfinite(seconds)) throw table_.error(cells_.column(), "the time is missing; add it, or remove the row");
  if (seconds > kYear5000_s)
    throw table_.error(cells_.column(), R"(is too large for seconds since 1970; add "unit", such as "unit": "ms")");
  return seconds;
}

std::vector<double> read_instants(const ColumnOptions& rows, const NamedInstants& instants) {
  const TableFormat format = rows.format.value_or(TableFormat{});
  TableReader table{rows.path.path, {.text = {.format = format, .column = instants.column}}};
  const std::size_t index = table.column_index(instants.column);
  InstantColumn column{table, index, index, format, instants.unit};
  std::vector<double> times_s;
  for (RowFilter filter{table, RowChoice::of(rows)}; filter.next();) {
    const bool is_empty_line = table.text(index).empty() && table.header().size() == 1;
    if (!is_empty_line) times_s.insert(times_s.end(), filter.copies(), column.time_s());
  }
  if (times_s.empty()) throw UserError(fmt::format("{}: has no rows; expected one for each request", table.path()));
  return times_s;
}

}  // namespace stakemine::config

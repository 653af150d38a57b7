// SPDX-License-Identifier: Apache-2.0
/// Reads the times of a trace's current row: of its event, or of the start and the end of its period.
#pragma once

#include "input/table/column_dates.hpp"
#include "input/table/quantity_cells.hpp"
#include "input/table/split_time.hpp"
#include "network/outage/trace_table.hpp"

#include <optional>
#include <string_view>

#include <fmt/core.h>

namespace stakemine::network {

class TraceTimes {
 public:
  /// All arguments must outlive this.
  TraceTimes(const config::TableReader& table, const TraceColumns& columns, const TraceOutages::Options& options)
      : table_(table),
        columns_(columns),
        options_(options),
        times_(table, columns.time, config::Dimension::duration, options.unit),
        ends_(table, columns.event ? columns.time : columns.up_at, config::Dimension::duration,
              has_length_with_unit() ? std::nullopt : options.unit),
        dates_(table, columns.time, columns.event ? columns.time : columns.up_at) {
    const config::TableFormat format = options.format.value_or(config::TableFormat{});
    if (columns.event || has_length()) {
      const std::optional<config::DayAndClock> halves = config::split_time_of(table, columns.time);
      if (halves && (columns.event || halves->clock != columns.up_at)) split_time_.emplace(table, *halves, format);
    } else {
      split_period_ = config::SplitPeriod::open(table, columns.time, columns.up_at, format);
    }
    if (!are_split()) dates_.settle(format);
  }

  /// Whether dates and times of day stand in columns of their own.
  [[nodiscard]] bool are_split() const { return split_time_ || split_period_; }

  [[nodiscard]] double start_s() {
    if (split_period_) return split_period_->start.read(table_);
    return split_time_ ? split_time_->read(table_) : read_time(times_);
  }

  [[nodiscard]] double end_s(double start_s) {
    const double end_s =
        split_period_ ? split_period_->read_end(table_, start_s) : read_time(ends_) + (has_length() ? start_s : 0);
    if (end_s >= start_s) return end_s;
    throw table_.error(columns_.up_at,
                       has_length() ? "is negative; expected the length of the outage"
                                    : "must be later than " + config::shown_text(table_.header()[columns_.time]));
  }

 private:
  [[nodiscard]] double read_time(config::QuantityCells& cells) const {
    const std::string_view text = table_.text(cells.column());
    const std::optional<double> date_s = dates_.seconds_of(text), time_s = date_s ? date_s : cells.value();
    if (time_s && (options_.shift_times == true || (!date_s && *time_s >= 0))) return *time_s;
    throw table_.error(
        cells.column(),
        fmt::format(R"("{}" is invalid; expected a time ≥ 0 since the start of the run, in seconds or )"
                    "with a unit{}",
                    config::shown_text(text),
                    date_s ? R"(; for dates, add "shift_times": true)" : ", or a date such as 2024-03-31 14:05"));
  }

  [[nodiscard]] bool has_length() const { return columns_.period == TraceColumns::Period::start_and_length; }

  // A length such as "duration_min" keeps its own unit beside a timestamp.
  [[nodiscard]] bool has_length_with_unit() const {
    return has_length() && !config::QuantityCells{table_, columns_.up_at, config::Dimension::duration}.unit().empty();
  }

  const config::TableReader& table_;
  const TraceColumns& columns_;
  const TraceOutages::Options& options_;
  config::QuantityCells times_, ends_;
  config::ColumnDates dates_;
  std::optional<config::SplitTime> split_time_;
  std::optional<config::SplitPeriod> split_period_;
};

}  // namespace stakemine::network

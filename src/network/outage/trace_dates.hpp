// SPDX-License-Identifier: Apache-2.0
/// Reads the dates of a trace in all spellings of input/table/dates.hpp.
#pragma once

#include "core/input_notes.hpp"
#include "input/table/dates.hpp"
#include "input/table/quantity_cells.hpp"
#include "network/outage/trace_table.hpp"

#include <array>
#include <cmath>
#include <optional>
#include <string>
#include <string_view>

namespace stakemine::network {

class TraceDates {
 public:
  /// Finds the order of day and month in the table's sample.
  TraceDates(const config::TableReader& table, const TraceColumns& columns)
      : columns_{columns.time, columns.event ? columns.time : columns.up_at} {
    for (const auto& row : table.sample())
      for (const std::size_t column : columns_) evidence_.add(row[column]);
  }

  /// If the sample leaves the order open, the whole file may decide it. Warns of what remains a guess.
  void settle(const std::string& path, const config::TableFormat& format) {
    if (!evidence_.doubt_of_order(order()).empty() && config::FileStamp::of(path).is_regular)
      for (config::TableReader table{path, {.text = {.format = format, .column = "down_from"}}}; table.next();)
        for (const std::size_t column : columns_) evidence_.add(table.text(column));
    if (const std::string doubt = evidence_.doubt_of_order(order()); !doubt.empty())
      warn_of_input(path, doubt + "; to state the order, write them like 2024-03-31");
  }

  /// Since 1970. Nothing if the text is no date.
  [[nodiscard]] std::optional<double> seconds_of(std::string_view text) const {
    constexpr double kMicrosecondsOfDay = 86400e6;
    if (const std::optional<double> of_iso = config::seconds_of_date(text)) return of_iso;
    double days = 0;
    if (evidence_.dates_in(order()) == 0 || !config::parse_date(text, order(), days)) return std::nullopt;
    return std::round(days * kMicrosecondsOfDay) / 1e6;
  }
  /// The same, or else the number in the text.
  [[nodiscard]] std::optional<double> sampled_time(std::string_view text) const {
    const std::optional<double> date_s = seconds_of(text);
    return date_s ? date_s : config::measured_number(text);
  }

 private:
  [[nodiscard]] config::DateOrder order() const { return evidence_.best_order(config::DateOrder::day_first); }

  std::array<std::size_t, 2> columns_;
  config::DateEvidence evidence_;
};

}  // namespace stakemine::network

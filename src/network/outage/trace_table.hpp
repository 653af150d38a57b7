// SPDX-License-Identifier: Apache-2.0
/// Reads a table of outages, or of the events at which miners join and leave.
#pragma once

#include "stakemine/network/outage.hpp"

#include "input/table/table_reader.hpp"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

namespace stakemine::network {

struct TraceColumns {
  std::size_t miner = 0;
  std::size_t time = 0;                ///< of the event, or the beginning of the outage
  std::optional<std::size_t> event{};  ///< absent: each row is an outage
  std::size_t up_at = 0;               ///< only of outages
  /// Says what the columns `time` and `up_at` mean in a row without an event.
  enum class Period : std::uint8_t { outage, start_and_length, session };
  Period period = Period::outage;
  bool is_named_plainly = false;  ///< the columns have names such as "start", which other tables also have
  bool start_is_up = false;       ///< the events are "start" and "stop" of a machine, not those of a fault
};

/// Finds the columns by their names. Those of events are also found by their texts and their order.
[[nodiscard]] std::optional<TraceColumns> find_trace_columns(const config::TableReader& table);
/// Returns whether the table has starts and ends, but no column that is recognised as that of the miners.
[[nodiscard]] bool lacks_only_miners(const config::TableReader& table);
/// Returns whether the table has starts and ends, and its name or that of a column has a word such as "outage".
[[nodiscard]] bool is_log_of_outages(const config::TableReader& table);
/// \throws UserError if they are not found.
[[nodiscard]] TraceColumns trace_columns(const config::TableReader& table);

/// Returns whether an "id" never repeats, so that it may name the outages instead of the machines.
[[nodiscard]] bool may_name_rows(const config::TableReader& table, std::size_t column);

struct TracedOutage {
  std::uint64_t node = 0, line = 0;
  Outage outage{};
};

struct Trace {
  std::vector<TracedOutage> outages{};  ///< by node, and then by time
  std::uint64_t rows = 0;
  std::uint64_t renumbered = 0;    ///< the number of miners, with Options::renumber
  bool has_dense_indices = false;  ///< with Options::renumber: the file's own numbers are 0 to `renumbered` − 1
  bool begins_empty = false;       ///< each miner's first row adds it
  double first_s = 0, last_s = 0;  ///< the earliest and the latest time, before they are shifted
};

/// A miner whose first event adds it is down until then. \throws UserError `file:line: …` for the first invalid row.
[[nodiscard]] Trace read_trace(const TraceOutages::Options& options);

}  // namespace stakemine::network

// SPDX-License-Identifier: Apache-2.0
/// The words with which traces say that a miner goes down or comes back, in cells and in names of columns.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

namespace stakemine::config {

struct TraceWord {
  enum class Kind : std::uint8_t {
    state,   ///< such as "remove" and "node_up"; a repetition changes nothing
    fault,   ///< such as "fault_start"; each start has an end of its own
    period,  ///< "start" and "end" alone, which are taken for those of a fault
  };
  bool is_up = false;  ///< after the event
  Kind kind = Kind::state;
};

/// Nothing if the text names no event.
[[nodiscard]] std::optional<TraceWord> event_in_cell(std::string_view text);
/// The event whose times a column such as "fault_start_ms" or "joined_at" has.
[[nodiscard]] std::optional<TraceWord> event_in_name(std::string_view name);
/// The event for which 1 stands in a column such as "is_up" or "offline"; nothing if the name does not tell.
[[nodiscard]] std::optional<TraceWord> event_of_code_one(std::string_view name);
/// Whether a name has a word such as "fault" or "outage".
[[nodiscard]] bool speaks_of_faults(std::string_view name);
/// Whether a name such as "duration_s" or "downtime" is that of the lengths of outages.
[[nodiscard]] bool is_name_of_length(std::string_view name);

}  // namespace stakemine::config

// SPDX-License-Identifier: Apache-2.0
/// Writes Chrome's trace event format, which Perfetto reads: one JSON document, written event by event.
#pragma once

#include "stakemine/core/time.hpp"
#include "stakemine/input/json_writer.hpp"

#include <cstdint>
#include <ostream>
#include <string>
#include <string_view>

namespace stakemine::report {

/// A row of the timeline.
struct TraceLane {
  std::uint32_t process = 0, thread = 0;
};

/// An interval of time in a lane.
struct TraceSlice {
  std::string_view name, category;
  VirtualTime from{}, until{};  ///< from ≤ until
};

/// A number that is shown with a slice.
struct TraceArgument {
  std::string_view name;
  std::uint64_t value = 0;
};

/// Writes times in microseconds with a precision of 1 ns.
class TraceEvents {
 public:
  /// \param out must outlive this.
  explicit TraceEvents(std::ostream& out);

  void name_process(std::uint32_t process, std::string_view name);
  void name_lane(TraceLane lane, std::string_view name);
  /// Adds a lane that is shown next to another one. Its number is above those of all lanes that have a name.
  [[nodiscard]] TraceLane add_lane_beside(TraceLane lane, std::string_view name);
  void slice(TraceLane lane, const TraceSlice& slice, std::initializer_list<TraceArgument> arguments = {});
  void instant(TraceLane lane, std::string_view name, VirtualTime at);
  /// Sets a counter of the lane's process from this time on.
  void counter(TraceLane lane, std::string_view name, VirtualTime at, const TraceArgument& value);
  [[nodiscard]] std::uint64_t count() const { return count_; }
  /// Ends the document. \param left_out describes what the trace does not contain; empty if it is complete.
  void finish(std::string_view left_out);

 private:
  void begin(TraceLane lane, std::string_view phase, std::string_view name);
  void name(TraceLane lane, std::string_view what, std::string_view name);
  void place_lane(TraceLane lane, std::string_view name, std::uint32_t position);
  void end(std::initializer_list<TraceArgument> arguments = {});

  config::JsonTextWriter json_;
  std::uint64_t count_ = 0;
  std::uint32_t last_thread_ = 0;
};

}  // namespace stakemine::report

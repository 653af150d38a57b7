// SPDX-License-Identifier: Apache-2.0
/// Places the slices of a trace in lanes.
#pragma once

#include "report/store/trace_events.hpp"

#include <map>
#include <string>

namespace stakemine::report {

/// The format forbids a slice to cross the end of another one in its lane. A stack is a lane that gets further ones,
/// "NAME #2" and so on, for periods that overlap.
class LaneStack {
 public:
  /// \param events must outlive this.
  LaneStack(TraceEvents& events, TraceLane first, std::string name);

  /// Returns a lane that is free from `from` on, the first one if possible, and occupies it.
  [[nodiscard]] TraceLane occupy(VirtualTime from, VirtualTime until);
  /// From this time on, all lanes are free.
  [[nodiscard]] VirtualTime end() const;

 private:
  TraceEvents* events_;
  TraceLane first_;
  std::string name_;
  VirtualTime end_of_first_{};
  std::multimap<VirtualTime, TraceLane> further_;  // by their ends
};

}  // namespace stakemine::report

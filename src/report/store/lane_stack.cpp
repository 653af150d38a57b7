// SPDX-License-Identifier: Apache-2.0
#include "report/store/lane_stack.hpp"

#include <algorithm>
#include <utility>

#include <fmt/core.h>

namespace stakemine::report {

LaneStack::LaneStack(TraceEvents& events, TraceLane first, std::string name)
    : events_(&events), first_(first), name_(std::move(name)) {
  events.name_lane(first, name_);
}

TraceLane LaneStack::occupy(VirtualTime from, VirtualTime until) {
  if (end_of_first_ <= from) {
    end_of_first_ = until;
    return first_;
  }
  const bool has_free = !further_.empty() && further_.begin()->first <= from;
  const TraceLane lane = has_free ? further_.extract(further_.begin()).mapped()
                                  : events_->add_lane_beside(first_, fmt::format("{} #{}", name_, further_.size() + 2));
  further_.emplace(until, lane);
  return lane;
}

VirtualTime LaneStack::end() const {
  return further_.empty() ? end_of_first_ : std::max(end_of_first_, further_.rbegin()->first);
}

}  // namespace stakemine::report

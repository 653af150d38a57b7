// SPDX-License-Identifier: Apache-2.0
#include "report/store/trace_events.hpp"

#include "report/store/json_members.hpp"

#include <algorithm>

namespace stakemine::report {
namespace {

constexpr double kNanosecondsPerMicrosecond = 1000;

double microseconds(Duration duration) {
  return static_cast<double>(duration.count()) / kNanosecondsPerMicrosecond;
}

}  // namespace

TraceEvents::TraceEvents(std::ostream& out) : json_(out, config::Layout::compact) {
  json_.begin_object();
  json_.key("displayTimeUnit");
  json_.string("ms");
  json_.key("traceEvents");
  json_.begin_array();
}

void TraceEvents::begin(TraceLane lane, std::string_view phase, std::string_view name) {
  ++count_;
  json_.begin_object();
  JsonMembers members{json_};
  members.text("ph", phase);
  members.text("name", name);
  members.count("pid", lane.process);
  members.count("tid", lane.thread);
}

void TraceEvents::end(std::initializer_list<TraceArgument> arguments) {
  if (arguments.size() > 0) {
    json_.key("args");
    json_.begin_object();
    for (const TraceArgument& argument : arguments) JsonMembers{json_}.count(argument.name, argument.value);
    json_.end_object();
  }
  json_.end_object();
}

void TraceEvents::name(TraceLane lane, std::string_view what, std::string_view name) {
  begin(lane, "M", what);
  json_.key("args");
  json_.value(config::Value::make_object({{"name", name}}));
  end();
}

void TraceEvents::name_process(std::uint32_t process, std::string_view name) {
  this->name({process, 0}, "process_name", name);
}

void TraceEvents::place_lane(TraceLane lane, std::string_view name, std::uint32_t position) {
  last_thread_ = std::max(last_thread_, lane.thread);
  this->name(lane, "thread_name", name);
  begin(lane, "M", "thread_sort_index");
  end({{"sort_index", position}});
}

void TraceEvents::name_lane(TraceLane lane, std::string_view name) {
  place_lane(lane, name, lane.thread);
}

TraceLane TraceEvents::add_lane_beside(TraceLane lane, std::string_view name) {
  const TraceLane added{lane.process, last_thread_ + 1};
  place_lane(added, name, lane.thread);
  return added;
}

void TraceEvents::slice(TraceLane lane, const TraceSlice& slice, std::initializer_list<TraceArgument> arguments) {
  begin(lane, "X", slice.name);
  JsonMembers members{json_};
  members.text("cat", slice.category);
  members.number("ts", microseconds(slice.from.time_since_epoch()));
  members.number("dur", microseconds(slice.until - slice.from));
  end(arguments);
}

void TraceEvents::instant(TraceLane lane, std::string_view name, VirtualTime at) {
  begin(lane, "i", name);
  JsonMembers members{json_};
  members.text("cat", "fault");
  members.text("s", "t");
  members.number("ts", microseconds(at.time_since_epoch()));
  end();
}

void TraceEvents::counter(TraceLane lane, std::string_view name, VirtualTime at, const TraceArgument& value) {
  begin(lane, "C", name);
  JsonMembers{json_}.number("ts", microseconds(at.time_since_epoch()));
  end({value});
}

void TraceEvents::finish(std::string_view left_out) {
  json_.end_array();
  if (!left_out.empty()) {
    json_.key("otherData");
    json_.value(config::Value::make_object({{"left_out", left_out}}));
  }
  json_.end_object();
}

}  // namespace stakemine::report

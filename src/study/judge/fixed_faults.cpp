// SPDX-License-Identifier: Apache-2.0
#include "study/judge/fixed_faults.hpp"

#include "stakemine/network/faults_config.hpp"
#include "stakemine/network/outage.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include <fmt/core.h>

namespace stakemine::study {
namespace {

using FaultEvents = std::vector<FaultEvent>;

void add_fault_window(const std::string& pointer, double from_s, std::optional<double> until_s, FaultEvents& events) {
  events.push_back({.pointer = pointer, .time_s = from_s});
  if (until_s) events.push_back({.pointer = pointer, .time_s = *until_s, .is_end = true});
}

void add_message_windows(const char* key, const std::vector<network::FaultWindow>& windows, FaultEvents& events) {
  for (std::size_t index = 0; index < windows.size(); ++index) {
    const std::string pointer = fmt::format("/faults/{}/windows/{}", key, index);
    add_fault_window(pointer, windows[index].from_s, windows[index].until_s, events);
  }
}

// Adds the events of those faults in the list /faults/<key> that are a window or a trace of outages.
template <class Fault>
void add_fixed_outages(const char* key, const std::vector<Fault>& faults, FaultEvents& events) {
  for (std::size_t index = 0; index < faults.size(); ++index) {
    const config::Choice<network::OutageProcess>& process = faults[index].process;
    const std::string pointer = fmt::format("/faults/{}/{}", key, index);
    if (const auto* const window = process.options_as<network::WindowOutage::Options>()) {
      add_fault_window(pointer, window->from_s, window->until_s, events);
    } else if (const auto* const file = process.options_as<network::TraceOutages::Options>()) {
      const network::TraceOutages trace{*file};
      if (!trace.outages().empty()) events.push_back({.pointer = pointer, .time_s = seconds(trace.first_begin())});
    }
  }
}

}  // namespace

std::optional<FaultEvent> fault_event_after(const network::FaultsConfig& faults, double end_s) {
  FaultEvents events;
  add_fixed_outages("churn", faults.churn, events);
  add_fixed_outages("partitions", faults.partitions, events);
  add_fixed_outages("hub_outage", faults.hub_outage, events);
  add_message_windows("loss", faults.loss.windows, events);
  add_message_windows("duplicates", faults.duplicates.windows, events);
  add_message_windows("reordering", faults.reordering.windows, events);
  std::erase_if(events, [&](const FaultEvent& event) { return event.time_s <= end_s; });
  if (events.empty()) return std::nullopt;
  const auto beginnings_first_then_by_time = [](const FaultEvent& event) {
    return std::pair{event.is_end, event.time_s};
  };
  return std::ranges::min(events, {}, beginnings_first_then_by_time);
}

}  // namespace stakemine::study

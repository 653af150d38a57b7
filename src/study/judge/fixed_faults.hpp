// SPDX-License-Identifier: Apache-2.0
/// Finds the faults at fixed times that a run is too short to show.
#pragma once

#include <optional>
#include <string>

namespace stakemine::network {
struct FaultsConfig;
}  // namespace stakemine::network

namespace stakemine::study {

/// Describes the beginning or the end of a fault.
struct FaultEvent {
  std::string pointer;  ///< of the fault in the config
  double time_s = 0;
  bool is_end = false;
};

/// Returns the first fault that begins after `end_s`, or else the first one that ends after it. A trace of outages
/// begins with its first outage, and has no end.
[[nodiscard]] std::optional<FaultEvent> fault_event_after(const network::FaultsConfig& faults, double end_s);

}  // namespace stakemine::study

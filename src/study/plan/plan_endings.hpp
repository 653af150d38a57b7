// SPDX-License-Identifier: Apache-2.0
/// Records how the runs of a plan have ended. A run that stops early may meet a limit on time or cost without reaching
/// its aim.
#pragma once

#include <cstdint>

namespace stakemine::study {

/// The numbers that PlanJob stores after a run's figures of the further conditions. Older journals lack them.
enum PlanEnding : std::uint8_t {
  kMissesItsStop,   ///< 1 if the config has "stop_when", and no round met it
  kRoundsIfCutOff,  ///< the configured rounds, if the run ended before them without a failure or "stop_when"; else 0
  kHasStop,         ///< 1 if the config has "stop_when"; since 0.6.0
};

}  // namespace stakemine::study

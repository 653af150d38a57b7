// SPDX-License-Identifier: Apache-2.0
/// Chooses the size and the settings with which `scale` ends.
#pragma once

#include "study/judge/scenario.hpp"
#include "study/scale/probes.hpp"

#include <cstdint>
#include <optional>
#include <vector>

namespace stakemine::study {

/// Simulates a size with these changes, and leaves `remedy` unset. Returns nothing if a run fails, or if the changes
/// make this size lose much more work, as a deadline for a larger network may do.
[[nodiscard]] std::optional<Scenario> measure_scenario(const ScaleStudy& study, Probes& probes, std::uint64_t nodes,
                                                       const std::vector<config::Override>& set);

/// Compares the config as written and option 1 at all sizes, and the other sizes' remedies where they were found. The
/// remedy of the winner is then tried on the neighbouring sizes, until the winner stays the same.
/// \param search must have all its remedies and its peak. \returns nothing if no scenario does any work.
[[nodiscard]] std::optional<Decision> decide(const ScaleStudy& study, const LimitSearch& search, Probes& probes);

}  // namespace stakemine::study

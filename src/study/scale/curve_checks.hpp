// SPDX-License-Identifier: Apache-2.0
/// Tests the best size of a scaling study in two ways: in longer runs, and against sizes between it and its neighbours.
#pragma once

#include "study/scale/probes.hpp"

#include <map>
#include <memory>
#include <optional>

namespace stakemine::study {

/// Repeats the best and the largest size for longer. If one of the two then differs, all others follow.
/// \return by the number of nodes; an entry may be null.
std::map<std::uint64_t, std::shared_ptr<const LongRun>> repeat_sizes(const ScaleStudy& study, Probes& probes);

/// Simulates sizes around the best one. Absent unless one clearly beats all sizes of the study, and stays ahead in
/// longer runs.
[[nodiscard]] std::optional<PeakSize> seek_peak(const ScaleStudy& study, const LimitSearch& search, Probes& probes);

}  // namespace stakemine::study

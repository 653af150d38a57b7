// SPDX-License-Identifier: Apache-2.0
/// Tests the best size of a scaling study in two ways: in longer runs, and against the peak of the fitted curve.
#pragma once

#include "study/scale/probes.hpp"

#include <map>
#include <memory>
#include <optional>

namespace stakemine::study {

/// Repeats the best and the largest size for longer. If one of the two then differs, all others follow.
/// \return by the number of nodes; an entry may be null.
std::map<std::uint64_t, std::shared_ptr<const LongRun>> repeat_sizes(const ScaleStudy& study, Probes& probes);

/// The round number of nodes at which the fitted curve peaks. Absent unless it lies well between two of the sizes.
/// \param sizes ascending.
[[nodiscard]] std::optional<std::uint64_t> fitted_peak(const ScaleFits& fits, std::span<const std::uint64_t> sizes);

/// Simulates this size. Absent unless it clearly beats all sizes of the study, and stays ahead in longer runs.
[[nodiscard]] std::optional<PeakSize> try_peak(const ScaleStudy& study, std::uint64_t nodes, const LimitSearch& search,
                                               Probes& probes);

}  // namespace stakemine::study

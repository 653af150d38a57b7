// SPDX-License-Identifier: Apache-2.0
/// Tests whether the curve of a scaling study holds in longer runs.
#pragma once

#include "study/scale/evaluate/probes.hpp"

#include <map>
#include <memory>

namespace stakemine::study {

/// Repeats the best and the largest size for longer. If one of the two then differs, all others follow.
/// \return by the number of nodes; an entry may be null.
std::map<std::uint64_t, std::shared_ptr<const LongRun>> repeat_sizes(const ScaleStudy& study, Probes& probes);

}  // namespace stakemine::study

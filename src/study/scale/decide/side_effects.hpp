// SPDX-License-Identifier: Apache-2.0
/// Compares a winner of `scale` with the config as written, in all but its time. It vetoes nothing. A winner's
/// *promise* holds its runs under new seeds. A *harm* is a figure that is clearly worse than in other runs.
#pragma once

#include "study/scale/evaluate/designs.hpp"

#include <span>

namespace stakemine::study {

/// \param written the runs of the same size as written, with the seeds and rounds of the promise; may be empty.
[[nodiscard]] SideEffects side_effects_of(Designs& designs, const Promise& promise, std::span<const Probe> written);

}  // namespace stakemine::study

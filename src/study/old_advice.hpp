// SPDX-License-Identifier: Apache-2.0
/// A stored study shows its advice by repeating its search in its journal. The journals of 0.3.0 and 0.4.0 have the
/// runs of their own search, which ranked changes by their gain and asked for any capacity.
#pragma once

#include "study/change_judge.hpp"

namespace stakemine::study {

/// Fills the gains, the remedies and `is_complete`, which is true if `probes` misses no run that this search needs.
void find_old_advice(const experiment::ExperimentConfig& config, const Probes& probes, ChangeJudge& judge,
                     SizeLimits& found, bool is_largest);

}  // namespace stakemine::study

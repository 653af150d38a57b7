// SPDX-License-Identifier: Apache-2.0
/// Measures what the largest size gains without each of its limits. A limit gets up to three tests: the miniature, the
/// real size under the first seed, and all seeds. It goes on to the next one only as long as it may be the bottleneck.
/// A limit's *relief* is the change that removes it, and a *miniature* is a shrunken copy of a large network.
#pragma once

#include "study/scale/evaluate/evaluator.hpp"

namespace stakemine::study {

/// Returns SizeLimits::gains. It leaves out the limits for which it has run the study's own trials, because their gains
/// follow from those records.
[[nodiscard]] std::vector<LimitGain> measure_limits(Evaluator& evaluator);

}  // namespace stakemine::study

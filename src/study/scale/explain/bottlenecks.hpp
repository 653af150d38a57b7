// SPDX-License-Identifier: Apache-2.0
/// Measures what the largest size gains without each of its limits. A limit gets up to three tests: the miniature, the
/// real size under the first seed, and all seeds. It goes on to the next one only as long as it may be the bottleneck.
#pragma once

#include "study/scale/evaluate/evaluator.hpp"

namespace stakemine::study {

/// Returns SizeLimits::gains. The gains of the other limits follow from the study's own trials, which it runs.
[[nodiscard]] std::vector<LimitGain> measure_limits(Evaluator& evaluator);

}  // namespace stakemine::study

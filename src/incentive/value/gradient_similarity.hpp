// SPDX-License-Identifier: Apache-2.0
/// Rates each update by its direction: the cosine between a miner's update and the aggregate (Xu, Lyu, Ma, Miao, Foo
/// and Low 2021, "Gradient driven rewards to guarantee fairness in collaborative machine learning"). It is n times
/// cheaper than leave-one-out, but ignores everything except the direction: copies score as high as originals.
#pragma once

#include "stakemine/core/matrix.hpp"

#include <span>
#include <vector>

namespace stakemine::incentive {

/// cos(update_i, aggregate) in [−1, 1]; 0 if either vector is 0. \param updates [n, d], finite. \param aggregate [d],
/// finite. Thread-safe. O(n d).
[[nodiscard]] std::vector<double> gradient_similarity(ConstMatrix updates, std::span<const double> aggregate);

}  // namespace stakemine::incentive

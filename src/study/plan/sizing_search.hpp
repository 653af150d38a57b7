// SPDX-License-Identifier: Apache-2.0
/// The search of `stakemine plan` for the best design of a sweep file.
///
///  1. It runs designs that are spread over all axes, and then those that promise most (design_guide.hpp). When little
///     is promised, it tries the neighbouring choices of the best design. A design gets the first seed, and all seeds
///     only if it may be the best.
///  2. It moves the best design along each range, down to steps of 1 % or a whole number. It then tries values
///     across each axis, and goes on from a better design.
///  3. It searches briefly with each limit a tenth looser and tighter.
///  4. The judge tests the best design. If that fails, the search steps back from the limit, or lengthens its time
///     limits.
///
/// The *criteria* of a design are its objective, followed by the figure of each requirement. Its *standing* orders it
/// among the others, and the lower one is better.
#pragma once

#include "study/plan/plan_search.hpp"

namespace stakemine::study {

[[nodiscard]] SearchResult search_designs(const PlanTask& task);

}  // namespace stakemine::study

// SPDX-License-Identifier: Apache-2.0
/// The direction of a condition.
#pragma once

#include "stakemine/config/condition.hpp"

namespace stakemine::config {

/// Whether small values meet the condition.
[[nodiscard]] inline bool is_upper_limit(const Condition& condition) {
  return condition.comparison == Condition::Comparison::below || condition.comparison == Condition::Comparison::at_most;
}

}  // namespace stakemine::config

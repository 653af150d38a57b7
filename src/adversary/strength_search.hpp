// SPDX-License-Identifier: Apache-2.0
/// The line search of the attacks with optimal strength.
#pragma once

#include "adversary/behavior/behaviors.hpp"
#include "adversary/directions.hpp"

namespace stakemine::adversary {

/// Returns the strength that the search described at StrengthSearch finds.
[[nodiscard]] double find_strength(const StrengthSearch& search, const Direction& direction, const HonestView& honest);

}  // namespace stakemine::adversary

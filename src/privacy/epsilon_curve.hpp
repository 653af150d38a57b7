// SPDX-License-Identifier: Apache-2.0
/// The epsilons of many exposures whose rates and weights follow one quantity, such as the stake.
#pragma once

#include "privacy/accounting.hpp"

#include <span>
#include <vector>

namespace stakemine::privacy {

/// Returns the epsilon of each exposure. Up to 1,000 are computed one by one. Among more, it interpolates wherever
/// their rates and inverse noises lie on a straight line, and further computed values agree to 12 digits. \param
/// exposures different ones, ascending by rounds, rate and inverse noise.
[[nodiscard]] std::vector<double> epsilons_of_many(std::span<const Exposure> exposures, double delta);

}  // namespace stakemine::privacy

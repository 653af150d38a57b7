// SPDX-License-Identifier: Apache-2.0
/// The epsilons of many exposures that differ only in their rates.
#pragma once

#include "privacy/epsilon_search.hpp"

#include <span>
#include <vector>

namespace stakemine::privacy {

/// Returns the epsilon for each rate. Up to 1,000 rates are computed one by one. Among more, it interpolates wherever
/// that agrees with further computed values to 12 digits. The highest rate is always computed.
/// \param common has the noise and the rounds. \param rates strictly ascending.
[[nodiscard]] std::vector<double> epsilons_by_rate(EpsilonSearch& search, const Exposure& common,
                                                   std::span<const double> rates);

}  // namespace stakemine::privacy

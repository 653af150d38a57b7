// SPDX-License-Identifier: Apache-2.0
/// Measures what a run costs its honest miners, as shares that do not grow with the size of the network.
#pragma once

#include "stakemine/experiment/result.hpp"

namespace stakemine::experiment {

/// Returns the share of the honest miners that have worked, but got no pay.
[[nodiscard]] double unpaid_share_of(const MinerTable& miners);
/// Returns the share of the honest miners' stake that was slashed.
[[nodiscard]] double honest_slashed_share_of(const MinerTable& miners);

}  // namespace stakemine::experiment

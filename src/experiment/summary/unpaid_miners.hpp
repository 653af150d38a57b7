// SPDX-License-Identifier: Apache-2.0
/// Warns of honest miners that a consensus pays nothing. Each function returns nothing if they are at most a tenth.
#pragma once

#include "stakemine/experiment/result.hpp"

#include <string>

namespace stakemine::experiment {

/// Counts those that had work, and names the cause if it is known. \pre the run has a consensus.
[[nodiscard]] std::string unpaid_miners_warning(const Summary& summary, const MinerTable& miners);
/// Counts those that got no work.
[[nodiscard]] std::string idle_miners_warning(const MinerTable& miners);

}  // namespace stakemine::experiment

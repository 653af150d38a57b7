// SPDX-License-Identifier: Apache-2.0
/// Adds up the integers that the masks of secure aggregation would hide, with the miners' shares of the noise.
#pragma once

#include "protocol/run_parts.hpp"

#include <cstdint>

namespace stakemine::protocol {

struct MaskedSum {
  aggregation::Aggregate mean{};
  double grid_step_per_noise = 0;  ///< as in SecureAggregationOutcome
};

/// Returns the weighted mean of the round's updates, computed from their sum in integers. It also charges the miners'
/// privacy accounts, unless the coordinator adds the noise later.
/// \param noise_shares the number of miners whose noise together must be enough.
[[nodiscard]] MaskedSum add_masked_updates(RunParts& parts, RoundState& round, std::uint64_t noise_shares,
                                           const BlockRunner& runner);

}  // namespace stakemine::protocol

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

/// Returns the weighted mean of the round's updates, computed from their sum in integers.
/// \param noise_shares the number of miners whose noise together must be enough.
[[nodiscard]] MaskedSum add_masked_updates(RunParts& parts, RoundState& round, std::uint64_t noise_shares,
                                           const BlockRunner& runner);

/// Tells the privacy account if the sum of the round's updates lacks shares of its noise, because dishonest miners add
/// none. add_masked_updates() calls it.
void count_missing_noise(RunParts& parts, const RoundState& round, std::uint64_t noise_shares);

}  // namespace stakemine::protocol

// SPDX-License-Identifier: Apache-2.0
#pragma once

namespace stakemine::protocol {

/// Why there can be no further round.
inline constexpr const char* kNobodyCanWork =
    "no miner can get work: every miner has lost its stake, or has less than the minimum";

}  // namespace stakemine::protocol

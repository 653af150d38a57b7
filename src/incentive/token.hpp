// SPDX-License-Identifier: Apache-2.0
/// The ledger counts whole units of money. Configs and answers speak of tokens.
#pragma once

namespace stakemine::incentive {

inline constexpr double kUnitsPerToken = 1e9;

}  // namespace stakemine::incentive

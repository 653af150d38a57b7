// SPDX-License-Identifier: Apache-2.0
/// Names the complete configs in which `scale` stores its answer.
#pragma once

namespace stakemine::report {

inline constexpr const char *kDecisionName = "decision.json", *kHardwareDecisionName = "decision-hardware.json";
inline constexpr const char* kTradeOffDecisionName = "decision-trade-off.json";
/// Only an interrupted study has this one.
inline constexpr const char* kBestSoFarName = "best-so-far.json";

}  // namespace stakemine::report

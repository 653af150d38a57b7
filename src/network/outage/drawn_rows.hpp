// SPDX-License-Identifier: Apache-2.0
/// Tells a trace of outages that some miners have no names because the seed gives them their rows.
#pragma once

#include <string_view>

namespace stakemine::network {

/// In that case, TraceOutages::Options::names ends with this further entry, which stands for no miner.
inline constexpr std::string_view kMarkOfDrawnRows = "\n";

}  // namespace stakemine::network

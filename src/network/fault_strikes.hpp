// SPDX-License-Identifier: Apache-2.0
/// Records which of the configured faults have struck a run. A study needs this to know whether its seeds have seen
/// every fault, because a frequent and harmless fault would otherwise hide a rare and costly one.
#pragma once

#include "core/sticky_flag.hpp"

#include <vector>

namespace stakemine::network {

/// It keeps no counts, because a run may ask twice about the same draw.
struct FaultStrikes {
  StickyFlag loss{}, duplicates{}, reordering{};
  std::vector<StickyFlag> churn;       ///< [entries of `churn`]
  std::vector<StickyFlag> cuts;        ///< [entries of `hub_outage`, followed by those of `partitions`]
  std::vector<StickyFlag> stragglers;  ///< [groups of miners]
};

}  // namespace stakemine::network

// SPDX-License-Identifier: Apache-2.0
/// Explains the updates that a tree of aggregators lost although they had been sent in time.
#pragma once

#include <string>

namespace stakemine::experiment {

struct Network;
struct NetworkRun;

/// A clause with the cause and its remedy; empty unless the deadline found many updates still at their aggregators.
[[nodiscard]] std::string updates_held_in_tree(const Network& network, const NetworkRun& run);

}  // namespace stakemine::experiment

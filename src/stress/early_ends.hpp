// SPDX-License-Identifier: Apache-2.0
/// Checks what the engine promises for requests that can end early. A replay cannot: it takes all times as given.
#pragma once

#include "stakemine/stress/verdicts.hpp"

#include <stop_token>

namespace stakemine::stress {

/// Sends a few requests with a quorum to actors that share mailboxes, and reports only violations. No response may
/// wait for a slow neighbour, arrive before it was sent, or be lost, and no actor may run on the coordinator's thread.
void check_early_ends(unsigned threads, const std::stop_token& stop, Verdicts& verdicts);

}  // namespace stakemine::stress

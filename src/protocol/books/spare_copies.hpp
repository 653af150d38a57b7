// SPDX-License-Identifier: Apache-2.0
/// Only one copy of replicated shards enters the aggregate. The miners of the other copies remain accountable for them.
#pragma once

#include "protocol/round_state.hpp"
#include "protocol/run_parts.hpp"

#include <cstddef>
#include <span>

namespace stakemine::protocol {

/// Removes the copies that are not chosen from the round's plan and updates. Before that, it notes invalid ones as
/// offences, and fills RoundState::copies if pay needs them.
/// \param chosen at most one update for each range of shards, ascending.
void remove_spare_copies(RunParts& parts, RoundState& round, std::span<const std::size_t> chosen);

}  // namespace stakemine::protocol

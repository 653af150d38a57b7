// SPDX-License-Identifier: Apache-2.0
/// Takes a round through its stages, and counts their messages. Both coordinators use it; they differ only in how a
/// request travels.
#pragma once

#include "protocol/round_state.hpp"

namespace stakemine::protocol {

/// Begins the round's stages, from the current one on, until one has a request. That is then `round.request`.
/// \return false if the round is complete.
[[nodiscard]] bool run_stages(RoundPipeline& stages, RoundState& round, engine::Context& context);
/// Passes the responses of that request to its stage, and goes on in the same way.
[[nodiscard]] bool continue_stages(RoundPipeline& stages, RoundState& round, const engine::Responses& responses,
                                   engine::Context& context);

}  // namespace stakemine::protocol

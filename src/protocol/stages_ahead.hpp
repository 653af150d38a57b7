// SPDX-License-Identifier: Apache-2.0
/// Takes a round of an asynchronous run through its stages. The coordinator handles no update meanwhile, and validators
/// use only their own links. So nothing else affects the stages, and they can run at once, ahead of the clock.
#pragma once

#include "protocol/run_parts.hpp"

namespace stakemine::protocol {

/// Votes and audits take time. Ratings do not, because the next model does not wait for them.
/// \return when the stages end.
[[nodiscard]] VirtualTime run_stages_ahead(RunParts& parts, RoundPipeline& stages, RoundState& round,
                                           engine::Context& context);

}  // namespace stakemine::protocol

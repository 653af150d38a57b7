// SPDX-License-Identifier: Apache-2.0
/// Counts the work against which lost shards are measured. stakemine/experiment/judgement.hpp judges the loss.
#pragma once

#include "stakemine/experiment/result.hpp"

#include <span>

namespace stakemine::experiment {

/// The shards of all assignments that have ended, with or without an accepted update.
[[nodiscard]] double ended_shards(const Summary& summary);

}  // namespace stakemine::experiment

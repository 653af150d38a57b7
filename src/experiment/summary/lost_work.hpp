// SPDX-License-Identifier: Apache-2.0
/// Counts the work against which lost shards are measured. stakemine/experiment/judgement.hpp judges the loss.
#pragma once

namespace stakemine::experiment {

struct Summary;

/// The shards of all assignments that have ended, with or without an accepted update.
[[nodiscard]] double ended_shards(const Summary& summary);

}  // namespace stakemine::experiment

// SPDX-License-Identifier: Apache-2.0
/// Decides whether a run must store its updates.
#pragma once

#include "stakemine/experiment/config.hpp"
#include "stakemine/protocol/update_store.hpp"

namespace stakemine::experiment {

[[nodiscard]] bool all_are_honest(const ExperimentConfig& config);

/// Returns `streamed` if nothing needs individual updates: the aggregation rule is a weighted mean without
/// preprocessing, all miners are honest, each shard is assigned to one miner, validators do not evaluate updates, no
/// stage of the run declares kReadsUpdates, and the run uses virtual time, so that it does not matter when updates are
/// computed.
[[nodiscard]] protocol::UpdateStorage update_storage(const ExperimentConfig& config);

}  // namespace stakemine::experiment

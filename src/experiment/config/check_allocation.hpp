// SPDX-License-Identifier: Apache-2.0
/// Checks that the options for who gets which shards have the effect that their names promise.
#pragma once

#include "stakemine/config/reader.hpp"
#include "stakemine/experiment/config.hpp"

#include "experiment/summary/warning_kinds.hpp"

namespace stakemine::experiment {

/// Refuses the section "allocation", or its policy, where it would have no effect.
void check_allocation(const ExperimentConfig& config, config::Reader& reader);
/// These are no errors, so that a study can vary the queue and the weighting.
void warn_of_allocation(const ExperimentConfig& config, Warnings& warnings);

/// Whether a policy decides the sizes of chunks.
[[nodiscard]] bool has_chunk_policy(const ExperimentConfig& config);
/// Whether a policy or the queue "guided" decides the sizes of chunks.
[[nodiscard]] bool has_sized_chunks(const ExperimentConfig& config);

}  // namespace stakemine::experiment

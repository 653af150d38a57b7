// SPDX-License-Identifier: Apache-2.0
/// Finds the time in which an empty message reaches the farthest node of a run and returns.
#pragma once

#include "stakemine/experiment/config.hpp"
#include "stakemine/experiment/result.hpp"

namespace stakemine::study {

/// With regions, it assumes that the node with the slowest link lies in the farthest region. A validator counts only
/// if its group states one latency.
[[nodiscard]] double longest_round_trip_s(const experiment::ExperimentConfig& config,
                                          const experiment::MinerTable& miners);

}  // namespace stakemine::study

// SPDX-License-Identifier: Apache-2.0
/// Quantisation in secure aggregation. Masked numbers can only be added if all miners use one grid, and each of them
/// must be as wide as their sum.
#pragma once

#include "stakemine/experiment/config.hpp"

namespace stakemine::experiment {

struct CommonGrid {
  unsigned bits = 0, sum_bits = 0;  ///< 0 if the config has no such grid
};
[[nodiscard]] CommonGrid common_grid(const ExperimentConfig& config);

/// What the task does to a miner's update. With a common grid it only counts the bytes, and the protocol rounds.
[[nodiscard]] learning::UpdateCompressor compressor_of_task(const ExperimentConfig& config);

}  // namespace stakemine::experiment

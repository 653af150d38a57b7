// SPDX-License-Identifier: Apache-2.0
/// Estimates the size of a run before it begins.
#pragma once

#include "stakemine/experiment/config.hpp"

#include <string>

namespace stakemine::study {

struct CellEstimate {
  double memory_bytes = 0;  ///< upper estimate (memory.hpp)
  double seconds = 0;       ///< as if it were a plain star; it only orders runs, and is never shown
  std::string slow_part{};  ///< says why the run will be slow; empty if nothing is known
  bool uses_wall_clock = false;
};

/// Determines the size of the data without loading it. \throws UserError if that is impossible.
[[nodiscard]] CellEstimate estimate(const experiment::ExperimentConfig& config);

}  // namespace stakemine::study

// SPDX-License-Identifier: Apache-2.0
/// Makes /runtime/memory_limit hold for all runs of a study together.
#pragma once

#include "stakemine/core/free_memory.hpp"
#include "stakemine/experiment/config.hpp"

#include <algorithm>
#include <optional>

namespace stakemine::report {

/// The value for StudyOptions::memory_limit_bytes. A limit above the free memory lets no more runs overlap.
[[nodiscard]] inline std::optional<double> memory_limit_of_study(const experiment::ExperimentConfig& config) {
  if (!config.runtime.memory_limit_bytes) return std::nullopt;
  return std::min(*config.runtime.memory_limit_bytes, usable_memory_bytes());
}

}  // namespace stakemine::report

// SPDX-License-Identifier: Apache-2.0
/// Makes /runtime/memory_limit hold for all runs of a study together.
#pragma once

#include "stakemine/experiment/config.hpp"

#include "core/platform/free_memory.hpp"

#include <algorithm>

namespace stakemine::report {

/// The value for StudyOptions::memory_limit_bytes. A limit above the free memory lets no more runs overlap. Call it
/// once before the first run: later, the memory that the heaps keep for further runs would count as used.
[[nodiscard]] inline double memory_limit_of_study(const experiment::ExperimentConfig& config) {
  const double usable_bytes = usable_memory_bytes();
  return std::min(config.runtime.memory_limit_bytes.value_or(usable_bytes), usable_bytes);
}

}  // namespace stakemine::report

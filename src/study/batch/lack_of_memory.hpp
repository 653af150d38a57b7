// SPDX-License-Identifier: Apache-2.0
/// Tells a run that did not fit into the memory from a run whose config cannot work.
#pragma once

#include "stakemine/study/study.hpp"

#include <algorithm>

namespace stakemine::study {

/// The name of the fact in TrialRecord::figures. Journals store it, and ranks send it with the record.
inline constexpr const char* kLacksMemoryFact = "/lacks_memory";

/// Whether the run was refused or stopped for lack of memory. Its `failure` then has the details. Such a run says
/// nothing about its config. Like every failed run, it is tried again when the study is resumed.
[[nodiscard]] inline bool lacks_memory(const TrialRecord& record) {
  if (record.failure.empty()) return false;
  return std::ranges::count(record.figures, kLacksMemoryFact, &experiment::KeyFigure::path) > 0;
}

}  // namespace stakemine::study

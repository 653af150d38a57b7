// SPDX-License-Identifier: Apache-2.0
#include "study/old_formats.hpp"

#include "stakemine/study/limit_search.hpp"

#include "study/probes.hpp"

#include <algorithm>

namespace stakemine::study {

bool has_head_checksum(std::uint64_t format) {
  return format != 1;
}

// The trials of 0.1.0 and 0.2.0 stored no values for the search.
bool has_limit_search(std::span<const TrialRecord> records) {
  return std::ranges::any_of(records, has_probe_values);
}

// 0.1.0 ran only the grid.
bool is_finished_grid(const ScaleStudy& study, std::span<const TrialRecord> records) {
  const auto is_trial = [&](const TrialRecord& record) { return record.trial < study.trial_count(); };
  return !has_limit_search(records) &&
         static_cast<std::uint64_t>(std::ranges::count_if(records, is_trial)) == study.grid_trials();
}

}  // namespace stakemine::study

// SPDX-License-Identifier: Apache-2.0
/// Repeats trials of a sweep under seeds that it has not used, because the best of many cells looks better than it is.
#pragma once

#include "stakemine/study/limit_search.hpp"

#include "study/judge/judge.hpp"
#include "study/judge/noise.hpp"
#include "study/runs/search_runs.hpp"

namespace stakemine::study {

/// The runs of a cell under these repetitions, which lie beyond the sweep's own unless the speeds are noisy. Trials
/// that shared a seed share the new ones too.
[[nodiscard]] RunRequest check_request(const Sweep& sweep, std::uint64_t cell, SeedRange seeds, Hardware hardware,
                                       Speeds speeds);

/// Picks the runs of check_request() whose hardware and speeds are as described from the records, and numbers them by
/// their indices in `trials`. A *pass* repeats the trials of the sweep once, with shifted seeds. \param trials those of
/// the sweep. They get the seeds of the first pass. If the sweep has a goal, the trials of later passes are appended.
[[nodiscard]] std::vector<TrialRecord> repeated_trials(const Sweep& sweep, std::span<const TrialRecord> records,
                                                       std::vector<Trial>& trials);

}  // namespace stakemine::study

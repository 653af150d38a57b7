// SPDX-License-Identifier: Apache-2.0
/// Repeats trials of a sweep under seeds that it has not used, because the best of many cells looks better than it is.
#pragma once

#include "stakemine/study/journal.hpp"
#include "stakemine/study/sweep.hpp"

#include <cstdint>
#include <vector>

namespace stakemine::study {

/// The number that a check adds to the seed of each trial. Trials that shared a seed share the new one too.
[[nodiscard]] std::uint64_t seed_shift_of(const Sweep& sweep);

/// Removes the records of a check from those of a journal. Returns them with the numbers of the trials that they
/// repeat.
std::vector<TrialRecord> take_check_records(const Sweep& sweep, std::vector<TrialRecord>& records);

/// Repeats these trials, and appends their records to the sweep's journal. \param estimates [cells] \return false if it
/// was interrupted.
[[nodiscard]] bool run_check(const Sweep& sweep, const std::vector<std::uint64_t>& trials,
                             const std::vector<CellEstimate>& estimates, Journal& journal, StudyOptions options);

}  // namespace stakemine::study

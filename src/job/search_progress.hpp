// SPDX-License-Identifier: Apache-2.0
/// Shows the progress of a search, whose runs are not known in advance.
#pragma once

#include "job/study_session.hpp"
#include "report/text/wording.hpp"
#include "study/batch/lack_of_memory.hpp"

#include <algorithm>
#include <utility>

namespace stakemine::report {

/// Counts the runs of a search, from `runs` on. \param options must outlive the result.
/// \param usual_runs is for a search that does not know its share. That then approaches 1 without reaching it.
inline TrialCallback search_progress(const StudyJobOptions& options, std::uint64_t runs, double usual_runs = 0,
                                     const char* words = "searching, run ") {
  const auto done = [usual_runs](double ended, double share) {
    constexpr double kRunsAhead = 10;
    return usual_runs == 0 ? share : ended / std::max(usual_runs, ended + kRunsAhead);
  };
  show_progress(options, {.what = "", .share = done(static_cast<double>(runs), 0), .begins_part = true});
  return TrialCallback{[=, &options, has_warned = false](const study::TrialRecord& record, double share) mutable {
    if (study::lacks_memory(record) && options.notify && !std::exchange(has_warned, true))
      options.notify(
          "warning: runs that lack memory count as failed, which may change the answer; allow more memory, and "
          "repeat the command with --resume. The first is " +
          record.failure);
    ++runs;
    show_progress(options, {.what = words + format_count(runs), .share = done(static_cast<double>(runs), share)});
  }};
}

}  // namespace stakemine::report

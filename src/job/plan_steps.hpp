// SPDX-License-Identifier: Apache-2.0
/// The steps that the jobs of both kinds of plan share.
#pragma once

#include "stakemine/report/run_job.hpp"

#include "job/study_session.hpp"
#include "report/store/library_command.hpp"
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

/// Repeats a run of the answer into a folder. Returns false if it was stopped.
inline bool keep_run_of_plan(const experiment::ExperimentConfig& config, const std::filesystem::path& folder,
                             const StudyJobOptions& options, const std::stop_token& stop,
                             std::optional<double> target = {}) {
  show_progress(options, {.what = "writing the run `" + folder.filename().string() + "`", .share = {}});
  RunJob job{config,
             {.out = folder,
              .start = RunStart::replace,
              .target_accuracy = target,
              .command_line = command_of_kept_run(options.command_line)}};
  return !job.run(stop).result.summary.interrupted;
}

}  // namespace stakemine::report

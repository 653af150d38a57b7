// SPDX-License-Identifier: Apache-2.0
/// The steps that the jobs of both kinds of plan share.
#pragma once

#include "stakemine/report/run_job.hpp"
#include "stakemine/report/wording.hpp"

#include "report/job/study_session.hpp"
#include "report/store/library_command.hpp"

#include <algorithm>

namespace stakemine::report {

class PlanProgress final : public study::TrialObserver {
 public:
  /// \param usual_runs is for a search that does not know its share. That then approaches 1 without reaching it.
  PlanProgress(const StudyJobOptions& options, std::uint64_t before, double usual_runs = 0,
               const char* words = "searching, run ")
      : options_(&options), runs_(before), usual_(usual_runs), words_(words) {
    show_progress(options, {.what = "", .share = done(0), .begins_part = true});
  }
  void trial_finished(const study::TrialRecord& /*record*/, double share) override {
    ++runs_;
    show_progress(*options_, {.what = words_ + format_count(runs_), .share = done(share)});
  }

 private:
  [[nodiscard]] double done(double share) const {
    constexpr double kRunsAhead = 10;
    return usual_ == 0 ? share : static_cast<double>(runs_) / std::max(usual_, static_cast<double>(runs_) + kRunsAhead);
  }

  const StudyJobOptions* options_;
  std::uint64_t runs_;
  double usual_;
  const char* words_;
};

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

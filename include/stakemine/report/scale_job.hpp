// SPDX-License-Identifier: Apache-2.0
/// Runs a scaling study, from its config to its folder (study_job.hpp).
#pragma once

#include "stakemine/config/input_files.hpp"
#include "stakemine/report/scale_report.hpp"
#include "stakemine/report/study_job.hpp"

#include <cstdint>
#include <stop_token>
#include <vector>

namespace stakemine::report {

struct ScaleJobResult : StudyJobResult {
  ScaleReport report;
};

class ScaleJob {
 public:
  static constexpr std::uint32_t kMostThreads = 1024;

  /// \param scale repeated numbers count once; without `threads`, those of the config are used. \throws UserError if an
  /// option or a size of the network is not legal, or needs too much memory.
  ScaleJob(const experiment::ExperimentConfig& config, study::ScaleOptions scale, StudyJobOptions options);

  /// Runs all sizes and searches their limits. StudyJobOptions::found receives the curve as soon as it is known,
  /// and then the advice. StudyStart::resume adds the sizes to those of the folder. If `stop` is requested, the
  /// finished runs are kept. \throws UserError if the folder cannot be used, RunError if the disk fails.
  [[nodiscard]] ScaleJobResult run(std::stop_token stop = {});

 private:
  StudyJobOptions options_;
  study::ScaleStudy study_;
  config::InputFiles inputs_;
  std::vector<study::CellEstimate> estimates_;
};

}  // namespace stakemine::report

// SPDX-License-Identifier: Apache-2.0
/// Runs a sweep, from its definition to its folder (study_job.hpp).
#pragma once

#include "stakemine/config/input_files.hpp"
#include "stakemine/report/metrics.hpp"
#include "stakemine/report/study_job.hpp"
#include "stakemine/report/sweep_report.hpp"
#include "stakemine/study/own_figure.hpp"

#include <cstdint>
#include <optional>
#include <stop_token>
#include <string>
#include <vector>

namespace stakemine::report {

struct SweepOptions {
  std::uint32_t threads = 0;  ///< number of runs at the same time; 0: one per core
  /// Runs only this part, in a folder of its own below StudyJobOptions::out. A part is always resumed or replaced.
  std::optional<study::Part> part = {};
  /// The base config, if SweepConfig::base names no file. The folder gets it as config.json, with absolute paths.
  config::Value base = {};
  /// Makes the configs of the cells, if they have parts that JSON cannot describe. These parts may keep state, so no
  /// run for comparison is left out.
  study::CellMaker make_cell = {};
  /// Columns of the task's own table, results.csv, whose last values become metrics.
  std::vector<std::string> own_columns = {};
  study::StudyOptions::Failures failures = study::StudyOptions::Failures::record;
  /// Further metrics. `metrics`, `require`, `least` and `most` of the sweep may name them.
  std::vector<study::OwnFigure> figures = {};
};

struct SweepJobResult : StudyJobResult {
  std::optional<SweepReport> report;  ///< refers to the job; absent for a part, whose tables come when all are joined
};

/// The numbers at the top level of summary.json that depend only on the config and the seed.
[[nodiscard]] std::vector<std::string> usual_metrics();

class SweepJob {
 public:
  /// \param sweep without metrics, it gets usual_metrics(). \throws UserError if an option or a cell is not legal, or
  /// needs too much memory.
  SweepJob(study::SweepConfig sweep, SweepOptions how, StudyJobOptions options);

  /// A short text with the number of runs and an estimate of their time and memory.
  [[nodiscard]] std::string plan() const { return describe_plan(sweep_, estimates_); }
  /// If `stop` is requested, the finished runs are kept. \throws UserError if the folder cannot be used, RunError if
  /// the disk fails.
  [[nodiscard]] SweepJobResult run(std::stop_token stop = {});

 private:
  void check_cells();
  void make_paths_absolute();
  void write_base(const StudyDirectory& directory);
  [[nodiscard]] bool check_answer(study::Journal& journal, study::StudyOptions trials);

  SweepOptions how_;  ///< `base` is set also if it was read from a file
  StudyJobOptions options_;
  std::filesystem::path kept_runs_;  ///< the folder that all parts share; empty without parts
  study::Sweep sweep_;
  Metrics metrics_;
  config::InputFiles inputs_;
  std::vector<study::CellEstimate> estimates_;
};

}  // namespace stakemine::report

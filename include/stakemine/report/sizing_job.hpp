// SPDX-License-Identifier: Apache-2.0
/// Searches the best design of a sweep file that has `least` or `most`, from the file to its folder (study_job.hpp).
///
///     SizingJob job{study::read_sweep_config("cheapest.json"), {}, {.out = "cheapest"}};
///     const SizingJobResult found = job.run();
#pragma once

#include "stakemine/config/input_files.hpp"
#include "stakemine/report/closing_summary.hpp"
#include "stakemine/report/metrics.hpp"
#include "stakemine/report/study_job.hpp"
#include "stakemine/study/own_figure.hpp"
#include "stakemine/study/plan.hpp"
#include "stakemine/study/sweep.hpp"

#include <cstdint>
#include <map>
#include <memory>
#include <stop_token>
#include <string>
#include <vector>

namespace stakemine::study {
struct FieldPlan;
}

namespace stakemine::report {

struct PlanParts;

struct SizingOptions {
  std::uint32_t threads = 0;  ///< number of runs at the same time; 0: one per core. No result depends on it.
  Verbosity verbosity = Verbosity::brief;      ///< of SizingJobResult::text
  std::vector<study::OwnFigure> figures = {};  ///< further metrics, which the goal may name
};

struct SizingJobResult : StudyJobResult {
  study::PlanOutcome outcome = study::PlanOutcome::unfinished;
  /// The changes that turn the base config into the best design, or into the closest if none meets the conditions.
  std::vector<config::Override> set{};
  /// The means of that design's objective and conditions, by their names in the file.
  std::map<std::string, double> figures{};
  std::uint64_t runs = 0;
  Answer answer{};
  std::string table{};        ///< the best designs, for a terminal
  bool assumes_work = false;  ///< the time of a user's own work is neither given nor measured
  std::string text{};         ///< the whole result, as the command prints it
};

class SizingJob {
 public:
  /// \throws UserError if the sweep has no goal or a mistake, or if the config refuses all of its cells.
  SizingJob(study::SweepConfig sweep, SizingOptions how, StudyJobOptions options);
  /// For PlanJob.
  SizingJob(PlanParts parts, StudyJobOptions options);

  /// Searches, and repeats the first seed's run of the answer into the folder `meets` (of the closest design: `fails`).
  /// If `stop` is requested, the finished runs are kept. \throws UserError if the folder cannot be used, RunError if
  /// the disk fails.
  [[nodiscard]] SizingJobResult run(const std::stop_token& stop = {});

 private:
  void collect_files();
  [[nodiscard]] study::StudyOptions trial_options() const;

  SizingOptions how_;
  StudyJobOptions options_;
  study::Sweep sweep_;
  std::shared_ptr<const study::FieldPlan> field_;  // null for a sweep file
  std::string folder_name_;
  Metrics metrics_;
  std::vector<config::NamedFile> files_;
  config::InputFiles inputs_;
};

}  // namespace stakemine::report

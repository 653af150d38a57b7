// SPDX-License-Identifier: Apache-2.0
/// Searches the least or the most of a field that meets a condition, from the question to its folder (study_job.hpp).
#pragma once

#include "stakemine/report/config_files.hpp"
#include "stakemine/report/sizing_job.hpp"

#include <cstdint>
#include <functional>
#include <optional>
#include <stop_token>
#include <string>
#include <string_view>

namespace stakemine::report {

/// The field to search, and the ends of its range: numbers in base units, or quantities such as "1 Gbit/s".
struct PlanRange {
  study::PlanGoal goal = study::PlanGoal::least;
  std::string pointer;
  config::Value from, to;

  /// Reads a text such as "/exchange/aggregators=1,1000". \throws UserError
  [[nodiscard]] static PlanRange parse(study::PlanGoal goal, std::string_view text);
};

struct PlanQuestion {
  ConfigInput network;
  PlanRange range;
  std::string require;      ///< such as "virtual_time_s <= 20 s"
  std::uint64_t seeds = 5;  ///< counted from the config's seed
  /// Absent: those of the config.
  std::optional<std::uint32_t> threads = {};
  /// Makes the config with a value of the field, if it has parts that JSON cannot describe. `network` then only names
  /// it. Called from several threads at once.
  std::function<experiment::ExperimentConfig(const config::Value&)> make_config = {};
  std::vector<std::string> also_require = {};  ///< further conditions
  std::vector<study::OwnFigure> figures = {};  ///< that the conditions may name
  /// The share of the runs in which the conditions must hold. Absent: they must hold for the means.
  std::optional<double> in_runs = {};
  Verbosity verbosity = Verbosity::brief;  ///< of PlanJobResult::text
};

using PlanJobResult = SizingJobResult;

/// Runs the question as a plan with one axis.
class PlanJob {
 public:
  /// \throws UserError if the question or one of the first values is not legal, or needs too much memory.
  PlanJob(const PlanQuestion& question, StudyJobOptions options);

  /// As SizingJob::run(). The folder `fails` gets a run of the answer's neighbour that misses a condition.
  [[nodiscard]] PlanJobResult run(const std::stop_token& stop = {}) { return job_.run(stop); }

 private:
  SizingJob job_;
};

}  // namespace stakemine::report

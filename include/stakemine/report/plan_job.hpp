// SPDX-License-Identifier: Apache-2.0
/// Searches the least or the most of a field that meets a condition, from the question to its folder (study_job.hpp).
#pragma once

#include "stakemine/config/input_files.hpp"
#include "stakemine/report/config_files.hpp"
#include "stakemine/report/metrics.hpp"
#include "stakemine/report/plan_report.hpp"
#include "stakemine/report/study_job.hpp"
#include "stakemine/study/own_figure.hpp"

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <stop_token>
#include <string>
#include <string_view>

namespace stakemine::experiment {
class FixedDefaults;
}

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
};

struct PlanJobResult : StudyJobResult {
  PlanReport report;
};

class PlanJob {
 public:
  /// \throws UserError if the question or one of the first values is not legal, or needs too much memory.
  PlanJob(PlanQuestion question, StudyJobOptions options);

  /// Searches, and repeats the first seed's runs of the two values of the answer into the folders `meets` and `fails`.
  /// If `stop` is requested, the finished runs are kept. \throws UserError if the folder cannot be used, RunError if
  /// the disk fails.
  [[nodiscard]] PlanJobResult run(const std::stop_token& stop = {});

 private:
  [[nodiscard]] experiment::ExperimentConfig config_with(const config::Value& value) const;
  [[nodiscard]] experiment::ExperimentConfig read_with_value(const config::Value& value) const;
  [[nodiscard]] experiment::ExperimentConfig read_document(const config::Value& document) const;
  void fix_defaults();
  [[nodiscard]] study::PlanSubject subject() const;
  [[nodiscard]] bool takes_only_whole_numbers() const;
  [[nodiscard]] NamedHash identity_of_network() const;
  /// Returns false if the run was stopped.
  [[nodiscard]] bool keep_run(const std::filesystem::path& folder, const std::optional<study::PlanAttempt>& attempt,
                              const std::stop_token& stop) const;

  PlanQuestion question_;
  StudyJobOptions options_;
  config::Value document_;  // is read once, so that an edit of the file does not reach a running search
  PlanReport report_;
  Metrics metrics_;
  config::InputFiles inputs_;
  std::shared_ptr<const experiment::FixedDefaults> fixed_;
};

}  // namespace stakemine::report

// SPDX-License-Identifier: Apache-2.0
#include "stakemine/report/incentives_job.hpp"

#include "stakemine/core/interruption.hpp"
#include "stakemine/engine/workers.hpp"
#include "stakemine/game/play.hpp"
#include "stakemine/report/advice.hpp"
#include "stakemine/report/incentives_report.hpp"
#include "stakemine/report/wording.hpp"

#include "core/printable.hpp"
#include "report/job/study_session.hpp"

#include <chrono>
#include <filesystem>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

// Passes on each part of the report once, when it is found.
class IncentivesFindings {
 public:
  explicit IncentivesFindings(const StudyJobOptions& options) : options_(&options) {}

  // Passes on what is certain before the table of deviations is.
  void found_so_far(const game::Report& report) {
    if (const std::string failure = describe_failure(report); !failure.empty() && !has_failure_) {
      pass_on(failure + " The gains below are those in this network, which fails even if all are honest.\n");
      has_failure_ = true;
    }
    if (!report.honesty || has_verdict_) return;
    pass_on(line("so far", "honest work " + describe_honesty(report)));
    has_verdict_ = true;
  }

  void found(const game::Report& report) {
    std::string text;
    if (!has_deviations_) text += deviations_text(report);
    has_deviations_ = true;
    for (; coalitions_ < report.coalitions.size(); ++coalitions_) {
      const game::CoalitionReport& coalition = report.coalitions[coalitions_];
      const bool is_known = coalition.members == 1 && !groups_with_enough_.insert(coalition.group).second;
      if (!is_known) text += line("coalition", describe_coalition(coalition));
    }
    if (report.dynamics && !has_dynamics_) text += line("in the end", describe_end(report));
    has_dynamics_ = report.dynamics.has_value();
    for (; repairs_ < report.repairs.size(); ++repairs_)
      text += line("repair", describe_repair(report.repairs[repairs_]));
    for (; combined_ < report.combined_repairs.size(); ++combined_)
      text += line("repair", describe_repair(report.combined_repairs[combined_]));
    pass_on(text);
  }

  // An interrupted study may know gains that were not passed on yet.
  void finish(const game::Report& report) {
    if (!report.deviations.empty()) found(report);
    if (const auto advised = advised_repairs(report); !advised.empty())
      pass_on(line("advice", set_arguments(advised.front()->changes())));
  }

 private:
  static std::string line(std::string_view label, const std::string& phrase) {
    return fmt::format("  {:<12} {}\n", label, printable(phrase));
  }
  void pass_on(const std::string& text) const {
    if (options_->found) options_->found(text);
  }

  const StudyJobOptions* options_;
  bool has_failure_ = false, has_verdict_ = false, has_deviations_ = false, has_dynamics_ = false;
  std::size_t coalitions_ = 0, repairs_ = 0, combined_ = 0;
  std::set<std::string> groups_with_enough_;  // in which one member is enough
};

game::Report report_before_first_run(const experiment::ExperimentConfig& config) {
  game::Report report;
  report.description = config.description_text;
  report.seed = config.seed;
  report.tolerance = config.game.tolerance;
  return report;
}

}  // namespace

IncentivesJob::IncentivesJob(experiment::ExperimentConfig config, std::optional<std::uint32_t> threads,
                             StudyJobOptions options)
    : config_(std::move(config)),
      options_(std::move(options)),
      threads_(engine::worker_count(threads.value_or(config_.runtime.threads))),
      inputs_(config_.files) {
  game::check_changes(config_);
}

IncentivesJobResult IncentivesJob::run(std::stop_token stop) {
  const auto began = std::chrono::steady_clock::now();
  IncentivesJobResult result;
  game::PlayOptions play;
  result.threads = play.threads = threads_;
  play.stop = std::move(stop);
  try {
    game::check_pay(config_, play);
  } catch (const Interrupted&) {
    return result;
  }
  StudySession session{
      options_,
      {FolderKind::incentives, std::filesystem::path{config_.file}.stem().string() + "-incentives", config_.files},
      game::identity_of(config_),
      inputs_};
  const std::string resolved = experiment::resolved_text(config_);
  session.manifest().seed = config_.seed;
  session.manifest().threads = threads_;
  // With these files, a killed study can be opened, and resumed even if its config has no other file.
  if (!session.directory().has("manifest.json"))
    write_incentives_files(session.directory(), report_before_first_run(config_), resolved, session.manifest());

  IncentivesFindings findings{options_};
  std::string part;
  play.journal = &session.journal();
  play.found = [&](const game::Report& report) { findings.found(report); };
  play.found_so_far = [&](const game::Report& report) { findings.found_so_far(report); };
  play.begins = [&](const std::string& begun) { part = begun; };
  play.progress = [&](std::uint64_t runs) {
    show_progress(options_, {.what = fmt::format("{}: {}", part, plural(runs, "run")), .share = std::nullopt});
  };
  const game::Report& report = result.report.emplace(game::play(config_, play));
  findings.finish(report);
  session.end_work();

  write_incentives_advice(session.directory(), report, config_, session.manifest());
  write_incentives_files(session.directory(), report, resolved, session.manifest());
  session.hand_over(result);
  result.is_complete = report.is_complete;
  result.wall_s = std::chrono::duration<double>(std::chrono::steady_clock::now() - began).count();
  return result;
}

}  // namespace stakemine::report

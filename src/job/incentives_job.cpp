// SPDX-License-Identifier: Apache-2.0
#include "stakemine/report/incentives_job.hpp"

#include "stakemine/report/closing_summary.hpp"

#include "core/interruption.hpp"
#include "engine/thread_limits.hpp"
#include "experiment/config/changed_in_code.hpp"
#include "experiment/config/data_audience.hpp"
#include "experiment/config/fixed_defaults.hpp"
#include "experiment/summary/assumed_hardware.hpp"
#include "game/play.hpp"
#include "job/study_session.hpp"
#include "report/results/incentives_report.hpp"
#include "report/store/advice.hpp"
#include "report/text/incentives_words.hpp"
#include "report/text/table.hpp"
#include "report/text/wording.hpp"
#include "study/batch/batch.hpp"

#include <algorithm>
#include <chrono>
#include <cmath>
#include <filesystem>
#include <optional>
#include <string>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace stakemine::report {
namespace {

// Passes on each part of the report once, when it is found.
class IncentivesFindings {
 public:
  explicit IncentivesFindings(const StudyJobOptions& options) : options_(&options) {}

  void fixed(const std::vector<std::string>& values) const {
    if (values.empty()) return;
    pass_on(labelled_lines("fixed", fmt::format("defaults for all runs: {}", fmt::join(values, ", "))));
  }

  // Passes on what is certain before the table of deviations is.
  void found_so_far(const game::Report& report) {
    if (const std::string failure = describe_failure(report); !failure.empty() && !has_failure_) {
      pass_on(
          wrapped_text(failure + " The gains below are those in this network, which fails even if all are honest."));
      has_failure_ = true;
    }
    if (!report.honesty || has_verdict_) return;
    pass_on(pay_text(report) + labelled_lines("so far", "honest work " + describe_honesty(report)));
    has_verdict_ = true;
  }

  void found(const game::Report& report) {
    std::string text;
    if (!std::exchange(has_deviations_, true)) text += pay_text(report) + deviations_text(report);
    for (const auto gaining = gaining_coalitions(report); coalitions_ < gaining.size(); ++coalitions_)
      text += labelled_lines("coalition", describe_coalition(*gaining[coalitions_]));
    if (report.dynamics && !has_dynamics_) text += labelled_lines("in the end", describe_end(report));
    has_dynamics_ = report.dynamics.has_value();
    for (; repairs_ < report.repairs.size(); ++repairs_)
      if (const game::RepairReport& repair = report.repairs[repairs_]; has_own_line(repair))
        text += labelled_lines("mitigation", describe_repair(repair));
    if (!report.partial_repairs.empty() || !report.combined_repairs.empty()) text += failed_rules_text(report);
    for (; partial_ < report.partial_repairs.size(); ++partial_)
      text += labelled_lines("mitigation", describe_repair(report.partial_repairs[partial_]));
    for (; combined_ < report.combined_repairs.size(); ++combined_)
      text += labelled_lines("mitigation", describe_repair(report.combined_repairs[combined_]));
    pass_on(text);
  }

  // An interrupted study may know gains that were not passed on yet.
  void finish(const game::Report& report) {
    if (!report.deviations.empty()) found(report);
    pass_on(failed_rules_text(report));
    const auto advised = advised_repairs(report);
    if (advised.empty()) return;
    pass_on(labelled_lines("advice", set_arguments(advised.front()->changes())));
    pass_on(labelled_lines("", describe_limits(*advised.front(), report)));
  }

 private:
  std::string pay_text(const game::Report& report) {
    const std::string sentences = describe_pay_without_work(report);
    return sentences.empty() || std::exchange(has_pay_, true) ? "" : wrapped_text(sentences) + "\n";
  }
  std::string failed_rules_text(const game::Report& report) {
    const std::string phrase = describe_failed_rules(report);
    return phrase.empty() || std::exchange(has_failed_rules_, true) ? "" : labelled_lines("mitigation", phrase);
  }
  void pass_on(const std::string& text) const {
    if (options_->found) options_->found(text);
  }

  const StudyJobOptions* options_;
  bool has_failure_ = false, has_verdict_ = false, has_deviations_ = false, has_dynamics_ = false;
  bool has_pay_ = false, has_failed_rules_ = false;
  std::size_t coalitions_ = 0, repairs_ = 0, partial_ = 0, combined_ = 0;
};

// Turns numbers of runs into times. Networks with more identities run much longer, so the two ends take the better and
// the worse of two speeds: that of the latest runs, and that of all.
class TimeLeft {
 public:
  // Returns ", 40 s to 3 min left", or nothing until the speed is known.
  std::string text(std::uint64_t runs, game::RunsLeft left) {
    const Mark now{std::chrono::steady_clock::now(), runs};
    if (!first_) first_ = older_ = newer_ = now;
    if (now.time - newer_.time > std::chrono::seconds{20}) older_ = std::exchange(newer_, now);
    if (runs <= older_.runs || now.time - older_.time < std::chrono::milliseconds{200}) return "";
    const auto run_s = [&](const Mark& since) {
      return std::chrono::duration<double>(now.time - since.time).count() / static_cast<double>(runs - since.runs);
    };
    const auto [fast_s, slow_s] = std::minmax({run_s(*first_), run_s(older_)});
    const double least_s = fast_s * static_cast<double>(left.least), most_s = slow_s * static_cast<double>(left.most);
    const std::string most = rounded(std::max(most_s, kStepS), [](double steps) { return std::ceil(steps); });
    if (least_s < kStepS) return fmt::format(", probably less than {} left", most);
    return fmt::format(", probably {} to {} left", rounded(least_s, [](double steps) { return std::floor(steps); }),
                       most);
  }

 private:
  struct Mark {
    std::chrono::steady_clock::time_point time;
    std::uint64_t runs = 0;
  };
  static constexpr double kStepS = 5;

  static std::string rounded(double time_s, double (*whole)(double)) {
    if (time_s < 90) return fmt::format("{:.0f} s", kStepS * whole(time_s / kStepS));
    return time_s < 7200 ? fmt::format("{:.0f} min", whole(time_s / 60))
                         : fmt::format("{:.0f} h", whole(time_s / 3600));
  }

  std::optional<Mark> first_;
  Mark older_, newer_;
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
    : config_(experiment::with_fixed_defaults(experiment::completed(std::move(config)))),
      options_(std::move(options)),
      threads_(study::batch_threads(threads.value_or(config_.runtime.threads))),
      inputs_(config_.files) {
  game::check_changes(config_);
  inputs_.narrow_audience(experiment::audience_of_data(config_));
}

IncentivesJobResult IncentivesJob::run(std::stop_token stop) try {
  const engine::DefaultThreads most_threads{threads_};
  const auto began = std::chrono::steady_clock::now();
  IncentivesJobResult result;
  game::PlayOptions play;
  play.threads = threads_;
  result.threads = engine::affordable_threads(threads_);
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
  session.manifest().threads = result.threads;
  // With these files, a killed study can be opened, and resumed even if its config has no other file.
  if (!session.directory().has("manifest.json"))
    write_incentives_files(session.directory(), report_before_first_run(config_), resolved, session.manifest());

  IncentivesFindings findings{options_};
  std::string part;
  play.journal = &session.journal();
  play.found = [&](const game::Report& report) { findings.found(report); };
  play.found_so_far = [&](const game::Report& report) { findings.found_so_far(report); };
  play.begins = [&](const std::string& begun) { part = begun; };
  TimeLeft time_left;
  game::RunsLeft runs_left;
  play.expects = [&](game::RunsLeft left) { runs_left = left; };
  play.progress = [&](std::uint64_t runs) {
    show_progress(options_,
                  {.what = fmt::format("{}: {}{}", part, plural(runs, "run"), time_left.text(runs, runs_left)),
                   .share = std::nullopt});
  };
  const game::Report& report = result.report.emplace(game::play(config_, play));
  findings.finish(report);
  findings.fixed(experiment::fixed_values(config_));
  session.end_work(play.stop);

  write_incentives_advice(session.directory(), report, config_, session.manifest());
  write_incentives_files(session.directory(), report, resolved, session.manifest());
  session.hand_over(result);
  result.is_complete = report.is_complete;
  result.wall_s = std::chrono::duration<double>(std::chrono::steady_clock::now() - began).count();
  return result;
} catch (const WriteError& error) {
  advise_resuming_study(options_, error);
  throw;
}

}  // namespace stakemine::report

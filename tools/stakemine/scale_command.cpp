// SPDX-License-Identifier: Apache-2.0
#include "stakemine/command_parts.hpp"
#include "stakemine/core/error.hpp"
#include "stakemine/core/ids.hpp"
#include "stakemine/engine/signals.hpp"
#include "stakemine/report/advice.hpp"
#include "stakemine/report/closing_summary.hpp"
#include "stakemine/report/scale_report.hpp"
#include "stakemine/report/wording.hpp"
#include "stakemine/study/scale.hpp"

#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <optional>
#include <set>
#include <stop_token>

#include <fmt/core.h>

namespace stakemine::tools {
namespace {

constexpr std::uint64_t kMostScaleThreads = 1024;

study::ScaleStudy study_of(const ScaleArguments& arguments) {
  std::vector<config::Override> overrides = parse_overrides(arguments.sets);
  if (arguments.seed) overrides.push_back({{"seed"}, *arguments.seed});
  if (arguments.rounds) overrides.push_back({{"rounds"}, *arguments.rounds});
  experiment::ExperimentConfig config = experiment::read_config(arguments.config, overrides);
  study::ScaleOptions options;
  options.nodes = parse_counts(arguments.nodes, "--nodes", 1, kMaximumMiners);
  options.threads = {config.runtime.threads};
  if (!arguments.threads.empty()) {
    const auto threads = parse_counts(arguments.threads, "--threads", 0, kMostScaleThreads);
    options.threads.assign(threads.begin(), threads.end());
  }
  options.repetitions = arguments.repetitions;
  if (arguments.repetitions == std::uint64_t{0}) throw UserError("--repetitions: 0 is not legal; expected at least 1");
  return {std::move(config), std::move(options)};
}

// Prints the line of a cell when its last trial is finished.
class ScaleTable final : public study::TrialObserver {
 public:
  ScaleTable(const study::ScaleStudy& study, const StudyArguments& arguments, std::vector<study::TrialRecord> finished)
      : study_(study),
        quiet_(arguments.quiet),
        progress_(STDERR_FILENO, progress_style(arguments), 0),
        records_(std::move(finished)) {
    std::erase_if(records_, [](const study::TrialRecord& record) { return study::is_search_trial(record.trial); });
    if (quiet_) return;
    std::fputs(report::scale_table_head().c_str(), stdout);
    print_finished();
    progress_.step(0, next_trial());
  }

  void trial_finished(const study::TrialRecord& record, double share) override {
    records_.push_back(record);
    std::ranges::stable_sort(records_, {}, &study::TrialRecord::trial);
    print_finished();
    progress_.step(share, next_trial());
  }
  void finish() { progress_.finish(); }

 private:
  void print_finished() {
    if (quiet_) return;
    std::vector<std::uint64_t> left(study_.cell_count());
    for (std::uint64_t index = 0; index < study_.trial_count(); ++index) ++left[study_.trial(index).cell];
    for (const study::TrialRecord& record : records_) --left[study_.trial(record.trial).cell];
    std::optional<report::ScaleReport> report;
    for (std::uint64_t cell = 0; cell < study_.grid_cells(); ++cell) {
      if (left[cell] > 0 || !printed_.insert(cell).second) continue;
      if (!report) report = report::make_scale_report(study_, records_);
      progress_.finish();
      std::fputs(report::scale_table_line(*report, cell).c_str(), stdout);
      std::fflush(stdout);
    }
  }

  // Describes the first trial without a record.
  std::string next_trial() const {
    std::uint64_t next = 0;
    while (next < records_.size() && records_[next].trial == next) ++next;
    if (next == study_.trial_count()) return "the search for limits follows";
    const study::Trial trial = study_.trial(next);
    const study::ScaleStudy::Cell cell = study_.cell(trial.cell);
    return fmt::format("now {}{}, seed {} of {}", report::plural(cell.nodes, "node"),
                       cell.without ? fmt::format(" without {}", study::name_of(*cell.without)) : "",
                       trial.repetition + 1, study_.repetitions(cell.nodes));
  }

  const study::ScaleStudy& study_;
  bool quiet_;
  report::Progress progress_;
  std::vector<study::TrialRecord> records_;
  std::set<std::uint64_t> printed_;
};

void search_with_progress(const study::ScaleStudy& study, study::Journal& journal, const study::StudyOptions& options,
                          const StudyArguments& arguments) {
  report::Progress progress{STDERR_FILENO, progress_style(arguments), 0};
  std::uint64_t runs = 0;
  study::search_limits(study, journal, options, [&](double share, std::uint64_t nodes) {
    progress.step(share, fmt::format("searching the limit of {}, run {}", report::plural(nodes, "node"), ++runs));
  });
  progress.finish();
}

void print_closing(const report::ScaleReport& report, const std::filesystem::path& directory) {
  std::printf("\n%s", report::terminal_text(report::answer_of(report)).c_str());
  std::printf("%s\n", report::limits_table(report).c_str());
  for (const std::string& sentence : report::describe(report)) std::printf("%s\n", sentence.c_str());
  std::fflush(stdout);
  std::fprintf(stderr, "\nPage: %s\nTable: %s\nAdvice: %s\n", (directory / "report.html").c_str(),
               (directory / "scale.csv").c_str(), (directory / report::kAdviceName).c_str());
}

int status_of(const report::ScaleReport& report) {
  for (const std::uint64_t nodes : report.diverged)
    std::fprintf(stderr, "%s: the digest depends on the number of threads, which is a bug in stakemine\n",
                 report::plural(nodes, "node").c_str());
  const std::uint64_t failures = report::failure_count(report.simulator);
  if (failures > 0) std::fprintf(stderr, "%s failed: see failures.csv\n", report::plural(failures, "run").c_str());
  if (!report.is_complete) return kInterrupted;
  return report.diverged.empty() && failures == 0 ? kDone : kFailed;
}

}  // namespace

int scale_command(const ScaleArguments& arguments) {
  const study::ScaleStudy study = study_of(arguments);
  const config::InputFiles inputs{study.base().files};
  const auto estimates = study::check_cells(study);
  report::Manifest manifest = report::begin_manifest(arguments.study.command_line);
  manifest.inputs = inputs.hashes();
  report::StudyDirectory directory =
      study_directory(arguments.study, std::filesystem::path{arguments.config}.stem().string() + "-scale");
  study::Journal journal = open_journal(directory, study, inputs);

  std::stop_source interrupt;
  const engine::InterruptHandler handler{interrupt};
  const std::string resolved = experiment::resolved_text(study.base());
  manifest.seed = study.base().seed;
  report::begin_scale_files(directory, study, resolved, manifest);
  ScaleTable table{study, arguments.study, journal.records()};
  study::StudyOptions options;
  options.order = study::StudyOptions::Order::one_at_a_time;
  options.stop = interrupt.get_token();
  options.observer = &table;
  options.inputs = &inputs;
  const bool has_all_trials = study::run_study(study, estimates, journal, options);
  table.finish();
  if (has_all_trials) search_with_progress(study, journal, options, arguments.study);

  const report::ScaleReport report = report::make_scale_report(study, journal.records());
  manifest.finished = report::current_time_utc();
  report::write_scale_files(directory, study, report, resolved, manifest);
  if (!report.is_complete) std::fputs(resume_hint(directory.path()).c_str(), stderr);
  if (!arguments.study.quiet) print_closing(report, directory.path());
  return status_of(report);
}

}  // namespace stakemine::tools

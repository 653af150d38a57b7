// SPDX-License-Identifier: Apache-2.0
#include "stakemine/command_parts.hpp"
#include "stakemine/core/error.hpp"
#include "stakemine/engine/signals.hpp"
#include "stakemine/report/closing_summary.hpp"
#include "stakemine/report/metrics.hpp"
#include "stakemine/report/run_directory.hpp"
#include "stakemine/report/sweep_report.hpp"
#include "stakemine/report/wording.hpp"
#include "stakemine/study/sweep.hpp"

#include <algorithm>
#include <charconv>
#include <cstdio>
#include <filesystem>
#include <optional>
#include <stop_token>

#include <fmt/core.h>

namespace stakemine::tools {
namespace {

constexpr std::size_t kMostTableLines = 40;

// Keeps the run directories that the sweep file asks for, and measures.
study::Meter meter_of(const report::Metrics& metrics, study::KeepRuns keep, const std::filesystem::path& folder,
                      const report::Manifest& study) {
  return [&metrics, keep, folder, study](const study::Trial& trial, const experiment::ExperimentConfig& config,
                                         const experiment::RunResult& result) {
    if (keep == study::KeepRuns::all || (keep == study::KeepRuns::first && trial.repetition == 0)) {
      report::Manifest manifest = study;
      manifest.seed = trial.seed;
      manifest.digest = result.summary.digest;
      manifest.threads = result.summary.threads;
      manifest.finished = report::current_time_utc();
      report::write_run_directory(folder / report::kept_run(trial), report::Overwrite::replace, result,
                                  experiment::resolved_text(config), manifest);
    }
    return metrics.record(result);
  };
}

int status_of(const report::SweepReport& report) {
  const std::uint64_t failures = report::failure_count(report.result);
  if (failures > 0) std::fprintf(stderr, "%s failed: see failures.csv\n", report::plural(failures, "run").c_str());
  if (!report.is_complete) return kInterrupted;
  return failures == 0 ? kDone : kFailed;
}

// Reads the value of --part, such as "3/16".
study::Part parse_part(const std::string& text) {
  constexpr std::uint64_t kMostParts = 100'000;
  const std::size_t slash = text.find('/');
  study::Part part;
  const auto read = [&](std::size_t begin, std::size_t end, std::uint64_t& number) {
    const auto [stop, error] = std::from_chars(text.data() + begin, text.data() + end, number);
    return error == std::errc{} && stop == text.data() + end && number > 0;
  };
  if (slash == std::string::npos || !read(0, slash, part.number) || !read(slash + 1, text.size(), part.of) ||
      part.number > part.of || part.of > kMostParts)
    throw UserError(
        fmt::format("--part: \"{}\" is not legal; expected a part and the number of parts, such as 3/16", text));
  return part;
}

// One part of the sweep, in a folder of its own. Its tables are written when all parts are joined.
class PartOfSweep {
 public:
  PartOfSweep(const SweepArguments& arguments, const study::Sweep& sweep)
      : out_(arguments.study.out), part_(parse_part(arguments.part)), is_quiet_(arguments.study.quiet) {
    if (out_.empty()) throw UserError("--part: expected --out too, the folder that all parts share");
    for (std::uint64_t trial = 0; trial < sweep.trial_count(); ++trial) runs_ += contains(part_, sweep, trial) ? 1 : 0;
  }

  [[nodiscard]] const study::Part& part() const { return part_; }
  [[nodiscard]] std::uint64_t runs() const { return runs_; }
  [[nodiscard]] report::StudyDirectory folder(bool force) const {
    return {report::part_folder(out_, part_), force ? report::StudyStart::replace : report::StudyStart::resume};
  }
  [[nodiscard]] int end(const study::Journal& journal, bool is_complete) const {
    const auto records = journal.records();
    const auto failures = static_cast<std::uint64_t>(
        std::ranges::count_if(records, [](const study::TrialRecord& record) { return !record.failure.empty(); }));
    if (failures > 0) fmt::print(stderr, "{} failed\n", report::plural(failures, "run"));
    if (!is_complete)
      std::fputs("Interrupted. The finished runs are saved; to continue, repeat the command\n", stderr);
    else if (!is_quiet_)
      fmt::print(stderr, "Part {} of {} is finished. When all are, join them: stakemine report {}\n", part_.number,
                 part_.of, out_.string());
    if (!is_complete) return kInterrupted;
    return failures == 0 ? kDone : kFailed;
  }

 private:
  std::filesystem::path out_;
  study::Part part_;
  std::uint64_t runs_ = 0;
  bool is_quiet_;
};

}  // namespace

int sweep_command(const SweepArguments& arguments) {
  std::vector<config::Override> overrides = parse_overrides(arguments.sets);
  if (arguments.target) overrides.push_back({{"target"}, *arguments.target});
  study::Sweep sweep{study::read_sweep_config(arguments.sweep, overrides)};
  const report::Metrics metrics{sweep.sweep_config()};
  if (!metrics.need_attack_baselines()) sweep.leave_out_attack_baselines();
  config::InputFiles inputs;
  std::optional<PartOfSweep> part;
  if (!arguments.part.empty()) part.emplace(arguments, sweep);
  const auto estimates = study::check_cells(sweep, &inputs, part ? part->part() : study::Part{});
  if (!arguments.study.quiet) std::fputs(report::describe_plan(sweep, estimates).c_str(), stderr);

  report::Manifest manifest = report::begin_manifest(arguments.study.command_line);
  manifest.inputs = inputs.hashes();
  report::StudyDirectory directory =
      part ? part->folder(arguments.study.force)
           : study_directory(arguments.study, std::filesystem::path{arguments.sweep}.stem().string());
  study::Journal journal = open_journal(directory, sweep, inputs);
  // With its definition, a killed sweep can be opened.
  if (part || !std::filesystem::exists(directory.path() / "sweep.json"))
    report::write_definition(directory, sweep, manifest);
  sweep.measure_by(meter_of(metrics, sweep.sweep_config().keep_runs,
                            part ? std::filesystem::path{arguments.study.out} : directory.path(), manifest));

  std::stop_source interrupt;
  const engine::InterruptHandler handler{interrupt};
  TrialProgress progress{progress_style(arguments.study), part ? part->runs() : sweep.trial_count(),
                         journal.records().size()};
  study::StudyOptions options;
  options.threads = arguments.threads.value_or(0);
  options.stop = interrupt.get_token();
  options.observer = &progress;
  options.target_accuracy = sweep.sweep_config().target;
  options.inputs = &inputs;
  if (part) options.part = part->part();
  const bool is_complete = study::run_study(sweep, estimates, journal, options);
  progress.finish();
  if (part) return part->end(journal, is_complete);

  const report::SweepReport report = report::make_sweep_report(sweep, metrics.names(), journal.records());
  manifest.seed = sweep.first_seed();
  manifest.finished = report::current_time_utc();
  report::write_sweep_files(directory, report, manifest);
  if (!report.is_complete) std::fputs(resume_hint(directory.path()).c_str(), stderr);
  if (!arguments.study.quiet) {
    std::fputs(report::terminal_text(report::answer_of(report)).c_str(), stdout);
    std::fputs(report::sweep_table(report, kMostTableLines).c_str(), stdout);
    std::fflush(stdout);
    std::fprintf(stderr, "\nPage: %s\nTable: %s\n", (directory.path() / "report.html").c_str(),
                 (directory.path() / "sweep.csv").c_str());
  }
  return status_of(report);
}

}  // namespace stakemine::tools
